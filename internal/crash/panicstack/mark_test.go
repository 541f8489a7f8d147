package panicstack

import (
	"strings"
	"testing"
)

func TestMarkSurvivesEdits(t *testing.T) {
	for stack, want := range map[string]string{
		"": "",
		"runtime.goPanicIndex(0x1)|a/raft.(*log).term(0x1, {0x2})|a/raft.(*Raft).step(...)|main.main()": "in log.term, called by Raft.step",
		"a/raft.(*log).term.func2.1()|a/raft.(*log).term(0x1)|example.com/b.open[...](0x1)":             "in log.term, called by b.open",
		"main.main.(*server).run.func3()|created by main.main in goroutine 1":                           "in server.run",
		"main.walk-range1(0x1)|main.serve.gowrap2()":                                                    "in main.walk, called by main.serve",
	} {
		for _, place := range []string{"\n\t/a/x.go:1 +0x1\n", "\n\t/b/y.go:20\n"} {
			if got := Mark(strings.Split(strings.ReplaceAll(stack+"|", "|", place), "\n"), nil); got != want {
				t.Errorf("%s: %q, want %q", stack, got, want)
			}
		}
	}
}

func TestGistHasNoValues(t *testing.T) {
	for message, want := range map[string]string{
		"panic: runtime error: index out of range [5] with length 0":         "panic runtime error index out of range with",
		`2026/01/02 03:04:05 key "a b" of n3 is lost (term=4 index=9): gone`: "key of is lost gone",
		"open /data/wal: no space\nsecond line":                              "open no space",
	} {
		if got := Gist(message); got != want {
			t.Errorf("%s: %q, want %q", message, got, want)
		}
	}
}

func TestAMajorVersionKeepsItsModule(t *testing.T) {
	for function, want := range map[string]string{
		"x.org/badger/v4.(*DB).Open": "badger/v4.(*DB).Open", "x.org/badger/v4/table.Open": "table.Open", "main.must[x.org/a.T]": "main.must[x.org/a.T]",
	} {
		if got := WithoutFolders(function); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
