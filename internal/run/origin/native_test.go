package origin

import (
	"slices"
	"testing"

	"raftsim/internal/engine/program"
)

func TestNative(t *testing.T) {
	if n := NativeOf(&program.Executable{Hash: "a"}); n != (Native{}) {
		t.Errorf("pure Go has %v", n)
	}
	e := &program.Executable{Hash: "a", Binary: "/db", C: program.CTools{Compiler: "cc (Mine,  good) 1", Libc: "GNU 2.36"}}
	o := Origin{Native: NativeOf(e)}
	if got := Parse(o.String()); got != o {
		t.Errorf("got %#v, want %#v", got, o)
	}
	e.Hash, o.Processor = "b", "other"
	if got := o.Differences(NativeOf(e)); !slices.Equal(got, []string{"the files of the binaries", "the processor"}) {
		t.Errorf("got %q", got)
	}
	if o.onThisMachine().Processor != processor() {
		t.Error("a bundle keeps the processor of its build")
	}
}
