package statemachine

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"os"
	"strings"
	"testing"
	"time"
)

// The log and the snapshot of a release give the state that they gave in that release.
func TestStoredSessionsKeepTheirState(t *testing.T) {
	text, err := os.ReadFile("testdata/sessions-1.txt")
	if err != nil {
		t.Fatal(err)
	}
	stored := map[string][][]byte{}
	for line := range strings.Lines(string(text)) {
		kind, digits, _ := strings.Cut(strings.TrimSpace(line), " ")
		if kind == "#" {
			continue
		}
		data, err := hex.DecodeString(digits)
		if err != nil {
			t.Fatal(err)
		}
		stored[kind] = append(stored[kind], data)
	}
	snapshot, hash := stored["snapshot"][0], binary.BigEndian.Uint64(stored["hash"][0])

	replayed, restored := NewSessions(NewKV(), time.Minute), NewSessions(NewKV(), time.Minute)
	for i, entry := range stored["entry"] {
		replayed.Apply(uint64(i+1), entry)
	}
	if err := restored.Restore(snapshot); err != nil {
		t.Fatal(err)
	}
	for source, s := range map[string]*Sessions{"log": replayed, "snapshot": restored} {
		if s.Hash() != hash || !bytes.Equal(s.AppendSnapshot(nil), snapshot) {
			t.Errorf("the stored %s gives another state", source)
		}
	}
}
