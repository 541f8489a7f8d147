package runtime1

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"unsafe"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/overlay"
)

// Each byte of runtime 1 is in the digests of old cases.
func TestRuntime1StaysAsItIs(t *testing.T) {
	own := fmt.Sprintln(textOf("abi.go"), textOf("testsabi.go"), textOf("gate.s"), textOf("kernel.go"),
		textOf("places.go"), textOf("predict.go"), textOf("scheduler.go"), textOf("tests.go"),
		textOf("start.go"), textOf("failures.go"), textOf("barefail.go"), testDeclarations1, insertions1, replacements1,
		overlay.BareLine, overlay.OutlivedLine, overlay.OnlyThis, overlay.FailureLine, overlay.SimShows, overlay.SimPanics, abi.SimStarted, abi.SimFrames)
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(own)))[:16]; got != "7771096e393f1421" {
		t.Errorf("the hash is %s", got)
	}
	if size := unsafe.Offsetof(abi.SimHeader{}.Phase); size != 61_020_896 {
		t.Errorf("the fields that runtime 1 knows have %d bytes", size)
	}
}
