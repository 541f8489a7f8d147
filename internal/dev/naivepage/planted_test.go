package naivepage_test

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// The checks without seeds find these mistakes in the corrected Raft, and accept its unusual but correct variants.
func TestPlantedMistakes(t *testing.T) {
	const (
		compact  = "func (r *Raft) Compact(snapshot Entry) {"
		installs = "if !r.has(m.Index, m.LogTerm) {\n\t\tr.install"
		oldTerm  = "case m.Term < r.term: //"
	)
	ownSnapshots := []string{
		compact, compact + " if snapshot.Index <= r.first() { return }",
		"func (r *Raft) Step(m Message) {", `func (r *Raft) Step(m Message) {
			if r.commit > r.first()+2 {
				own := r.at(r.commit)
				for _, e := range r.log[:r.commit+1-r.first()] {
					if e.Members != nil {
						own.Members = e.Members
					}
				}
				r.Compact(own)
			}`,
	}
	plants := []struct {
		edits []string // pairs of an old and a new text
		want  string
	}{
		{nil, "PASS"},
		{[]string{
			"max(r.commit, min(m.Commit, equal))", "max(r.first(), min(m.Commit, equal))", // the commit index falls
			"r.host.SaveEntries(entries)", "r.host.SaveEntries(r.log[1:])",
			"Index: r.commit, Refused: true})", "Index: min(m.Index-1, r.last().Index), Refused: true})", // one step back
			"\t\tSnapshot: raft.SnapshotMeta{", "\t\t// ", "r, snapshot := a.raft, a.raft.log[0]", "r := a.raft",
			"out.Conf = &raft.ConfState{Voters: m.Members}", "",
		}, "PASS"},
		{ownSnapshots, "PASS"},
		{append([]string{"\t\tSnapshot: raft.SnapshotMeta{", "\t\t// ", "r, snapshot := a.raft, a.raft.log[0]", "r := a.raft"}, ownSnapshots...), "PASS"},
		{[]string{compact, compact + " snapshot.Index--"}, "but Compact has given it that of entry"},
		{[]string{"Index: r.first(), LogTerm", "Index: r.first() - 1, LogTerm"}, "but the one that it keeps ends with entry"},
		{[]string{"(m.Kind == Append || m.Kind == Snapshot) && m.Term", "m.Kind == Append && m.Term"}, "steps down to accept"},
		{[]string{"To: m.From, Index: r.first()})", "To: m.From, Index: r.last().Index})"}, "which does not have that entry"},
		{[]string{"\tr.store(m.Entries...)\n", "\tdefer r.store(m.Entries...)\n"}, "stores it only afterwards (Driver.Write)"},
		{[]string{"LogTerm: r.log[0].Term, M", "LogTerm: r.term, M"}, "(MsgSnap), but that entry is of term"},
		{[]string{", Members: r.log[0].Members})", "})"}, "with the members () (MsgSnap)"},
		{[]string{compact, compact + " snapshot.Members = r.log[0].Members"}, "(State.Snapshot), but as of that entry"},
		{[]string{compact, compact + " snapshot.Term = r.term"}, "(State.Snapshot), but that entry is of term"},
		{[]string{installs, "if m.Index > r.commit {\nr.install"}, "must not remove entries that match"},
		{[]string{installs, "if m.Index > r.last().Index {\nr.install"}, "which does not have that entry"},
		{[]string{oldTerm, "case m.Term < r.term && m.Kind == Appended: //"}, "are no majority"},
		{[]string{oldTerm, "case m.Term < r.term && m.Kind == GiveVote: //"}, "no majority has that entry"},
		{[]string{"granted := m.Term == r.term &&", "granted :="}, "must refuse a request of an earlier term"},
		{[]string{"answerAppend(m Message) {\n\tr.role = Follower", "answerAppend(m Message) {"}, "stays a candidate"},
		{[]string{"r.term+1, r.id, true", "r.term+1, 0, true"}, "a server votes once in a term"},
		{[]string{" && r.at(most).Term == r.term", "", "\tr.Propose(nil)\n", ""}, "by counting its copies"},
	}
	_, stages := steps(t)
	sources := map[int]string{}
	for i, p := range plants {
		sources[i] = stages[len(stages)-1]
		for at := 0; at < len(p.edits); at += 2 {
			if n := strings.Count(sources[i], p.edits[at]); n != 1 {
				t.Fatalf("the source has %q %d times", p.edits[at], n)
			}
			sources[i] = strings.Replace(sources[i], p.edits[at], p.edits[at+1], 1)
		}
	}
	program := buildWith(t, sources, `"testing"; "raftsim/raft/server/servertest"`, `check := func(t *testing.T) {
		servertest.CheckCore(t, newCore, can)
		if !t.Failed() {
			servertest.CheckLateMessages(t, newCore, can)
		}
	}
	testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "Test", F: check}}, nil, nil)`)
	for i, p := range plants {
		cmd := exec.Command(program)
		cmd.Env = append(os.Environ(), fmt.Sprintf("STAGE=%d", i))
		if out, _ := cmd.Output(); !strings.Contains(string(out), p.want) { // a failure has an exit code
			t.Errorf("with the edits %q, the checks print\n%s\nand not %q", p.edits, out, p.want)
		}
	}
}
