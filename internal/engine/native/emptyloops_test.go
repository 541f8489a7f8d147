//go:build linux && (amd64 || arm64)

package native

import (
	"debug/elf"
	"debug/gosym"
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestEmptyLoopHasItsLine(t *testing.T) {
	b := newWorld(t, 1).binary
	source, err := os.ReadFile("testdata/guest/main.go")
	check(t, err)
	before, _, _ := strings.Cut(string(source), "\tfor {\n\t}")
	loop := 1 + strings.Count(before, "\n")
	program, err := elf.Open(b.Path)
	check(t, err)
	defer program.Close()
	table, err := program.Section(".gopclntab").Data()
	check(t, err)
	lines, err := gosym.NewTable(nil, gosym.NewLineTable(table, program.Section(".text").Addr))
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
