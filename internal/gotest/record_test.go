//go:build linux && amd64

package gotest

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/kind"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// The goroutines come to a lock with every depth of their stacks, so a further call there would let some stacks grow.
const deepStacks = `package mine

import (
	"fmt"
	"sync"
	"testing"
	"time"
)

var mu sync.Mutex

func down(depth int) {
	if depth > 0 {
		down(depth - 1)
	} else if mu.Lock(); true {
		mu.Unlock()
	}
}

func TestDeep(t *testing.T) {
	var wg sync.WaitGroup
	for depth := range 600 {
		wg.Go(func() {
			down(depth)
			time.Sleep(time.Millisecond)
			fmt.Println(depth)
		})
	}
	wg.Wait()
}
`

// A record hears of more passages than a plain run, and a case with all delays as lines draws none. All three are one run.
func TestRecordAndLinesKeepTheRun(t *testing.T) {
	testlevel.Costly(t, "builds tests")
	if err := native.Supported(); err != nil {
		testlevel.Lacks(t, err.Error())
	}
	folder := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module mine\n\ngo 1.26\n", "a_test.go": deepStacks} {
		check(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	system := &System{Package: Package{Name: "mine", Path: folder, Root: folder}, Flags: Flags{MaxDelay: usualDelay}}
	check(t, system.Compile(t.Context(), io.Discard))
	cat, err := scenarios.NewCatalogue(system.Scenario())
	check(t, err)
	runner, followed := scenarios.NewRunner(cat), false
	for seed := range uint64(20) {
		c, err := cat.Case("mine", seed)
		check(t, err)
		plain, err := runner.Run(c, scenarios.RunOptions{Record: true, CheckOnce: true})
		check(t, err)
		lines, err := runner.Run(c.Explicit(plain.Recorded), scenarios.RunOptions{})
		check(t, err)
		rec, _, err := runner.Record(c, nil, nil)
		check(t, err)
		if plain.Verdict != scenarios.Pass || lines.Digest != plain.Digest || rec.Digest != plain.Digest {
			t.Errorf("seed %d: %v with the digest %x; %x with lines, and %x with a record", seed, plain.Verdict, plain.Digest, lines.Digest, rec.Digest)
		}
		followed = followed || slices.ContainsFunc(rec.Events, func(e record.Event) bool { return e.Kind == kind.Passes && e.Int("own") == 0 })
	}
	if !followed {
		t.Error("no record has a passage during a delay")
	}
}
