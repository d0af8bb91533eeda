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

// Package fencingtable checks that the fencing tables of each release still fence. It is apart from the other tests of stored data
// because SQLite needs cgo, and with cgo Go would compile all their dependencies again.
package fencingtable

import (
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"testing"

	_ "github.com/lib/pq"
	_ "github.com/mattn/go-sqlite3"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
	"github.com/lease-coordinator/coordinator/test/support/postgresql"
	"github.com/lease-coordinator/coordinator/test/support/prerequisite"
)

func TestStoredSQLiteTables(t *testing.T) {
	prerequisite.Cgo(t)
	forEachDump(t, "fencing-sqlite.sql", func(t *testing.T, dump string) {
		stillFences(t, "sqlite3", filepath.Join(t.TempDir(), "db"), dump+fencing.SQLiteTable)
	})
}

func TestStoredPostgreSQLTables(t *testing.T) {
	forEachDump(t, "fencing-postgresql.sql", func(t *testing.T, dump string) {
		source := postgresql.ForTest(t).Connection()
		stillFences(t, "postgres", source, dump+fencing.PostgreSQLTable)
		stillFences(t, "postgres", source, fencing.PostgreSQLSchema)
		evictsSuspendedLeader(t, source)
	})
}

// evictsSuspendedLeader checks that a successor which applies the schema gets past the open transaction of the stored token.
func evictsSuspendedLeader(t *testing.T, source string) {
	db, err := sql.Open("postgres", source+" statement_timeout=60s")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	begin := func(token string) *sql.Tx {
		if _, err := db.ExecContext(t.Context(), fencing.PostgreSQLSchema); err != nil {
			t.Fatal(err)
		}
		tx, err := db.BeginTx(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := fencing.AdmitTx(t.Context(), tx, "default/app", fencing.MustParseToken(token)); err != nil {
			t.Fatal(err)
		}
		return tx
	}
	suspended := begin("4711")
	if err := begin("4712").Commit(); err != nil {
		t.Errorf("the successor: %v", err)
	}
	if suspended.Commit() == nil {
		t.Error("the former leader has committed")
	}
}

// forEachDump runs a test on the file of that name from each release that changed it.
func forEachDump(t *testing.T, name string, test func(t *testing.T, dump string)) {
	files, err := filepath.Glob(filepath.Join("../testdata/*", name))
	if err != nil || len(files) == 0 {
		t.Fatalf("found %q: %v", files, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(filepath.Dir(file)), func(t *testing.T) {
			dump, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			test(t, string(dump))
		})
	}
}

func stillFences(t *testing.T, driver, source, setUp string) {
	db, err := sql.Open(driver, source)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.ExecContext(t.Context(), setUp); err != nil {
		t.Fatal(err)
	}
	tx, err := db.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	var stale *fencing.StaleError
	if err := fencing.AdmitTx(t.Context(), tx, "default/app", fencing.MustParseToken("4710")); !errors.As(err, &stale) {
		t.Errorf("a token below the stored one: %v", err)
	}
	if err := errors.Join(fencing.AdmitTx(t.Context(), tx, "default/app", fencing.MustParseToken("4711")), tx.Commit()); err != nil {
		t.Errorf("the stored token: %v", err)
	}
}
