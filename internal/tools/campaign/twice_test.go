package campaign

import (
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// moody is a state machine that keeps how many commands it has applied. Each flag adds something
// that differs from run to run.
type moody struct {
	count  uint64
	extra  uint64
	chance func() uint64
	part   string
}

// differs returns another number at each call if part is the part that is to be bad.
func (m *moody) differs(part string) uint64 {
	if m.part == part {
		return m.chance()
	}
	return 0
}

func (m *moody) Apply(_ uint64, _, dst []byte) []byte {
	m.count++
	m.extra += m.differs("state")
	return binary.LittleEndian.AppendUint64(append(dst, 'k'), m.differs("answer"))
}

func (m *moody) Query(_, dst []byte) []byte {
	return binary.LittleEndian.AppendUint64(append(dst, 'k'), m.differs("query"))
}

func (m *moody) Hash() uint64 { return m.count ^ m.extra<<32 }

func (m *moody) AppendSnapshot(dst []byte) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(dst, m.count), m.differs("snapshot"))
}

func (m *moody) Restore(b []byte) error {
	if len(b) != 16 {
		return errors.New("want 16 bytes")
	}
	m.count, m.extra = binary.LittleEndian.Uint64(b), m.differs("restore")
	return nil
}

// moodyScenario depends in one part on a global counter, as if on the time, the order of a map, or
// a random number.
func moodyScenario(part string) scenarios.Scenario {
	global, begun := uint64(0), make(map[uint64]int)
	chance := func() uint64 { global++; return global }
	output := func(b []byte) (any, error) { return string(b[:1]), nil }
	return scenarios.Scenario{Name: "moody", Doc: "not the same twice", Make: scenarios.MakeMixed, Application: &workload.Custom{
		AppName: "moody",
		Machine: func() statemachine.StateMachine { return &moody{chance: chance, part: part} },
		Choices: []workload.Choice{
			{Text: "touch", Weight: 1, Write: true, Output: output, Command: func(dst []byte, client, seq uint64) ([]byte, any) {
				begun[client<<32|seq]++ // once per run
				if part == "command" {
					return binary.LittleEndian.AppendUint64(dst, chance()), "t"
				}
				return append(dst, 't'), "t"
			}},
			{Text: "look", Weight: 1, Read: true, Output: output, Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, 'l'), "l" }},
		},
		Model: checker.PorcupineModel("moody", porcupine.Model{
			Init: func() any { return 0 },
			Step: func(state, _, output any) (bool, any) {
				again := false
				for _, times := range begun {
					again = again || times > 1
				}
				return output == nil || output == "k" && !(part == "model" && again), state
			},
		}),
	}}
}

// The report names the difference between two runs, and the code that is the likely cause.
func TestDivergedNamesTheCause(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	for _, tc := range []struct {
		part  string
		seed  uint64
		by    sim.Change
		cause string
	}{
		{"state", 4, sim.ByEntry, "the state machine's state after entry "},
		{"answer", 4, sim.ByEntry, "the state machine's answers to the commands of entry "},
		{"query", 4, 0, "the Query of the state machine depends on"},
		{"command", 4, 0, "the Command of a choice, depends on"},
		{"snapshot", 4, sim.AtEnd, "AppendSnapshot of the state machine depends on"},
		{"restore", 1, sim.BySnapshot, "the state that the state machine restored from the snapshot of entry "},
		{"model", 4, 0, "the model of the application depends on"},
	} {
		t.Run(tc.part, func(t *testing.T) {
			cat := catalogue(t, moodyScenario(tc.part))
			c, err := Case(cat, "moody", tc.seed, []string{"run.window=3s", "cluster.snapshot_entries=20"})
			if err != nil {
				t.Fatal(err)
			}
			_, err = Twice(cat, c, time.Minute)
			var d *DivergedError
			if !errors.As(err, &d) {
				t.Fatalf("two runs agree: %v", err)
			}
			if d.Where.States[0].By != tc.by || !strings.Contains(d.Cause, tc.cause) {
				t.Errorf("want %q", tc.cause)
			}
			t.Log(err)
		})
	}
}

// A client that hears another answer to the same question is not to blame: the answer is that of
// the state machine.
func TestCauseOfAnotherReply(t *testing.T) {
	const asked = "313.3ms c5 reply from n1 #3.3 ok leader n1: c5#3 all [leader] -> "
	for _, tc := range []struct{ a, b, want string }{
		{asked + "ann=1 bob=2", asked + "bob=2 ann=1", "n1 gives another answer after the same commands: the Query of the state machine depends on"},
		{"313.3ms c5 reply from n1 #3.3 redirect", asked + "ann=1 bob=2", "server n1 did something else after the same input: its core depends on"},
		{"313.3ms c5 timer", "314ms c5 timer", "client c5 did something else after the same input: the application's choice"},
	} {
		if got := causeOfStep(&sim.Difference{A: tc.a, B: tc.b}); !strings.HasPrefix(got, tc.want) {
			t.Errorf("%s\n%s:\ngot  %s\nwant %s", tc.a, tc.b, got, tc.want)
		}
	}
}

// A run whose servers disagree is a finding, and the error about the second run repeats it.
func TestConfirmKeepsTheFinding(t *testing.T) {
	cat := catalogue(t, moodyScenario("state"))
	c, err := Case(cat, "moody", 1, short)
	if err != nil {
		t.Fatal(err)
	}
	first, err := Guarded(cat, c, scenarios.RunOptions{}, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	found, diverged, err := Confirm(cat, c, first, time.Minute)
	if err != nil || diverged == nil || found == nil || found.Signature != "SMS/state-differs" || found.Digest != first.Digest || len(found.Recorded) == 0 {
		t.Fatalf("%+v, %v, %v", found, diverged, err)
	}
	for _, part := range []string{"moody, seed 1: not deterministic", "the first run broke: state machine safety (SMS/state-differs)",
		"first difference at step ", ", after entry ", "likely cause: "} {
		if !strings.Contains(diverged.Error(), part) {
			t.Errorf("the error lacks %q:\n%v", part, diverged)
		}
	}

	calm := builtin(t)
	if c, err = Case(calm, "calm", 1, short); err != nil {
		t.Fatal(err)
	}
	if first, err = Guarded(calm, c, scenarios.RunOptions{}, time.Minute); err != nil {
		t.Fatal(err)
	}
	if _, diverged, err = Confirm(calm, c, first, time.Minute); diverged != nil || err != nil {
		t.Errorf("a run that is the same twice: %v, %v", diverged, err)
	}
}
