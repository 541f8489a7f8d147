package etcdraft

import (
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// linesMax is how much code it may take to run another Raft under the harness, and extrasMax how much more for read indexes, snapshots,
// changes of the membership and the scenario bare. If that is not enough, raft/server asks too much of a core.
const (
	linesMax  = 400
	extrasMax = 400
	drivenMax = 150 // for the adapter of a server.Driver, without the translation that both share
)

// extras are what elections and replication do without.
var extras = []string{"reads.go", "members.go", "snapshots.go", "scenarios.go"}

// The plain loop, which the adapter is compared with, needs none of it.
var plainLoop = []string{"plain.go", "queue.go", "seeded.go"}

func TestAdapterIsSmall(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	total, more := 0, 0
	for _, name := range append(files, "simrun/main.go") {
		if strings.HasSuffix(name, "_test.go") || slices.Contains(plainLoop, name) || name == "rawnode.go" {
			continue
		}
		n := codeLines(t, name)
		t.Logf("%s: %d lines", name, n)
		if slices.Contains(extras, name) {
			more += n
		} else {
			total += n
		}
	}
	if total < 100 || total > linesMax {
		t.Errorf("the adapter has %d lines of code, want up to %d", total, linesMax)
	}
	if driven := codeLines(t, "rawnode.go"); driven > drivenMax {
		t.Errorf("rawnode.go has %d lines of code, want up to %d", driven, drivenMax)
	}
	if more > extrasMax {
		t.Errorf("the extras have %d lines of code, want up to %d", more, extrasMax)
	}
}

// codeLines counts the lines that hold more than comments and blanks.
func codeLines(t *testing.T, name string) int {
	src, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	file := token.NewFileSet().AddFile(name, -1, len(src))
	var s scanner.Scanner
	s.Init(file, src, nil, 0)
	lines, last := 0, 0
	for {
		pos, tok, text := s.Scan()
		if tok == token.EOF {
			return lines
		}
		if tok == token.SEMICOLON && text == "\n" {
			continue // the scanner's own
		}
		if line := file.Line(pos); line != last {
			lines, last = lines+1, line
		}
	}
}
