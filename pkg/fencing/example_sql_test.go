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

//go:build cgo

package fencing_test

import (
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"net/http/httptest"

	"github.com/lease-coordinator/coordinator/pkg/fencing"
)

// A database refuses the transaction of a former leader.
func ExampleAdmitTx() {
	db, err := sql.Open("sqlite3", ":memory:")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer db.Close()
	// A database in memory is that of one connection.
	db.SetMaxOpenConns(1)
	for _, table := range []string{fencing.SQLiteTable, `CREATE TABLE ledger (entry TEXT)`} {
		if _, err := db.Exec(table); err != nil {
			fmt.Println(err)
			return
		}
	}

	add := func(ctx context.Context, entry string) error {
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer tx.Rollback()
		token, _ := fencing.FromContext(ctx)
		if err := fencing.AdmitTx(ctx, tx, "shop/ledger", token); err != nil {
			return err
		}
		if _, err := tx.ExecContext(ctx, `INSERT INTO ledger (entry) VALUES ($1)`, entry); err != nil {
			return err
		}
		return tx.Commit()
	}

	fmt.Println(add(termOf("41"), "bread"))
	fmt.Println(add(termOf("57"), "milk"))
	fmt.Println(add(termOf("41"), "bread"))
	// Output:
	// <nil>
	// <nil>
	// lease shop/ledger has a newer leader: fencing token 41 is lower than 57
}

// A service still refuses a former leader after a restart.
func ExampleSQLStore() {
	db, err := sql.Open("sqlite3", ":memory:")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer db.Close()
	db.SetMaxOpenConns(1)
	if _, err := db.ExecContext(context.Background(), fencing.SQLiteTable); err != nil {
		fmt.Println(err)
		return
	}
	service := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	for _, token := range []string{"57", "41"} {
		gate := &fencing.Gate{Store: fencing.SQLStore{DB: db}}
		handler := fencing.Middleware(gate, "shop/ledger", fencing.Required, service)

		request, response := httptest.NewRequestWithContext(context.Background(), http.MethodPost, "/", nil), httptest.NewRecorder()
		request.Header.Set("Lease-Fencing-Token", "shop/ledger;"+token)
		handler.ServeHTTP(response, request)
		fmt.Println(token, response.Code)
	}
	// Output:
	// 57 200
	// 41 412
}
