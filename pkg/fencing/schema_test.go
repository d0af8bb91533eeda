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
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/lib/pq"

	"github.com/lease-coordinator/coordinator/test/support/postgresql"
)

// namespace is an empty PostgreSQL schema for one test. A statement that waits for ever fails by its timeout.
type namespace struct {
	*testing.T
	server *postgresql.Server
	name   string
	db     *sql.DB
}

func newNamespace(t *testing.T, server *postgresql.Server, name string) *namespace {
	n := &namespace{T: t, server: server, name: pq.QuoteIdentifier(name)}
	n.db = n.connect("")
	n.exec(n.db, `CREATE SCHEMA `+n.name)
	return n
}

func (n *namespace) connect(settings string) *sql.DB {
	return open(n, "postgres", fmt.Sprintf("%s search_path='%s' statement_timeout=60s %s", n.server.Connection(), n.name, settings))
}

func (n *namespace) must(err error) {
	n.Helper()
	if err != nil {
		n.Fatal(err)
	}
}

// executor is a database or a transaction.
type executor interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

func (n *namespace) exec(db executor, statement string) {
	n.Helper()
	_, err := db.ExecContext(n.Context(), statement)
	n.must(err)
}

// begin returns an open transaction in which a leader has run the statements, and then presented its token.
func (n *namespace) begin(lease, token string, statements ...string) *sql.Tx {
	n.Helper()
	tx, err := n.db.BeginTx(n.Context(), nil)
	n.must(err)
	for _, statement := range statements {
		n.exec(tx, statement)
	}
	n.must(AdmitTx(n.Context(), tx, n.name+lease, MustParseToken(token)))
	return tx
}

// checkSuccession checks that a successor gets in, and that the suspended leader with token 1 cannot commit.
func (n *namespace) checkSuccession(suspended *sql.Tx, statements ...string) {
	n.Helper()
	n.must(n.begin("/l", "2", statements...).Commit())
	if suspended.Commit() == nil {
		n.Error("the former leader has committed")
	}
}

// checkWaitsForMigration checks that a new role, which owns nothing, passes PostgreSQLSchema once the owner has committed it.
func (n *namespace) checkWaitsForMigration(role string) {
	n.Helper()
	n.exec(n.db, `CREATE ROLE `+role+` LOGIN; GRANT USAGE ON SCHEMA `+n.name+` TO `+role)
	migration := n.begin("/other", "1", PostgreSQLSchema)
	applied := make(chan error, 1)
	replica := n.connect("user=" + role)
	go func() {
		_, err := replica.ExecContext(n.Context(), PostgreSQLSchema)
		applied <- err
	}()
	n.exec(n.db, `DO $$ BEGIN
		WHILE NOT EXISTS (SELECT FROM pg_stat_activity WHERE usename = '`+role+`' AND wait_event = 'PgSleep')
		LOOP PERFORM pg_sleep(0.01), pg_stat_clear_snapshot(); END LOOP;
	END $$`)
	n.must(migration.Commit())
	n.must(<-applied)
	n.checkSuccession(n.begin("/l", "1"))
}

// idleFunction gives the trigger's function another body, which evicts nobody.
const idleFunction = `CREATE OR REPLACE FUNCTION lease_fencing_evict() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'`

