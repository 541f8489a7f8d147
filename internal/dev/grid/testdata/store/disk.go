package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
)

// journal is the file of the primary. It has a line with the whole state after each write.
type journal struct{ file *os.File }

// openJournal returns the last whole state, too.
func openJournal() (journal, state) {
	file, err := os.OpenFile("journal", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644)
	check(err)
	j := journal{file: file}
	if has("loses-all") {
		check(file.Truncate(0))
	}
	j.sync() // a kill can leave a line that is not synced
	syncFolder()
	text, err := io.ReadAll(file)
	check(err)
	var last state
	for line := range bytes.Lines(text) {
		if json.Valid(line) {
			last = state{}
			check(json.Unmarshal(line, &last))
		}
	}
	return j, last
}

// add begins with a line end, because the file can end in a torn line.
func (j journal) add(s state) {
	line, err := json.Marshal(s)
	check(err)
	_, err = j.file.Write(append([]byte("\n"), line...))
	check(err)
}

func (j journal) sync() { check(j.file.Sync()) }

func syncFolder() {
	folder, err := os.Open(".")
	check(err)
	check(folder.Sync())
	check(folder.Close())
}

// mark keeps a name for all later lives of this server.
func mark(name string) {
	check(os.MkdirAll(name, 0o755))
	syncFolder()
}

func isMarked(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}
