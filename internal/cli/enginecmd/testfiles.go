package enginecmd

import (
	"fmt"
	gobuild "go/build"
	"io"
	"os"
	"runtime"
	"strings"

	"raftsim/internal/gotest"
)

// files says which Go files of a package the simulator gets.
type files struct {
	hasTests bool
	leftOut  []string // test files, and other files that a build for this machine has
}

// filesOf also tells the user what is left out.
func filesOf(p Package, flags gotest.Flags, notes io.Writer) (f files, err error) {
	entries, err := os.ReadDir(p.Path)
	if err != nil {
		return f, err
	}
	real := gobuild.Default
	real.BuildTags = flags.ConstraintTags()
	simulated := real
	simulated.GOOS, simulated.GOARCH, simulated.CgoEnabled = "linux", runtime.GOARCH, false
	for _, e := range entries {
		name := e.Name()
		if e.IsDir() || !strings.HasSuffix(name, ".go") || name[0] == '_' || name[0] == '.' {
			continue
		}
		there, err := simulated.MatchFile(p.Path, name)
		if err != nil {
			return f, err
		}
		here, _ := real.MatchFile(p.Path, name)
		test := strings.HasSuffix(name, "_test.go")
		f.hasTests = f.hasTests || test && there
		if !there && (test || here) {
			f.leftOut = append(f.leftOut, name)
		}
	}
	target := "linux/" + runtime.GOARCH
	if !flags.Cgo {
		target += " without cgo"
	}
	if len(f.leftOut) > 0 {
		fmt.Fprintf(notes, "note  %s  left out by build constraints for %s: %s\n", p.Name, target, strings.Join(f.leftOut, ", "))
	}
	if !f.hasTests {
		fmt.Fprintf(notes, "none  %s  no test ran\n", p.Name)
	}
	return f, nil
}
