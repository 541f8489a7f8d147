package names

import (
	"strings"
	"testing"

	"raftsim/internal/crash/panicstack"
)

func TestGenericFunctionsHaveTheirOwnNames(t *testing.T) {
	const frames = "main.must[go.shape.*uint8](...)\n\tmain.go\na.org/b.(*Set[go.shape.[]c.org/d.T]).Add(...)\n\tb.go\n"
	if mark := panicstack.Mark(strings.Split(WithoutTypes(frames), "\n"), nil); mark != "in main.must, called by Set.Add" {
		t.Error(mark)
	}
	call := DiskCall{Verb: "write", Frames: []Frame{{Package: "main", Function: "main.save[go.shape.int]"}}}
	if name := MissingSync(call); name != "DUR/missing-sync: the write in main.save" {
		t.Error(name)
	}
}
