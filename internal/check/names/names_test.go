package names

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/checker"
)

const (
	rule        = "LIN/not-linearizable"
	afterLoss   = rule + ": a write was lost after a power loss"
	missingSync = RuleMissingSync + ": the write in main.put"
)

func TestWhatAnEntryCovers(t *testing.T) {
	symptom := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable", Mark: "a write was lost after a power loss"}
	withCause, split, renamed := symptom, symptom, symptom
	withCause.MissingSync.Identity = missingSync
	split.Bare, split.Mark = afterLoss, "a mark with the cause"
	Rename(&renamed, Commit6f751d4e, "another mark")
	for _, c := range []struct {
		entry Entry
		want  [4]bool
	}{
		{Entry{Rule: rule, Finding: afterLoss}, [4]bool{true, true, true, true}},
		{Entry{Rule: rule, Finding: afterLoss, Version: 3}, [4]bool{true, false, false, true}},
		{Entry{Rule: rule, Finding: afterLoss, Version: Version}, [4]bool{true, false, false, false}},
		{Entry{Rule: RuleMissingSync, Finding: missingSync}, [4]bool{false, true, false, false}},
		{Entry{Rule: RuleMissingSync, Finding: missingSync + "2"}, [4]bool{}},
		{Entry{Rule: RuleMissingSync}, [4]bool{false, true, false, false}},
		{Entry{Rule: "DUR"}, [4]bool{}},
	} {
		entry, want := c.entry, c.want
		if got := [4]bool{entry.Covers(symptom), entry.Covers(withCause), entry.Covers(split), entry.Covers(renamed)}; got != want {
			t.Errorf("%+v: got %v, want %v", entry, got, want)
		}
	}
	for _, v := range []checker.Violation{withCause, renamed} {
		if diff := cmp.Diff(Past{Before: afterLoss, Earlier: []string{afterLoss}}, PastOf(v)); diff != "" || !Has(v, afterLoss) {
			t.Errorf("%s: %s", Of(v), diff)
		}
	}
}

func TestTheNameOfAMissingSync(t *testing.T) {
	for stack, want := range map[string]string{
		"":                                  "of N.log",
		"main.put main.main.func2 main.run": "in main.put, called by main.main.func2",
		"main.(*Store).Write main.serve":    "in Store.Write, called by main.serve",
		"a/vfs.(*linuxFile).Write a/record.(*Writer).writePending a/record.(*Writer).Flush a/db.(*session).newManifest a/db.Open": "in Writer.writePending, called by session.newManifest",
		"a/db.(*Tx).writeMeta a/db.(*Tx).Commit":                                   "in Tx.writeMeta, called by Tx.Commit",
		"main.(*fileWriter).Write main.(*bufferedWriter).Flush main.save main.run": "in bufferedWriter.Flush, called by main.save",
		"a/raft.(*Sink).Close main.persist":                                        "in Sink.Close, called by main.persist",
		"a/io.(*PageWriter).flush a/wal.(*encoder).flush a/wal.(*WAL).Save":        "in PageWriter.flush, called by WAL.Save",
		"a/kv.(*store).put a/kv.(*replica).put main.serve":                         "in store.put, called by replica.put",
		"a/go-kv.save main.put":                                                    "in go_kv.save, called by main.put",
		"C.append_record C.main":                                                   "of N.log in C.append_record, called by C.main",
	} {
		call := DiskCall{Verb: "write", Path: "/data/00af12.log", IsInC: strings.HasPrefix(stack, "C.")}
		for function := range strings.FieldsSeq(stack) {
			pkg, _, _ := strings.Cut(function, ".")
			call.Frames = append(call.Frames, Frame{Package: pkg, Function: function})
		}
		if got := MissingSync(call); got != RuleMissingSync+": the write "+want {
			t.Errorf("%s: got %q, want %q", stack, got, want)
		}
	}
}

func TestLocksGiveOneNameToEachSymptom(t *testing.T) {
	v := checker.Violation{Property: checker.Liveness, Rule: "no-final-reads"}
	RenameByLocks(&v, Deadlock([]LockSite{{Function: "main.put"}}))
	if got := Of(v); got != "LIVE/no-progress: a deadlock in main.put" {
		t.Errorf("got %q", got)
	}
	const old = "LIVE/no-final-reads"
	isCovered := Entry{Rule: old}.Covers(v) && Entry{Rule: old, Finding: old}.Covers(v)
	if !isCovered || !Breaks(v, old) || !Has(v, old) {
		t.Errorf("an older list or seed file no longer means %+v", v)
	}
	if (Entry{Rule: "LIVE/no-progress"}).Covers(v) {
		t.Error("an entry for another rule has become wider")
	}
}

func TestTheNamesOfTheLastReleaseStillMatch(t *testing.T) {
	const crash = "CRASH/program-ended: "
	for _, c := range []struct{ mark, olderMark, listed string }{
		{"the index is damaged", "goroutine running", "goroutine running"},
		{"json cannot unmarshal", "json cannot unmarshal", "json unable to unmarshal"},
	} {
		plain := checker.Violation{Property: checker.Crash, Rule: "program-ended", Mark: "another one"}
		v := plain
		v.Mark = c.mark
		AddOlder(&v, c.olderMark)
		AddOlder(&plain, plain.Mark)
		for _, name := range []string{crash + c.mark, crash + c.listed} {
			for _, version := range []int{0, 3, Version} {
				entry := Entry{Rule: "CRASH", Finding: name, Version: version}
				if !entry.Covers(v) || entry.Covers(plain) || !Has(v, name) || Of(v) != crash+c.mark {
					t.Errorf("%+v does not mean only %+v", entry, v)
				}
			}
		}
	}
}

func TestOlderNamesStillMatchAsSymptoms(t *testing.T) {
	const crash, sync = "CRASH/program-ended: ", RuleMissingSync + ": the write in main.save"
	for _, c := range []struct{ mark, olderMark, bare, listed string }{
		{mark: "the index is damaged", olderMark: "goroutine running", listed: "goroutine running"},
		{mark: "json cannot unmarshal", listed: "json unable to unmarshal"},
		{mark: "FILE, after a power loss tore a file", bare: "state json cannot unmarshal", listed: "state json unable to unmarshal"},
		{mark: "json cannot unmarshal a long text... 0123abcd, in main", listed: "json unable to unmarshal a long t... 4567ef01, in main"},
		{mark: "json cannot unmarshal JSON boolean into Go int", listed: "json unable to unmarshal JSON boolean into Go"},
	} {
		crashWith := func(mark, olderMark, bare string) checker.Violation {
			v := checker.Violation{Property: checker.Crash, Rule: "program-ended", Mark: mark, Bare: prefixed(crash, bare)}
			if olderMark != "" {
				AddOlder(&v, olderMark)
			}
			v.MissingSync = checker.MissingSync{Identity: sync, Symptom: Symptom(v)}
			return v
		}
		entry := Entry{Rule: RuleMissingSync, Finding: sync, Version: Version, Symptoms: []string{crash + c.listed}}
		if !entry.Covers(crashWith(c.mark, c.olderMark, c.bare)) {
			t.Errorf("the symptom %q does not cover %q", c.listed, c.mark)
		}
		for _, other := range []string{"json cannot marshal", "json cannot unmarshal arrays"} {
			if entry.Covers(crashWith(other, "", "")) {
				t.Errorf("the symptom %q covers %q", c.listed, other)
			}
		}
	}
}
