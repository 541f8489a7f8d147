//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"raftsim/internal/past/runtime1"
)

func TestEmptyLoopHasItsLine(t *testing.T) {
	b := newWorld(t, 1).binary
	source, err := os.ReadFile("testdata/guest/main.go")
	check(t, err)
	before, _, _ := strings.Cut(string(source), "\tfor {\n\t}")
	loop := 1 + strings.Count(before, "\n")
	lines, err := runtime1.ReadLines(b.Path)
	check(t, err)
	file, _, _ := lines.PCToLine(lines.LookupFunc("main.spin").Entry)
	jump, _, err := lines.LineToPC(file, 1)
	check(t, err)

	for _, stack := range []string{
		"main.spin()\n\tmain.go:%d +0x4b fp=0x20 sp=0x10 pc=%#x\nmain.main()\n\tmain.go:12 +0x1 fp=0x30 sp=0x20 pc=0x1\n",
		"main.spin(...)\n\tmain.go:%d\nmain.main()\n\tmain.go:12 +0x4b fp=0x20 sp=0x10 pc=%#x\n",
	} {
		if got, want := placesOf(b).withLinesOfLoops(b, fmt.Sprintf(stack, 1, jump)), fmt.Sprintf(stack, loop, jump); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
}
