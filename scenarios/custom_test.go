package scenarios_test

import (
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// counter is a user-defined state machine: "+" adds one, "?" reads, and both return the value. It
// is a statemachine.Reader, so reads need no entry in the log. With forgetful it loses every
// fiftieth addition on all replicas.
type counter struct {
	value, additions uint64
	forgetful        bool
}

func (c *counter) Apply(_ uint64, command, dst []byte) []byte {
	if string(command) == "+" {
		if c.additions++; !c.forgetful || c.additions%50 != 0 {
			c.value++
		}
	}
	return binary.BigEndian.AppendUint64(dst, c.value)
}

func (c *counter) Query(_, dst []byte) []byte { return binary.BigEndian.AppendUint64(dst, c.value) }

func (c *counter) Hash() uint64 { return c.value<<32 ^ c.additions }

// counterModel has the correct answers: an addition returns one more than before, and a read the
// current value.
func counterModel() checker.Model {
	return checker.PorcupineModel("counter", porcupine.Model{
		Init: func() any { return uint64(0) },
		Step: func(state, input, output any) (bool, any) {
			value := state.(uint64)
			if input == "+" {
				value++
			}
			return output == nil || output == value, value
		},
	})
}

func counterScenario(forgetful bool) scenarios.Scenario {
	answer := func(result []byte) (any, error) {
		if len(result) != 8 {
			return nil, errors.New("want 8 bytes")
		}
		return binary.BigEndian.Uint64(result), nil
	}
	command := func(text string) func([]byte, uint64, uint64) ([]byte, any) {
		return func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, text...), text }
	}
	return scenarios.Scenario{
		Name: "counter", Doc: "a counter instead of the map, under the faults of mixed",
		Application: &workload.Custom{
			AppName: "counter",
			Machine: func() statemachine.StateMachine { return &counter{forgetful: forgetful} },
			Choices: []workload.Choice{
				{Text: "add", Weight: 1, Write: true, Command: command("+"), Output: answer},
				{Text: "read", Weight: 1, Read: true, Command: command("?"), Output: answer},
			},
			Model: counterModel(),
		},
		Make: scenarios.MakeMixed,
	}
}

// A state machine and a checker model of a user's own take the place of the map's in any scenario.
func TestOwnApplication(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	seeds := testlevel.Size(4, 15)
	for _, forgetful := range []bool{false, true} {
		cat, err := scenarios.NewCatalogue(counterScenario(forgetful))
		if err != nil {
			t.Fatal(err)
		}
		runner := scenarios.NewRunner(cat)
		caught, decided := 0, 0
		for seed := uint64(1); seed <= uint64(seeds); seed++ {
			c, err := cat.Case("counter", seed)
			if err != nil {
				t.Fatal(err)
			}
			r, err := runner.Run(c, scenarios.RunOptions{Record: true})
			if err != nil {
				t.Fatal(err)
			}
			if r.Verdict != scenarios.Inconclusive {
				decided++
			}
			if r.Signature == "LIN/not-linearizable" {
				caught++
				if !strings.Contains(r.Violations[0].Detail, "first wrong answer in the order of the log: c") {
					t.Errorf("seed %d: %v", seed, r.Violations[0])
				}
			} else if r.Verdict == scenarios.Violation {
				t.Errorf("forgetful %v, seed %d: %v", forgetful, seed, r.Violations[0])
			}
			again, err := runner.Run(c.Explicit(r.Recorded), scenarios.RunOptions{})
			if err != nil || again.Digest != r.Digest {
				t.Errorf("seed %d: the record of the run is another run: %v", seed, err)
			}
		}
		// The committed order explains every run of the right machine. Of the wrong one it shows
		// the first answer that is not the model's, in every run of more than fifty additions,
		// whether or not the search runs out of steps.
		if forgetful && caught < (seeds+1)/2 || !forgetful && caught > 0 || decided < seeds {
			t.Errorf("forgetful %v: %d of %d runs caught, %d decided", forgetful, caught, seeds, decided)
		}
	}
}