func TestPostgreSQLSchema(t *testing.T) {
	server := postgresql.ForTest(t)
	for name, test := range map[string]func(*namespace){
		"is applied beside a suspended leader": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema)
			suspended := n.begin("/l", "1")
			n.exec(n.db, PostgreSQLSchema)
			n.checkSuccession(suspended)
		},
		"is applied in each leader transaction": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema)
			n.checkSuccession(n.begin("/l", "1", PostgreSQLSchema), PostgreSQLSchema)
		},
		"is applied as a prepared statement": func(n *namespace) {
			statement, err := n.db.PrepareContext(n.Context(), PostgreSQLSchema)
			n.must(err)
			defer statement.Close()
			_, err = statement.ExecContext(n.Context())
			n.must(err)
			n.checkSuccession(n.begin("/l", "1"))
		},
		"is applied by psql from a Windows file": func(n *namespace) {
			psql := exec.CommandContext(n.Context(), server.Program("psql"), "--no-psqlrc", "--set=ON_ERROR_STOP=1", server.Connection())
			psql.Stdin = strings.NewReader("SET search_path = " + n.name + ";" + strings.ReplaceAll(PostgreSQLSchema, "\n", "\r\n"))
			if out, err := psql.CombinedOutput(); err != nil {
				n.Fatalf("%v: %s", err, out)
			}
			n.exec(n.connect("default_transaction_read_only=on"), PostgreSQLSchema)
			n.checkSuccession(n.begin("/l", "1"))
		},
		"is applied by a role that owns nothing": func(n *namespace) {
			n.exec(n.db, PostgreSQLTable+`; CREATE ROLE replica LOGIN; GRANT USAGE ON SCHEMA `+n.name+` TO replica`)
			replica := n.connect("user=replica")
			if _, err := replica.ExecContext(n.Context(), PostgreSQLSchema); conditionOf(err) != "insufficient_privilege" {
				n.Errorf("without the trigger: %v, want insufficient_privilege", err)
			}
			n.exec(n.db, PostgreSQLSchema)
			suspended := n.begin("/l", "1")
			n.exec(replica, PostgreSQLSchema)
			n.checkSuccession(suspended)
		},
		"waits for its creator under a role that owns nothing": func(n *namespace) {
			n.checkWaitsForMigration("waiter")
		},
		"waits for a new function under a role that owns nothing": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema+idleFunction)
			n.checkWaitsForMigration("upgraded")
		},
		"finds its trigger if all identifiers are quoted": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema+`CREATE ROLE quoter LOGIN; GRANT USAGE ON SCHEMA `+n.name+` TO quoter`)
			suspended := n.begin("/l", "1")
			n.exec(n.connect("user=quoter quote_all_identifiers=on"), PostgreSQLSchema)
			n.checkSuccession(suspended)
		},
		"ignores a later schema of the search_path": func(n *namespace) {
			later := newNamespace(n.T, server, "later")
			later.exec(later.db, PostgreSQLSchema)
			suspended := later.begin("/l", "1")
			n.exec(n.connect("search_path='"+n.name+",later'"), PostgreSQLSchema)
			n.checkSuccession(n.begin("/l", "1"))
			n.must(suspended.Commit())
		},
		"leaves no lock with a leader that it refuses": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema)
			n.must(n.begin("/l", "2").Commit())
			refused, err := n.db.BeginTx(n.Context(), nil)
			n.must(err)
			if _, isStale := errors.AsType[*StaleError](AdmitTx(n.Context(), refused, n.name+"/l", MustParseToken("1"))); !isStale {
				n.Error("the former leader was not refused")
			}
			n.exec(n.db, `SELECT FROM lease_fencing FOR UPDATE NOWAIT`)
			n.must(refused.Rollback())
		},
		"limits how long a leader idles, unless the session does": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema)
			for own, want := range map[string]string{"0": "5s", "1h": "1h"} {
				tx := n.begin("/l", "1", `SET LOCAL idle_in_transaction_session_timeout = '`+own+`'`)
				var got string
				n.must(tx.QueryRowContext(n.Context(), `SHOW idle_in_transaction_session_timeout`).Scan(&got))
				if n.must(tx.Commit()); got != want {
					n.Errorf("with a timeout of %s, the transaction has %s, want %s", own, got, want)
				}
			}
		},
		"creates no second table in the schema of a role": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema+`CREATE ROLE green LOGIN; CREATE SCHEMA AUTHORIZATION green`)
			green := open(n, "postgres", server.Connection()+" user=green")
			for _, table := range []string{"a new", "an existing"} {
				if _, err := green.ExecContext(n.Context(), PostgreSQLSchema); err == nil || !strings.Contains(err.Error(), "another schema has a table") {
					n.Errorf("for %s table: %v, want a refusal", table, err)
				}
				n.exec(green, PostgreSQLTable)
			}
		},
		"enables a disabled trigger": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema+`ALTER TABLE lease_fencing DISABLE TRIGGER evict`)
			n.exec(n.db, PostgreSQLSchema)
			n.checkSuccession(n.begin("/l", "1"))
		},
		"replaces another function without waiting for a leader": func(n *namespace) {
			n.exec(n.db, PostgreSQLSchema+idleFunction)
			other := n.begin("/other", "1")
			n.exec(n.db, PostgreSQLSchema)
			n.must(other.Commit())
			n.checkSuccession(n.begin("/l", "1"))
		},
		"leaves the lock_timeout as it was": func(n *namespace) {
			tx := n.begin("/l", "1", `SET LOCAL lock_timeout = '7min'`, PostgreSQLSchema)
			var timeout string
			n.must(errors.Join(tx.QueryRowContext(n.Context(), `SHOW lock_timeout`).Scan(&timeout), tx.Commit()))
			if timeout != "7min" {
				n.Errorf("lock_timeout is %s, want 7min", timeout)
			}
		},
		"gives up an upgrade at the lock_timeout": func(n *namespace) {
			n.exec(n.db, PostgreSQLTable)
			leader := n.begin("/l", "1")
			if _, err := n.connect("lock_timeout=100ms").ExecContext(n.Context(), PostgreSQLSchema); conditionOf(err) != "lock_not_available" {
				n.Errorf("got %v, want lock_not_available", err)
			}
			n.must(leader.Commit())
		},
		"outwaits transactions that are longer than its first attempt": func(n *namespace) {
			n.exec(n.db, PostgreSQLTable)
			leader := n.begin("/slow", "1")
			upgraded := make(chan error, 1)
			go func() {
				_, err := n.db.ExecContext(n.Context(), PostgreSQLSchema)
				upgraded <- err
			}()
			n.exec(n.db, `DO $$ BEGIN
				WHILE NOT EXISTS (SELECT FROM pg_locks WHERE relation = 'lease_fencing'::regclass AND waitstart < clock_timestamp() - interval '1.5s')
				LOOP PERFORM pg_sleep(0.01); END LOOP;
			END $$`)
			n.must(leader.Commit())
			n.must(<-upgraded)
		},
		"lets other leaders pass while an upgrade waits": func(n *namespace) {
			n.exec(n.db, PostgreSQLTable)
			leader := n.begin("/slow", "1")
			upgraded := make(chan error, 1)
			go func() {
				_, err := n.db.ExecContext(n.Context(), PostgreSQLSchema)
				upgraded <- err
			}()
			n.exec(n.db, `DO $$ BEGIN
				WHILE NOT EXISTS (SELECT FROM pg_locks WHERE relation = 'lease_fencing'::regclass AND NOT granted) LOOP PERFORM pg_sleep(0.01); END LOOP;
			END $$`)
			n.must(n.begin("/other", "1").Commit())
			n.must(leader.Commit())
			n.must(<-upgraded)
			n.checkSuccession(n.begin("/l", "1"))
		},
	} {
		t.Run(name, func(t *testing.T) { test(newNamespace(t, server, name)) })
	}
}

