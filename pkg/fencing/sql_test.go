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

package fencing

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/lib/pq"
	_ "github.com/mattn/go-sqlite3"

	"github.com/lease-coordinator/coordinator/test/support/postgresql"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

// open connects to a database, and makes these tables in it.
func open(tb testing.TB, driver, source string, tables ...string) *sql.DB {
	tb.Helper()
	db, err := sql.Open(driver, source)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = db.Close() })
	for _, table := range tables {
		if _, err := db.Exec(table); err != nil {
			tb.Fatal(err)
		}
	}
	return db
}

// write appends to the ledger as the leader with this token.
func write(ctx context.Context, db *sql.DB, level sql.IsolationLevel, token string) error {
	tx, err := db.BeginTx(ctx, &sql.TxOptions{Isolation: level})
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()
	if err := AdmitTx(ctx, tx, "ns/l", MustParseToken(token)); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, `INSERT INTO ledger (token) VALUES ($1)`, token); err != nil {
		return err
	}
	return tx.Commit()
}

// written returns the tokens in the ledger, in the order in which they were written.
func written(tb testing.TB, db *sql.DB) []string {
	tb.Helper()
	var tokens string
	if err := db.QueryRow(`SELECT coalesce(string_agg(token, ' ' ORDER BY id), '') FROM ledger`).Scan(&tokens); err != nil {
		tb.Fatal(err)
	}
	return strings.Fields(tokens)
}

func clear(tb testing.TB, db *sql.DB) {
	tb.Helper()
	for _, table := range []string{"ledger", "lease_fencing"} {
		if _, err := db.Exec(`DELETE FROM ` + table); err != nil {
			tb.Fatal(err)
		}
	}
}

// Leaders of three terms write at once, each from several connections, and none writes after a later one.
func checkWriters(t *testing.T, db *sql.DB, level sql.IsolationLevel) {
	const connections, rows = 3, 20
	clear(t, db)
	var all sync.WaitGroup
	for _, token := range []string{"9", "10", "11"} {
		for range connections {
			all.Go(func() {
				for done := 0; done < rows; {
					err := write(t.Context(), db, level, token)
					var stale *StaleError
					var conflict *pq.Error
					switch {
					case err == nil:
						done++
					case errors.As(err, &stale):
						return
					case !errors.As(err, &conflict) || conflict.Code.Name() != "serialization_failure":
						t.Errorf("token %s: %v", token, err)
						return
					}
				}
			})
		}
	}
	all.Wait()
	tokens := written(t, db)
	if !slices.IsSortedFunc(tokens, func(a, b string) int { return MustParseToken(a).Compare(MustParseToken(b)) }) {
		t.Errorf("written in the order %v", tokens)
	}
	if last := slices.Index(tokens, "11"); last < 0 || len(tokens)-last != connections*rows {
		t.Errorf("rows of the last leader are missing: %v", tokens)
	}
}

func TestPostgreSQL(t *testing.T) {
	server := postgresql.ForTest(t)
	db := open(t, "postgres", server.Connection(), PostgreSQLTable, `CREATE TABLE ledger (id serial, token text)`)
	t.Run("store", func(t *testing.T) { checkStore(t, SQLStore{db}, `[1-9][0-9]{0,38}`) })
	for _, level := range []sql.IsolationLevel{sql.LevelReadCommitted, sql.LevelRepeatableRead, sql.LevelSerializable} {
		t.Run(level.String(), func(t *testing.T) { checkWriters(t, db, level) })
	}
	t.Run("suspended without fencing", func(t *testing.T) {
		late := suspendWriter(t, server, db, ``)
		if err := late(); err != nil {
			t.Errorf("the former leader's commit: %v", err)
		}
		// This is what fencing is against.
		if got := written(t, db); !slices.Equal(got, []string{"20", "21"}) {
			t.Errorf("the ledger has %v", got)
		}
	})
	if _, err := db.Exec(idleLimit); err != nil {
		t.Fatal(err)
	}
	t.Run("suspended with fencing", func(t *testing.T) {
		late := suspendWriter(t, server, db, `EXECUTE admit('ns/l', 20);`)
		if err := late(); err == nil {
			t.Error("the former leader has committed")
		}
		if got := written(t, db); !slices.Equal(got, []string{"21"}) {
			t.Errorf("the ledger has %v", got)
		}
	})
}

// idleLimit is what docs/tasks/fencing.md tells people to set. The test does not wait for as long as that.
const idleLimit = `
ALTER DATABASE postgres SET idle_in_transaction_session_timeout = '5s'
`

// suspendWriter suspends a leader between its check and its commit, and lets its successor write. The leader is psql, which can do what
// the documents tell programs in other languages. It commits when late is called.
func suspendWriter(t *testing.T, server *postgresql.Server, db *sql.DB, check string) (late func() error) {
	clear(t, db)
	psql := exec.CommandContext(t.Context(), server.Program("psql"), "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1", server.Connection())
	in, err := psql.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := psql.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := psql.Start(); err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(in, "PREPARE admit(text, numeric) AS %s;\nBEGIN;\n%s\nINSERT INTO ledger (token) VALUES ('20');\n", admit, check)
	if check != "" {
		// Only now, so that a slow machine ends no other transaction.
		fmt.Fprintln(in, "SET LOCAL idle_in_transaction_session_timeout = '300ms';")
	}
	const ready = "ready\n"
	fmt.Fprint(in, `\echo `+ready)
	if _, err := io.ReadFull(out, make([]byte, len(ready))); err != nil {
		t.Fatal(err)
	}
	if err := psql.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	if err := write(t.Context(), db, sql.LevelDefault, "21"); err != nil {
		t.Errorf("the successor: %v", err)
	}
	if got := written(t, db); !slices.Equal(got, []string{"21"}) {
		t.Errorf("the ledger has %v before the former leader goes on", got)
	}
	return func() error {
		if err := psql.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		fmt.Fprintln(in, "COMMIT;")
		_ = in.Close()
		return psql.Wait()
	}
}

