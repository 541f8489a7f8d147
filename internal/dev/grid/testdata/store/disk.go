package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
)

// journal is the file of the primary. It has a line for each write.
type journal struct{ file *os.File }

// change is such a line. It counts only if the state has the position After, so a lost line takes those that build on it.
type change struct {
	After, Position uint64
	Key, Value      string
}

// openJournal returns its state, too.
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
	last := state{Values: map[string]string{}}
	for line := range bytes.Lines(text) {
		var c change
		err := json.Unmarshal(line, &c)
		if err == nil && c.After == last.Position {
			last.apply(c)
		}
	}
	return j, last
}

// add begins with a line end, because the file can end in a torn line.
func (j journal) add(c change) {
	line, err := json.Marshal(c)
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