func TestPostgreSQLSchemaWithAnUnreadableCatalog(t *testing.T) {
	server := postgresql.ForTest(t)
	for _, catalog := range []string{"pg_proc", "pg_trigger", "pg_class"} {
		t.Run(catalog, func(t *testing.T) {
			n := newNamespace(t, server, "without_"+catalog)
			role := "reads_no_" + catalog
			n.exec(n.db, `CREATE ROLE `+role+` LOGIN; GRANT ALL ON SCHEMA `+n.name+` TO `+role+`; REVOKE SELECT ON `+catalog+` FROM PUBLIC`)
			defer n.exec(n.db, `GRANT SELECT ON `+catalog+` TO PUBLIC`)
			n.db = n.connect("user=" + role)
			n.exec(n.db, PostgreSQLSchema)
			n.exec(n.db, PostgreSQLSchema)
			suspended := n.begin("/l", "1")
			if catalog == "pg_class" {
				n.exec(n.db, PostgreSQLSchema)
			}
			n.checkSuccession(suspended)
		})
	}
}

func TestReplicasApplyPostgreSQLSchemaAtOnce(t *testing.T) {
	const replicas = 6
	server := postgresql.ForTest(t)
	for _, isolation := range []string{"read committed", "repeatable read", "serializable"} {
		for found, setUp := range map[string]string{"nothing": `SELECT`, "a table": PostgreSQLTable, "everything": PostgreSQLSchema} {
			name := isolation + ", finding " + found
			t.Run(name, func(t *testing.T) {
				n := newNamespace(t, server, name)
				n.exec(n.db, setUp)
				start := make(chan struct{})
				var all sync.WaitGroup
				for range replicas {
					db := n.connect("default_transaction_isolation='" + isolation + "'")
					n.must(db.PingContext(n.Context()))
					all.Go(func() {
						<-start
						if _, err := db.ExecContext(n.Context(), PostgreSQLSchema); err != nil {
							t.Error(err)
						}
					})
				}
				close(start)
				all.Wait()
				n.checkSuccession(n.begin("/l", "1"))
			})
		}
	}
}

