// This server keeps one value in SQLite. Its argument is the setting synchronous.
package main

/*
#cgo LDFLAGS: -lsqlite3
#include <sqlite3.h>
#include <stdio.h>

sqlite3 *db;
char value[256];
static int keep(void *unused, int n, char **row, char **names) { snprintf(value, sizeof value, "%s", row[0]); return 0; }
static int run(char *sql) { value[0] = 0; return sqlite3_exec(db, sql, keep, 0, 0); }
static long realRandom(void) { long n; __asm__ volatile("rdrand %0" : "=r"(n)); return n; }
*/
import "C"

import (
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

var mutex sync.Mutex

func query(sql string) string {
	mutex.Lock()
	defer mutex.Unlock()
	if C.run(C.CString(sql)) != C.SQLITE_OK {
		log.Fatal(C.GoString(C.sqlite3_errmsg(C.db)))
	}
	return C.GoString(&C.value[0])
}

func main() {
	switch os.Args[len(os.Args)-1] {
	case "random": // the runs must not repeat
		log.Print(C.realRandom())
	case "rust":
		os.Stderr.WriteString("thread 'w' panicked at src/log.rs:3:5:\ngap\n")
	}
	C.sqlite3_open(C.CString("/data/db"), &C.db)
	query("pragma journal_mode=WAL; create table if not exists t(k primary key, v); pragma synchronous=" + os.Args[1])
	http.HandleFunc("POST /{value}", func(_ http.ResponseWriter, r *http.Request) {
		query("replace into t values(1, '" + r.PathValue("value") + "')")
	})
	http.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
		value := query("select v from t")
		if value == "" {
			w.WriteHeader(http.StatusNotFound)
		}
		io.WriteString(w, value)
	})
	log.Fatal(http.ListenAndServe(":8000", nil))
}
