package story

import (
	"strings"
	"testing"

	"raftsim/raft"
)

func TestBreakAt(t *testing.T) {
	for _, tc := range []struct {
		text string
		room int
		want string // lines
	}{
		{"", 5, ""},
		{"abc", 5, "abc"},
		{"abcde", 5, "abcde"},
		{"ab cd ef", 5, "ab cd|ef"},
		{"ab  cd", 3, "ab|cd"},
		{"abcdefgh ij", 5, "abcdefgh|ij"},
		{"abcdefgh", 5, "abcdefgh"},
	} {
		var lines []string
		text := []byte(tc.text)
		for {
			cut := breakAt(text, tc.room)
			lines = append(lines, strings.TrimSpace(string(text[:cut])))
			if cut == len(text) {
				break
			}
			text = []byte(strings.TrimLeft(string(text[cut:]), " "))
		}
		if got := strings.Join(lines, "|"); got != tc.want {
			t.Errorf("%q in %d: %q, want %q", tc.text, tc.room, got, tc.want)
		}
	}
}

func TestShownLog(t *testing.T) {
	log := &shownLog{first: 1}
	for i, term := range []uint64{1, 1, 2, 2, 2, 5} {
		log.append(uint64(i+1), shownEntry{term: term, content: "x"})
	}
	for _, tc := range []struct {
		first, last uint64
		want        string
	}{
		{1, 1, "1/t1"}, {1, 2, "1-2/t1"}, {2, 6, "2/t1, 3-5/t2, 6/t5"}, {6, 8, "6/t5, 7-8"}, {7, 7, "7"},
	} {
		if got := log.indexText(tc.first, tc.last); got != tc.want {
			t.Errorf("%d-%d: %q, want %q", tc.first, tc.last, got, tc.want)
		}
	}
	if got := log.contentText(2, 3); got != "2/t1 (x), 3/t2 (x)" {
		t.Errorf("named: %q", got)
	}
	log.append(3, shownEntry{term: 7, content: "y"}) // replaces the later entries
	if got := log.indexText(1, log.last()); got != "1-2/t1, 3/t7" || log.endText() != " with a log up to 3/t7" {
		t.Errorf("after another entry 3: %q,%s", got, log.endText())
	}
	log.reset(9)
	if _, held := log.at(3); held || log.last() != 9 || log.endText() != " with a log that holds nothing after 9" {
		t.Errorf("after a snapshot: ends at %d,%s", log.last(), log.endText())
	}
	log.truncate(4)
	log.append(12, shownEntry{term: 8, content: "z"}) // the log does not know the entries in between
	if got := log.indexText(10, 12); got != "10-11, 12/t8" {
		t.Errorf("after a gap: %q", got)
	}
}

func TestAChangeWithoutItsResultIsNamed(t *testing.T) {
	changes := []raft.ConfChangeSingle{{Type: raft.ConfChangeAddVoter, ID: 4}, {Type: raft.ConfChangeAddLearner, ID: 5}, {Type: raft.ConfChangeRemove, ID: 1}}
	for want, change := range map[string]raft.ConfChange{
		"new voter n4, new learner n5, removal of n1": {Changes: changes},
		"end of the joint configuration":              {},
		"members n2, n4":                              {Changes: changes, Result: raft.ConfState{Voters: []uint64{2, 4}}},
	} {
		entry := raft.Entry{Type: raft.EntryConfChange, Data: raft.AppendConfChange(nil, &change)}
		if got := new(Story).show(&entry).content; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