// conditionOf returns PostgreSQL's name for an error, or "" for any other.
func conditionOf(err error) string {
	if serverErr, ok := errors.AsType[*pq.Error](err); ok {
		return serverErr.Code.Name()
	}
	return ""
}

// codeIn returns the first piece of inline code of a page that begins with these words.
func (n *namespace) codeIn(page, beginning string) string {
	n.Helper()
	text, err := os.ReadFile("../../docs/" + page)
	n.must(err)
	code := regexp.MustCompile("`(" + beginning + "[^`]*)`").FindSubmatch(text)
	if code == nil {
		n.Fatalf("%s has no statement %q", page, beginning)
	}
	return string(code[1])
}

// The file is for programs in other languages.
func TestFileIsPostgreSQLSchema(t *testing.T) {
	file, err := os.ReadFile("postgresql.sql")
	if err != nil {
		t.Fatal(err)
	}
	if _, statement, _ := strings.Cut(string(file), "\n\n"); strings.TrimSpace(statement) != strings.TrimSpace(PostgreSQLSchema) {
		t.Error("postgresql.sql differs from PostgreSQLSchema")
	}
}

func TestRestoredRowsStillFence(t *testing.T) {
	server := postgresql.ForTest(t)
	for name, install := range map[string]func(*namespace){
		"new": func(n *namespace) { n.exec(n.db, PostgreSQLSchema) },
		"upgraded": func(n *namespace) {
			released, err := os.ReadFile("../../test/released/testdata/2add72c/fencing-postgresql.sql")
			n.must(err)
			n.exec(n.db, string(released))
			n.exec(n.db, PostgreSQLSchema)
			n.exec(n.db, n.codeIn("../CHANGELOG.md", "CREATE OR REPLACE TRIGGER"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, server, name)
			install(n)
			n.must(n.begin("/restored", "20").Commit())
			rows, err := exec.CommandContext(t.Context(), server.Program("pg_dump"), "--data-only", "--schema="+n.name, server.Connection()).Output()
			n.must(err)
			n.exec(n.db, `DELETE FROM lease_fencing`)
			psql := exec.CommandContext(t.Context(), server.Program("psql"), "--no-psqlrc", "--set=ON_ERROR_STOP=1", server.Connection())
			psql.Stdin = strings.NewReader(string(rows))
			if out, err := psql.CombinedOutput(); err != nil {
				t.Fatalf("restoring the rows: %v: %s", err, out)
			}
			if admitted, err := execute(t.Context(), n.db, n.name+"/restored", MustParseToken("19")); admitted || err != nil {
				t.Errorf("a former leader is admitted: %t, with the error %v", admitted, err)
			}
			n.checkSuccession(n.begin("/l", "1"))
		})
	}
}

func TestLeadersThatSwitchTheirRole(t *testing.T) {
	n := newNamespace(t, postgresql.ForTest(t), "switching")
	n.exec(n.db, `CREATE ROLE owner; CREATE ROLE app LOGIN IN ROLE owner; ALTER ROLE app SET role = owner; ALTER SCHEMA `+n.name+` OWNER TO owner`)
	admin := n.db
	n.db = n.connect("user=app")
	n.exec(n.db, PostgreSQLSchema)
	suspended := n.begin("/l", "1")
	if _, err := execute(t.Context(), n.db, n.name+"/l", MustParseToken("2")); conditionOf(err) != "insufficient_privilege" {
		t.Errorf("without the page's grant: %v", err)
	}
	n.exec(admin, n.codeIn("tasks/fencing.md", "GRANT pg_signal_backend"))
	n.checkSuccession(suspended)
}
