package server

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	simdisk "raftsim/internal/run/disk"
	"raftsim/raft"
	"raftsim/raft/statemachine"
	"raftsim/raft/storage"
	"raftsim/raft/vfs"
	"raftsim/sim"
)

// simulated is a disk of the simulator whose syncs complete when completions is called.
type simulated struct {
	kernel sim.Kernel
	fates  sim.Fates
	disk   *simdisk.Disk
	done   []vfs.Completion
}

func newSimulated(t *testing.T, seed uint64) *simulated {
	t.Helper()
	v, err := sim.NewVocabulary(nil, simdisk.Specs()...)
	if err != nil {
		t.Fatal(err)
	}
	s := &simulated{}
	often := sim.Ratio{Num: 4, Den: 5}
	noise := map[sim.Purpose]sim.Noise{
		simdisk.Torn:   {Chance: often, Draw: simdisk.DrawTorn},
		simdisk.Names:  {Chance: often, Draw: simdisk.DrawNames},
		simdisk.Landed: {Chance: sim.Ratio{Num: 1, Den: 3}, Draw: simdisk.DrawLanded},
	}
	of := func(p sim.Purpose) sim.Noise { return noise[p] }
	if err := s.fates.Reset(sim.FatesConfig{Vocabulary: v, Noisy: true, Seed: seed, CheckOnce: true, Noise: of}); err != nil {
		t.Fatal(err)
	}
	s.kernel.Reset(&s.fates, nil, sim.Bounds{}, nil)
	s.kernel.Host(1, s)
	s.disk = simdisk.New(&s.kernel, 1, simdisk.Options{SyncLatency: 20, SectorSize: 64})
	return s
}

func (s *simulated) Deliver(ev sim.Event) {
	if done, ok := s.disk.Complete(ev.Payload); ok && done.Incarnation == s.disk.Incarnation() {
		s.done = append(s.done, done.Completion)
	}
}

func (s *simulated) Fold(sim.Event, *sim.Digest)             {}
func (s *simulated) Describe(_ sim.Event, dst []byte) []byte { return dst }

func (s *simulated) completions() []vfs.Completion {
	s.done = nil
	for range 10 {
		if err := s.kernel.Run(s.kernel.Now().Add(20)); err != nil {
			return []vfs.Completion{{Err: err}}
		}
	}
	return s.done
}

// The process that recovers dies before each of its changes of the disk, and often the power fails
// too. Afterwards either the new member is complete, or Restart refuses its disk. A second recovery
// to the same disk succeeds, unless the first one was complete. The survivor does not change.
func TestInterruptedRecovery(t *testing.T) {
	for _, snapshots := range []bool{false, true} {
		c := written(t, snapshots)
		want, whole := c.recovered(nil, 1)
		want.stop()
		complete, err := readDisk(want.survivor())
		if err != nil {
			t.Fatal(err)
		}
		before := contents(t, c.rig(1).disk)
		old, finished, points := 0, 0, 0
		for seed := range uint64(10) {
			for n := uint64(1); ; n++ {
				s := newSimulated(t, seed)
				r := Recovery{ID: 4, Survivors: []Survivor{c.rig(1).survivor()}, Disk: s.disk.FS(), Completions: s.completions}
				s.disk.FreezeAfter(n)
				_, err := RecoverUnsafe(r)
				if !s.disk.Frozen() {
					if err != nil {
						t.Fatalf("seed %d, not interrupted: %v", seed, err)
					}
					break
				}
				points++
				if (seed+n)%4 == 0 {
					s.disk.Crash()
				} else {
					s.disk.PowerLoss()
				}
				r.Disk = s.disk.FS()
				server, err := Restart(want.cfg, r.Disk, &host{}, nil, statemachine.NewKV())
				switch {
				case err == nil:
					finished++
					for range 10 { // when it runs, no power loss can undo the recovery
						for _, done := range s.completions() {
							server.HandleSync(0, done.Ticket, done.Err)
						}
					}
					if !server.Running() {
						t.Fatalf("seed %d, interrupted before change %d: the new member does not run", seed, n)
					}
					server.Close()
				case errors.Is(err, ErrUnfinished) || errors.Is(err, storage.ErrEmpty):
					old++
					if _, err := Inspect(Survivor{4, r.Disk}); !errors.Is(err, ErrUnfinished) && !errors.Is(err, storage.ErrEmpty) {
						t.Fatalf("seed %d, interrupted before change %d: Inspect says %v", seed, n, err)
					}
					done, err := RecoverUnsafe(r)
					if diff := cmp.Diff(whole, done); err != nil || diff != "" {
						t.Fatalf("seed %d, interrupted before change %d: the second recovery: %v\n%s", seed, n, err, diff)
					}
				default:
					t.Fatalf("seed %d, interrupted before change %d: %v", seed, n, err)
				}
				s.disk.PowerLoss()
				got, err := readDisk(Survivor{4, s.disk.FS()})
				if err != nil {
					t.Fatalf("seed %d, interrupted before change %d: %v", seed, n, err)
				}
				if diff := cmp.Diff(complete.Remembered, got.Remembered); diff != "" || !slices.EqualFunc(complete.state.Entries, got.state.Entries, sameEntry) {
					t.Fatalf("seed %d, interrupted before change %d: the new member has another log\n%s", seed, n, diff)
				}
			}
		}
		if diff := cmp.Diff(before, contents(t, c.rig(1).disk)); diff != "" {
			t.Errorf("the survivor has changed:\n%s", diff)
		}
		t.Logf("snapshots %v: interrupted %d times: %d times nothing started, %d times the new member was complete", snapshots, points, old, finished)
		if old == 0 || finished == 0 {
			t.Error("one of the outcomes was never seen")
		}
	}
}

func sameEntry(a, b raft.Entry) bool {
	return a.Index == b.Index && a.Term == b.Term && a.Type == b.Type && bytes.Equal(a.Data, b.Data)
}

// contents returns the bytes of all files.
func contents(t *testing.T, d *disk) map[string]string {
	t.Helper()
	all := make(map[string]string)
	for name, n := range d.names {
		all[name] = string(n.view)
	}
	return all
}
