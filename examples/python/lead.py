#!/usr/bin/env python3
# Copyright The lease-coordinator Authors.
#
# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.

"""A web service that runs in one Pod at a time, beside `candidate sidecar --lead-on-request`.

Copy lead() into your program. It needs nothing but the standard library.
"""

import http.client
import http.server
import os
import signal
import socket
import sys
import threading
import time


def lead(work, sidecar="127.0.0.1:4040", silence=10):
    """Waits until this Pod leads, and calls work(mandate, stop), which has to return soon after the event stop is set.

    The mandate is for whatever the work writes to, in a header Lease-Fencing-Token: a receiver can then refuse a former leader.

    A sidecar that leads is heard every few seconds. One that is silent for longer than its renew deadline is gone.
    """
    connection = http.client.HTTPConnection(sidecar)
    try:
        connection.request("POST", "/lead")
        term = connection.getresponse()  # begins when this Pod leads
        if term.status != 200:
            raise OSError(term.read().decode())
        connection.sock.settimeout(silence)
        stop = threading.Event()

        def listen():
            try:
                while term.readline() not in (b"event: end\n", b""):
                    pass
            except (OSError, ValueError, http.client.HTTPException):
                pass  # whatever it is, nobody says any more that this Pod leads
            stop.set()

        listener = threading.Thread(target=listen)
        listener.start()
        try:
            work(term.headers["Lease-Fencing-Token"], stop)
        finally:
            connection.sock.shutdown(socket.SHUT_RDWR)
            listener.join()
    finally:
        connection.close()  # says that the work has stopped: now another Pod may lead


def serve(mandate, stop):
    """The work of this example."""
    answering = threading.Lock()

    class Page(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            with answering:
                # A connection may outlive the term in which it was opened.
                if not stop.is_set():
                    self.answer()

        def answer(self):
            self.send_response(200)
            self.end_headers()
            self.wfile.write(f"{os.environ.get('POD_NAME')} leads by the mandate {mandate}\n".encode())

    with http.server.ThreadingHTTPServer(("", int(os.environ.get("PORT", 8080))), Page) as server:
        threading.Thread(target=lambda: (stop.wait(), server.shutdown()), daemon=True).start()
        server.serve_forever()
    with answering:
        pass  # the last answer is out before another Pod may lead


if __name__ == "__main__":
    # The first process of a container ends on SIGTERM only if it says so.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    while True:
        try:
            lead(serve, *sys.argv[1:])
        except OSError as error:
            print(f"asking the sidecar: {error}", file=sys.stderr)
            time.sleep(1)  # it may still be starting