type lines []string

func (l *lines) Tell(line []byte) { *l = append(*l, string(line)) }

// A story shows the answer of a user-defined state machine with the choice's Output.
func TestOwnApplicationIsTold(t *testing.T) {
	cat, err := scenarios.NewCatalogue(counterScenario(false))
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("counter", 1)
	if err != nil {
		t.Fatal(err)
	}
	var told lines
	if _, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{Narrator: &told}); err != nil {
		t.Fatal(err)
	}
	if text := strings.Join(told, "\n"); !strings.Contains(text, " add -> 1") || strings.Contains(text, "-> done") {
		t.Errorf("the first addition is not told to answer 1:\n%.3000s", text)
	}
}

// The scenarios of the house take a user's application, too: those that replicate the map.
func TestOwnApplicationInBuiltin(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	var own []scenarios.Scenario
	for _, s := range scenarios.Builtin() {
		if s.Application == nil && s.Protocol == nil && !s.Story && !s.Unsafe {
			s.Name, s.Application = "counter-"+s.Name, counterScenario(false).Application
			own = append(own, s)
		}
	}
	cat, err := scenarios.NewCatalogue(own...)
	if err != nil || len(own) < 8 {
		t.Fatalf("%d scenarios: %v", len(own), err)
	}
	runner := scenarios.NewRunner(cat)
	for _, s := range own {
		c, err := cat.Case(s.Name, 1)
		if err != nil {
			t.Fatal(err)
		}
		if r, err := runner.Run(c, scenarios.RunOptions{}); err != nil || r.Verdict != scenarios.Pass || r.Counts.Executed == 0 {
			t.Errorf("%s: %v, %+v", s.Name, err, r)
		}
	}
}

// The scenario limits makes servers refuse commands of more than a few bytes. These limits are for
// the built-in map: the commands of a user's application may all be larger.
func TestOwnCommandsFitTheLimits(t *testing.T) {
	var limits []scenarios.Scenario
	for _, s := range scenarios.Builtin() {
		if s.Name == "limits" {
			own := s
			own.Name, own.Application = "own", counterScenario(false).Application
			limits = append(limits, s, own)
		}
	}
	cat, err := scenarios.NewCatalogue(limits...)
	if err != nil {
		t.Fatal(err)
	}
	lowered := map[string]int{}
	for _, s := range limits {
		for seed := range uint64(64) {
			c, err := cat.Case(s.Name, seed)
			if err != nil {
				t.Fatal(err)
			}
			if c.Options.Cluster.MaxCommand < scenarios.Defaults().Cluster.MaxCommand {
				lowered[s.Name]++
			}
		}
	}
	if lowered["limits"] == 0 || lowered["own"] > 0 {
		t.Errorf("cases with a lower cluster.max_command: %v, want some of limits and none of own", lowered)
	}
}

// The simulator also sends the reads of a user-defined state machine in all ways that bypass the
// log. It checks each answer against the guarantee of its kind. So the user's model also detects a
// core that confirms reads with its own commit index.
func TestOwnReads(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	t.Parallel()
	for _, hasty := range []bool{false, true} {
		s := counterScenario(false)
		if hasty {
			s.NewCore = newHasty
		}
		cat, err := scenarios.NewCatalogue(s)
		if err != nil {
			t.Fatal(err)
		}
		runner := scenarios.NewRunner(cat)
		answered := map[client.ReadKind]uint64{}
		refused := 0
		for seed := uint64(1); seed <= 12; seed++ {
			c, err := cat.Case("counter", seed)
			if err != nil {
				t.Fatal(err)
			}
			c.Options.Workload.ReadFollower = 3
			r, err := runner.Run(c, scenarios.RunOptions{})
			if err != nil {
				t.Fatal(err)
			}
			for read, n := range r.Counts.ReadsBy {
				answered[client.ReadKind(read)] += n
			}
			if !hasty && r.Verdict != scenarios.Pass {
				t.Errorf("seed %d: %v %v", seed, r.Verdict, r.Violations)
			}
			for _, v := range r.Violations {
				// It names a read outside the log.
				if v.Signature() == "LIN/not-linearizable" && strings.Contains(v.Detail, "] (index ") {
					refused++
					break
				}
			}
		}
		for read := client.ReadLog; read <= client.ReadSequential; read++ {
			if answered[read] == 0 {
				t.Errorf("no operation was answered by way of %v", read)
			}
		}
		if hasty && refused < 3 {
			t.Errorf("the model refuses a stale answer in %d of 12 runs", refused)
		}
	}
}