func TestSQLite(t *testing.T) {
	prerequisite.Cgo(t)
	file := "file:" + filepath.Join(t.TempDir(), "db")
	db := open(t, "sqlite3", file+"?_journal_mode=WAL&_busy_timeout=60000", SQLiteTable, `CREATE TABLE ledger (id INTEGER PRIMARY KEY, token TEXT)`)
	t.Run("store", func(t *testing.T) { checkStore(t, SQLStore{db}, `[1-9][0-9]{0,17}`) })
	t.Run("writers", func(t *testing.T) { checkWriters(t, db, sql.LevelDefault) })
	t.Run("token of more than 64 bits", func(t *testing.T) {
		clear(t, db)
		gate := &Gate{Store: SQLStore{db}}
		if err := gate.Admit(t.Context(), "ns/l", MustParseToken("9223372036854775807")); err != nil {
			t.Error(err)
		}
		if err := gate.Admit(t.Context(), "ns/l", MustParseToken("9223372036854775808")); err == nil {
			t.Error("a token was admitted that SQLite cannot tell from others")
		}
	})
	// Nothing ends the transaction of a suspended process here, so the successor has to wait.
	t.Run("suspended", func(t *testing.T) {
		clear(t, db)
		tx, err := db.Begin()
		if err != nil {
			t.Fatal(err)
		}
		if err := AdmitTx(t.Context(), tx, "ns/l", MustParseToken("20")); err != nil {
			t.Fatal(err)
		}
		successor := open(t, "sqlite3", file+"?_busy_timeout=0")
		// The text of SQLITE_BUSY. The driver declares its error codes only with cgo.
		if err := write(t.Context(), successor, sql.LevelDefault, "21"); err == nil || !strings.Contains(err.Error(), "database is locked") {
			t.Errorf("the successor does not wait: %v", err)
		}
		if err := tx.Commit(); err != nil {
			t.Fatal(err)
		}
		if err := write(t.Context(), successor, sql.LevelDefault, "21"); err != nil {
			t.Error(err)
		}
		var stale *StaleError
		if err := write(t.Context(), db, sql.LevelDefault, "20"); !errors.As(err, &stale) || stale.Accepted.String() != "21" {
			t.Errorf("the former leader: %v", err)
		}
	})
}

// What a check costs in a transaction that waits for the disk, as those of real databases do.
func BenchmarkAdmitTx(b *testing.B) {
	db := open(b, "postgres", postgresql.ForTest(b, "fsync=on").Connection(), PostgreSQLTable, `CREATE TABLE ledger (id serial, token text)`)
	b.Run("without", func(b *testing.B) {
		for b.Loop() {
			tx, err := db.Begin()
			if err != nil {
				b.Fatal(err)
			}
			if _, err := tx.Exec(`INSERT INTO ledger (token) VALUES ($1)`, "20"); err != nil {
				b.Fatal(err)
			}
			if err := tx.Commit(); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("with", func(b *testing.B) {
		for b.Loop() {
			if err := write(b.Context(), db, sql.LevelDefault, "20"); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// With PostgreSQLSchema, a successor waits for no former leader, and disturbs neither its own term nor another lease.
func TestPostgreSQLEviction(t *testing.T) {
	db := open(t, "postgres", postgresql.ForTest(t, "lock_timeout=30s").Connection(), PostgreSQLTable, PostgreSQLSchema, PostgreSQLSchema,
		`CREATE TABLE ledger (id serial, token text)`)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	begin := func(lease, token string) *sql.Tx {
		tx, err := db.BeginTx(t.Context(), nil)
		must(err)
		must(AdmitTx(t.Context(), tx, lease, MustParseToken(token)))
		return tx
	}
	other := begin("ns/other", "1")
	var resume func() error
	for name, suspend := range map[string]func(*sql.Tx) error{
		"idle": func(*sql.Tx) error { return nil },
		"reading": func(tx *sql.Tx) error {
			rows, err := tx.QueryContext(t.Context(), `SELECT repeat('x', 1000) FROM generate_series(1, 50000)`)
			must(err)
			return rows.Err()
		},
		"copying": func(tx *sql.Tx) error {
			statement, err := tx.PrepareContext(t.Context(), `COPY ledger FROM STDIN`)
			// lib/pq reads from the connection until the statement is closed, which must come before the commit.
			resume = statement.Close
			return err
		},
	} {
		former := begin(name, "20")
		resume = func() error { return nil }
		must(suspend(former))
		must(begin(name, "21").Commit())
		// It may be the first to find the connection gone.
		_ = resume()
		if former.Commit() == nil {
			t.Errorf("%s: the former leader has committed", name)
		}
	}
	must(other.Commit())
	var term sync.WaitGroup
	for range 8 {
		term.Go(func() {
			if err := write(t.Context(), db, sql.LevelDefault, "30"); err != nil {
				t.Error(err)
			}
		})
	}
	term.Wait()
}
