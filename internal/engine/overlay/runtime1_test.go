package overlay

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"unsafe"

	"raftsim/internal/engine/abi"
)

// Each byte of runtime 1 is in the digests of old cases.
func TestRuntime1StaysAsItIs(t *testing.T) {
	own := fmt.Sprintln(textOf("runtime1/abi.go"), textOf("runtime1/testsabi.go"), textOf("runtime1/gate.s"), textOf("runtime1/kernel.go"),
		textOf("runtime1/places.go"), textOf("runtime1/predict.go"), textOf("runtime1/scheduler.go"), textOf("runtime1/tests.go"),
		textOf("runtime1/start.go"), textOf("runtime1/failures.go"), textOf("runtime1/barefail.go"), testDeclarations1, insertions1, replacements1,
		BareLine, OutlivedLine, OnlyThis, FailureLine, SimShows, SimPanics, abi.SimStarted, abi.SimFrames)
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(own)))[:16]; got != "7771096e393f1421" {
		t.Errorf("the hash is %s", got)
	}
	if size := unsafe.Offsetof(abi.SimHeader{}.Phase); size != 61_020_896 {
		t.Errorf("the fields that runtime 1 knows have %d bytes", size)
	}
}
