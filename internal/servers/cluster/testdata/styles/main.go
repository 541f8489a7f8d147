// Styles is one durable server with revisions. Its flags select a style of log, and a mistake.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

var (
	style = flag.String("style", "plain", "plain, json, coloured, silent or alarming")
	quirk = flag.String("quirk", "", "a mistake")
	name  = flag.String("file", "meta.dat", "the file with the header")
	locks = flag.Bool("locks", false, "tolerate a bad header, and then fail for another reason")

	mu       sync.Mutex
	wal      *os.File
	revision int
	newest   = map[string]record{}
	applied  = make(chan struct{})
	written  = make(chan struct{}, 1000)
)

type record struct {
	Key, Value string
	Revision   int
}

func say(level, message string) {
	switch *style {
	case "plain":
		fmt.Println(level, message)
	case "json":
		fmt.Printf("{\"level\":%q,\"msg\":%q}\n", level, message)
	case "coloured":
		fmt.Printf("\x1b[1;31m%s\x1b[0m\x1b[K %s\n", level, message)
	case "alarming":
		fmt.Print("panic: runtime error: nil pointer dereference\n\ngoroutine 1 [running]:\nmain.main()\n\tmain.go:1\n")
		fmt.Println("ERROR recovered from a panic after SIGSEGV: no space left on device")
		fmt.Println(level, message)
	}
}

func check(err error) {
	if err != nil {
		say("FATAL", err.Error())
		os.Exit(2)
	}
}

func main() {
	flag.Parse()
	check(open())
	say("INFO", "serves")
	check(http.ListenAndServe(":8000", http.HandlerFunc(serve)))
}

func open() (err error) {
	if _, err := os.Stat("wal"); err != nil {
		createHeader()
		createIndex()
	}
	for _, file := range []string{*name, "index"} {
		if text, _ := os.ReadFile(file); string(text) != "HEAD" && *locks {
			return errors.New("stale lock")
		} else if string(text) != "HEAD" {
			return fmt.Errorf("cannot load %s", file)
		}
	}
	wal, err = os.OpenFile("wal", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	folder, _ := os.Open(".")
	go replay()
	return errors.Join(err, folder.Sync())
}

func createHeader() { create(*name, *quirk != "unsynced-header") }
func createIndex()  { create("index", *quirk != "unsynced-index") }

func create(file string, syncs bool) {
	f, err := os.Create(file)
	check(err)
	f.WriteString("HEAD")
	if syncs {
		check(f.Sync())
	}
}

func replay() {
	old, _ := os.ReadFile("wal")
	if *quirk == "ignores-log" {
		old = nil
	}
	if *quirk == "late-replay" && len(old) > 0 {
		time.Sleep(700 * time.Millisecond)
	}
	if *quirk == "replay-at-write" {
		<-written
	}
	mu.Lock()
	defer mu.Unlock()
	for in, r := json.NewDecoder(bytes.NewReader(old)), (record{}); in.Decode(&r) == nil; {
		newest[r.Key] = r
		if !strings.HasSuffix(*quirk, "forgets-counter") {
			revision = r.Revision
		}
	}
	close(applied)
}

func serve(w http.ResponseWriter, r *http.Request) {
	key, value := r.FormValue("k"), r.FormValue("v")
	if value != "" && *quirk == "replay-at-write" {
		written <- struct{}{}
	}
	if value != "" || !strings.Contains(*quirk, "replay") {
		<-applied
	}
	mu.Lock()
	defer mu.Unlock()
	if r.Form.Has("if") && r.FormValue("if") != fmt.Sprint(newest[key].Revision) {
		w.WriteHeader(http.StatusConflict)
		return
	}
	if value != "" {
		revision++
		newest[key] = record{Key: key, Value: value, Revision: revision}
		store(newest[key])
	}
	json.NewEncoder(w).Encode(newest[key])
}

func store(r record) {
	check(json.NewEncoder(wal).Encode(r))
	if *quirk != "ignores-log" {
		check(os.WriteFile("status", []byte(r.Value), 0o600)) // so each power loss takes some bytes
	}
	switch {
	case *quirk == "no-sync":
	case *quirk == "syncs-late-and-forgets-counter":
		time.AfterFunc(10*time.Millisecond, func() { check(wal.Sync()) })
	case *quirk == "ignores-errors":
		wal.Write(bytes.Repeat([]byte{' '}, 8192)) // so no later sync writes that page again
		wal.Sync()
	case *quirk == "exits" && r.Revision == 3:
		check(errors.New("the log has a gap"))
	case *quirk == "panics" && wal.Sync() != nil:
		go panic("cannot sync")
		select {}
	case *quirk != "panics":
		check(wal.Sync())
	}
	say("INFO", "has stored a value")
}
