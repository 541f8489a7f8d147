package gotest

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/engine/overlay"
)

// arguments returns those of a start that leaves out some tests. Like go test, it passes no flag that only has its default:
// a program can ask which flags are set, or give them other defaults. Ginkgo refuses -test.parallel.
func (w *world) arguments(skip string) []string {
	flags := w.flags
	flags.Skip = skip
	all := append(flags.Arguments(), overlay.FramedOutput, "-test.paniconexit0", parallelFlag(cmp.Or(flags.Parallel, usualParallel)))
	all = slices.DeleteFunc(all, hasDefault)
	switch flags.Shuffle {
	case "", noShuffle:
	case drawnShuffle:
		all = append(all, fmt.Sprint("-test.shuffle=", w.seed))
	default:
		all = append(all, "-test.shuffle="+flags.Shuffle)
	}
	return append(all, flags.Args...)
}

func parallelFlag(tests int) string { return fmt.Sprint("-test.parallel=", tests) }

func hasDefault(flag string) bool {
	defaults := []string{"-test.run=", "-test.skip=", "-test.short=false", "-test.failfast=false", parallelFlag(overlay.UsualParallel)}
	return slices.Contains(defaults, flag)
}
