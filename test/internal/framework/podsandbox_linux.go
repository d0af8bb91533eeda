// Copyright The lease-coordinator Authors.
//
// Licensed under the Apache License, Version 2.0 (the "License");
// you may not use this file except in compliance with the License.
// You may obtain a copy of the License at
//
//     http://www.apache.org/licenses/LICENSE-2.0
//
// Unless required by applicable law or agreed to in writing, software
// distributed under the License is distributed on an "AS IS" BASIS,
// WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
// See the License for the specific language governing permissions and
// limitations under the License.

package framework

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"
)

// isolateThread gives the calling thread the namespaces of a Pod. Only root may do that.
func isolateThread(host string, ip netip.Addr, account serviceAccountFiles) error {
	if err := unix.Unshare(unix.CLONE_NEWUTS | unix.CLONE_NEWNET | unix.CLONE_NEWNS); err != nil {
		return fmt.Errorf("making namespaces: %w", err)
	}
	if err := unix.Sethostname([]byte(host)); err != nil {
		return fmt.Errorf("naming the host: %w", err)
	}
	if err := raiseLoopback(ip); err != nil {
		return fmt.Errorf("configuring the loopback device: %w", err)
	}
	if err := mountServiceAccount(account); err != nil {
		return fmt.Errorf("mounting the service account: %w", err)
	}
	return nil
}

// asFirstProcess makes the command process 1 of a PID namespace, as a container's command is.
func asFirstProcess(cmd *exec.Cmd) {
	cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWPID | syscall.CLONE_NEWNS
	cmd.Args = append([]string{"sh", "-c", `mount -t proc proc /proc && exec "$0" "$@"`, cmd.Path}, cmd.Args[1:]...)
	cmd.Path = "/bin/sh"
}

// isolateNetwork gives the calling thread a network with only a loopback device, which has all addresses of the network of ip.
func isolateNetwork(ip netip.Addr) error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return err
	}
	return raiseLoopback(ip)
}

// raiseLoopback brings the loopback device up, with a second address.
func raiseLoopback(ip netip.Addr) error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(socket) }()
	device, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	device.SetUint16(unix.IFF_UP)
	if err := unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, device); err != nil {
		return err
	}
	alias, err := unix.NewIfreq("lo:pod")
	if err != nil {
		return err
	}
	if err := alias.SetInet4Addr(ip.AsSlice()); err != nil {
		return err
	}
	return unix.IoctlIfreq(socket, unix.SIOCSIFADDR, alias)
}

func mountServiceAccount(account serviceAccountFiles) error {
	// Otherwise the next mount would show on the whole machine.
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return err
	}
	if err := unix.Mount("tmpfs", "/var/run", "tmpfs", 0, ""); err != nil {
		return err
	}
	const folder = "/var/run/secrets/kubernetes.io/serviceaccount"
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	for name, content := range account {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o444); err != nil {
			return err
		}
	}
	return nil
}
