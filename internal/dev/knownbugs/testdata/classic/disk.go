package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"log"
	"maps"
	"math/rand"
	"os"
)

const (
	logName, newLogName = "wal", "wal.new"
	checksumDigits      = 8
)

// record is a line of the log file, after a checksum that also covers all earlier lines.
type record struct {
	Term    int
	At      int // if above 0, Entries replace the log from this index on
	Vote    string
	Suffix  string    `json:",omitempty"`
	Snap    *snapshot `json:",omitempty"`
	Entries []entry   `json:",omitempty"`
}

type logFile struct {
	*os.File
	sum uint32
}

func (f *logFile) nextChecksum(text []byte) string {
	f.sum = crc32.Update(f.sum, crc32.IEEETable, text)
	return fmt.Sprintf("%0*x", checksumDigits, f.sum)
}

// store makes a record durable, together with the term and the vote.
func (s *server) store(r record) {
	_, err := s.file.Write(s.encode(r))
	if err == nil {
		err = s.file.Sync()
	}
	if err != nil && s.bug == bugIgnore {
		log.Println("warning: cannot store:", err)
		return
	}
	must(err)
	reportStored()
}

// storeInBackground returns before the sync, so the leader and its followers sync at the same time (10.2.1 of Ongaro's thesis).
func (s *server) storeInBackground(r record) {
	file := s.file.File
	_, err := file.Write(s.encode(r))
	must(err)
	write := reportStoring()
	go func() {
		if err := file.Sync(); !errors.Is(err, os.ErrClosed) { // rewrite closes the file after it has stored all entries
			must(err)
		}
		write.end()
	}()
}

func (s *server) encode(r record) []byte {
	r.Term, r.Vote, r.Suffix = s.term, s.vote, s.suffix
	text, err := json.Marshal(r)
	must(err)
	return fmt.Appendf(nil, "%s%s\n", s.file.nextChecksum(text), text)
}

// rewrite replaces the file. Its first line is random, so that no block of an earlier file fits.
func (s *server) rewrite() {
	os.Remove(newLogName)
	f, err := os.Create(newLogName)
	must(err)
	if s.file.File != nil {
		defer s.file.File.Close()
	}
	s.file = logFile{File: f}
	salt := s.encode(record{At: -rand.Int()})
	state := s.encode(record{Snap: &s.snapshot, At: s.snapshot.Index + 1, Entries: s.entries})
	_, err = f.Write(append(salt, state...))
	must(err)
	if s.bug != bugRename {
		must(f.Sync())
	}
	must(os.Rename(newLogName, logName))
	folder, err := os.Open(".")
	must(err)
	must(folder.Sync())
	folder.Close()
	reportStored()
}

// load reads the file and writes it anew, because a part of it may be torn, or only in the page cache.
func (s *server) load() {
	content, err := os.ReadFile(logName)
	if !errors.Is(err, os.ErrNotExist) {
		must(err)
	}
	for line := range bytes.SplitSeq(content, []byte("\n")) {
		if len(line) <= checksumDigits {
			break
		}
		checksum := s.file.nextChecksum(line[checksumDigits:])
		if checksum != string(line[:checksumDigits]) {
			log.Println("dropping a torn tail")
			break
		}
		s.replay(line[checksumDigits:])
	}
	switch s.bug {
	case bugVote:
		s.vote = ""
	case bugTerm:
		s.term = s.termAt(s.lastIndex())
	}
	if s.joins && s.suffix == "" {
		s.suffix = fmt.Sprintf("/%x", rand.Uint64())
	}
	maps.Copy(s.data, s.snapshot.Data)
	s.commit = s.snapshot.Index
	s.rewrite()
}

func (s *server) replay(text []byte) {
	var r record
	must(json.Unmarshal(text, &r))
	s.term, s.vote, s.suffix = r.Term, r.Vote, r.Suffix
	if r.Snap != nil {
		s.snapshot = *r.Snap
	}
	if r.At > 0 {
		s.entries = append(s.upTo(r.At-1), r.Entries...)
	}
}