// hasty is a Raft that answers reads at its own commit index, even if it does not lead, and asks no
// other server.
type hasty struct {
	*raft.Raft
	reads []raft.ReadState
}

func newHasty(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	r, err := raft.New(cfg, now, initial)
	return &hasty{Raft: r}, err
}

func (h *hasty) ReadIndex(_ int64, context uint64, _ bool) error {
	h.reads = append(h.reads, raft.ReadState{Context: context, Index: h.Status().Commit})
	return nil
}

func (h *hasty) HasReady() bool { return len(h.reads) > 0 || h.Raft.HasReady() }

func (h *hasty) Ready() *raft.Ready {
	rd := h.Raft.Ready()
	rd.Reads, h.reads = append(rd.Reads, h.reads...), nil
	return rd
}

// An error in the user's own code ends the run with a sentence that says so. It is neither a
// finding nor an internal error.
func TestOwnCodeThatFails(t *testing.T) {
	for _, tc := range []struct {
		what   string
		change func(*workload.Custom)
		want   string
	}{
		{"a command no server takes", func(a *workload.Custom) {
			a.Choices[1].Command = func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, make([]byte, 2<<20)...), "?" }
		}, "application counter: c1#"},
		{"a machine that is nil", func(a *workload.Custom) {
			a.Machine = func() statemachine.StateMachine { return nil }
		}, "application counter: it made a state machine that is nil"},
		{"no machine at all", func(a *workload.Custom) {
			a.Machine = func() statemachine.StateMachine { panic("out of machines") }
		}, "application counter: making a state machine panicked: out of machines"},
		{"a command that panics", func(a *workload.Custom) {
			a.Choices[1].Command = func([]byte, uint64, uint64) ([]byte, any) { panic("no word") }
		}, `application counter: Command of choice "read" panicked: no word`},
		{"an answer that cannot be read", func(a *workload.Custom) {
			a.Choices[1].Output = func([]byte) (any, error) { panic("what?") }
		}, `application counter: Output of choice "read" panicked: what?`},
		{"a model that panics", func(a *workload.Custom) {
			a.Model = checker.PorcupineModel("lost", porcupine.Model{
				Init: func() any { return 0 }, Step: func(_, _, _ any) (bool, any) { panic("where?") },
			})
		}, "application counter: its model lost failed: checker: the model panicked: where?"},
	} {
		s := counterScenario(false)
		good := s.Application.(*workload.Custom)
		own := *good
		own.Choices = append([]workload.Choice(nil), good.Choices...)
		s.Application = &own
		cat, err := scenarios.NewCatalogue(s)
		if err != nil {
			t.Fatal(err)
		}
		c, err := cat.Case("counter", 3)
		if err != nil {
			t.Fatal(err)
		}
		c.Options.Run.Window = time.Second
		tc.change(&own) // once the catalogue has found it good
		res, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{})
		var failed *workload.ApplicationError
		if res != nil || !errors.As(err, &failed) || !strings.HasPrefix(err.Error(), tc.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %v, want %s", tc.what, err, tc.want)
		}
		if tc.what == "a command no server takes" && (err == nil || !strings.HasSuffix(err.Error(), ": a command of 2097152 bytes is more than servers take: cluster.max_command must be larger")) {
			t.Errorf("%s: %v", tc.what, err)
		}
	}
}
