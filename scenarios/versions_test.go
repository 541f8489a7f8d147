package scenarios_test

import (
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// savedCounter is version 1 of a counter that has snapshots.
type savedCounter struct{ counter }

func (c *savedCounter) AppendSnapshot(dst []byte) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(dst, c.value), c.additions)
}

func (c *savedCounter) Restore(b []byte) error {
	if len(b) != 16 {
		return errors.New("a snapshot of version 1 has 16 bytes")
	}
	c.value, c.additions = binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[8:])
	return nil
}

// laterCounter is version 2. The zero value does the same as version 1.
type laterCounter struct {
	savedCounter
	otherHash  bool // wrong: it hashes the same state differently
	otherBytes bool // wrong: version 1 cannot read its snapshots
}

func (c *laterCounter) Hash() uint64 {
	if c.otherHash {
		return c.savedCounter.Hash() * 3
	}
	return c.savedCounter.Hash()
}

func (c *laterCounter) AppendSnapshot(dst []byte) []byte {
	dst = c.savedCounter.AppendSnapshot(dst)
	if c.otherBytes {
		dst = append(dst, 2)
	}
	return dst
}

func (c *laterCounter) Restore(b []byte) error {
	if c.otherBytes && len(b) == 17 {
		b = b[:16]
	}
	return c.savedCounter.Restore(b)
}

// Servers restart with version 2 of a state machine, and some go back to version 1. That is no
// violation if the versions agree, and one if they do not. Where all servers have version 2, its
// mistakes are invisible.
func TestTwoVersionsOfAStateMachine(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	for _, tc := range []struct {
		name string
		next laterCounter
		want string // the beginning of a signature
	}{
		{"right", laterCounter{}, ""},
		{"another hash", laterCounter{otherHash: true}, "SMS/"},
		{"other snapshots", laterCounter{otherBytes: true}, "DUR/server-halted"},
	} {
		upgraded := func() statemachine.StateMachine { next := tc.next; return &next }
		for _, mixed := range []bool{false, true} {
			s := counterScenario(false)
			app := s.Application.(*workload.Custom)
			app.Machine, s.Make = upgraded, scenarios.MakeHarsh
			if mixed {
				app.Machine = func() statemachine.StateMachine { return new(savedCounter) }
				app.Upgrades = []func() statemachine.StateMachine{upgraded}
			}
			cat, err := scenarios.NewCatalogue(s)
			if err != nil {
				t.Fatal(err)
			}
			runner, found, upgrades := scenarios.NewRunner(cat), 0, uint64(0)
			// The short form ends after three seeds, or as soon as it has seen what it expects.
			seen := func() bool { return !mixed || upgrades > 0 && (tc.want == "" || found > 0) }
			for seed := uint64(1); seed <= 12 && (testlevel.Long() || seed <= 3 || !seen()); seed++ {
				c, err := cat.Case("counter", seed)
				if err != nil {
					t.Fatal(err)
				}
				c.Options.Cluster.SnapshotEntries = 20
				r, err := runner.Run(c, scenarios.RunOptions{})
				if err != nil {
					t.Fatal(err)
				}
				v, err := cat.Vocabulary("counter")
				if err != nil {
					t.Fatal(err)
				}
				if upgrade := v.Lookup("version"); upgrade != nil { // only an application with several versions has this fault
					upgrades += r.Fates[upgrade.Purpose].Departed
				}
				if tc.want != "" && strings.HasPrefix(r.Signature, tc.want) {
					found++
				} else if r.Verdict == scenarios.Violation {
					t.Errorf("%s, in one cluster with version 1 %v, seed %d: %v", tc.name, mixed, seed, r.Violations[0])
				}
			}
			if found > 0 != (mixed && tc.want != "") || upgrades > 0 != mixed {
				t.Errorf("%s, in one cluster with version 1 %v: %d violations, %d restarts with version 2", tc.name, mixed, found, upgrades)
			}
		}
	}
}
