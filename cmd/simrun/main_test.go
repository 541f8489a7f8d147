package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/testscript"

	"raftsim/checker"
	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/contract"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"simrun": main, "simrun-broken": broken, "simrun-twice": twice, "simrun-stored": stored})
}

// TestScripts runs testdata/script. $CI is the folder docs/ci. The conditions [full] and [long] are the
// levels of package testlevel. Besides the commands of testscript there are
//
//	exits CODE COMMAND...    run a command that must end with this exit code
//	lines FILE N             stdout, stderr or a file has so many lines
//	narrow FILE              no line of stdout, stderr or a file has more than 80 columns,
//	                         unless it is a single word
//	killed TEXT COMMAND...   run a command, and kill it once it has printed a line with this
//	                         text; the output is in killed.txt
//	json PATH TEXT           the JSON document on stdout has this text at PATH
//	                         ("campaign.runs"); TEXT may end in '*', which stands for one
//	                         character or more
func TestScripts(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(env *testscript.Env) error {
			files, err := filepath.Abs("../../docs/ci")
			env.Setenv("CI", files)
			return err
		},
		Condition: func(name string) (bool, error) {
			holds, known := map[string]bool{"full": testlevel.Full(t), "long": testlevel.Night()}[name]
			if !known {
				return false, fmt.Errorf("unknown condition %q", name)
			}
			return holds, nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": cmdExits, "lines": cmdLines, "json": cmdJSON, "killed": cmdKilled, "narrow": cmdNarrow,
		},
	})
}

func cmdExits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	if err := ts.Exec(args[1], args[2:]...); err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			ts.Fatalf("%v", err)
		}
		got = exit.ExitCode()
	}
	if got != want {
		ts.Fatalf("%s: exit code %d, want %d\nstdout:\n%s\nstderr:\n%s", strings.Join(args[1:], " "), got, want,
			ts.ReadFile("stdout"), ts.ReadFile("stderr"))
	}
}

func cmdLines(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: lines FILE N")
	}
	text := ts.ReadFile(args[0])
	if got := strconv.Itoa(strings.Count(text, "\n")); got != args[1] {
		ts.Fatalf("%s has %s lines, want %s:\n%s", args[0], got, args[1], text)
	}
}

func cmdNarrow(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: narrow FILE")
	}
	for line := range strings.Lines(ts.ReadFile(args[0])) {
		if strings.HasPrefix(line, "found in ") { // a log has one line for each finding
			continue
		}
		if words := strings.Fields(strings.TrimSuffix(line, "\\\n")); len(words) > 1 && utf8.RuneCountInString(line)-1 > 80 {
			ts.Fatalf("%d columns: %s", utf8.RuneCountInString(line)-1, line)
		}
	}
}

func cmdKilled(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: killed TEXT COMMAND...")
	}
	path, err := exec.LookPath(args[1])
	ts.Check(err)
	cmd := exec.Command(path, args[2:]...)
	cmd.Dir, cmd.Env = ts.Getenv("WORK"), append(os.Environ(), "PATH="+ts.Getenv("PATH"))
	out, err := cmd.StdoutPipe()
	ts.Check(err)
	ts.Check(cmd.Start())
	var text strings.Builder
	for lines := bufio.NewScanner(out); lines.Scan(); {
		fmt.Fprintln(&text, lines.Text())
		if strings.Contains(lines.Text(), args[0]) {
			ts.Check(cmd.Process.Kill())
			break
		}
	}
	if err := cmd.Wait(); err == nil {
		ts.Fatalf("%s ended before it printed %q:\n%s", args[1], args[0], text.String())
	}
	ts.Check(os.WriteFile(ts.MkAbs("killed.txt"), []byte(text.String()), 0o644))
}

func cmdJSON(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: json PATH TEXT")
	}
	var v any
	if err := json.Unmarshal([]byte(ts.ReadFile("stdout")), &v); err != nil {
		ts.Fatalf("stdout is not one JSON document: %v", err)
	}
	for _, part := range strings.Split(args[0], ".") {
		switch at := v.(type) {
		case map[string]any:
			field, ok := at[part]
			if !ok {
				ts.Fatalf("no field %q of %s", part, args[0])
			}
			v = field
		case []any:
			i, err := strconv.Atoi(part)
			if err != nil || i >= len(at) {
				ts.Fatalf("no element %q of %s", part, args[0])
			}
			v = at[i]
		default:
			ts.Fatalf("nothing below %q in %s", part, args[0])
		}
	}
	got := fmt.Sprint(v)
	if prefix, more := strings.CutSuffix(args[1], "*"); more && len(got) > len(prefix) && strings.HasPrefix(got, prefix) || got == args[1] {
		return
	}
	ts.Fatalf("%s is %q, want %q", args[0], got, args[1])
}

// broken is simrun over scenarios that do what no scenario may.
func broken() {
	base := scenarios.Builtin()[0]
	calm := func(seed uint64) *scenarios.Case { return base.Make(seed) }
	var cores atomic.Int64
	cat, err := scenarios.NewCatalogue(
		scenarios.Scenario{Name: "drifts", Doc: "no two runs are the same", Make: calm,
			NewCore: func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
				n := cores.Add(1)
				cfg.Jitter = func(uint64) time.Duration { return time.Duration(n) * time.Millisecond }
				return raft.New(cfg, now, initial)
			}},
		scenarios.Scenario{Name: "hangs", Doc: "never ends", Make: calm,
			NewCore: func(raft.Config, int64, raft.InitialState) (server.Core, error) { select {} }},
		scenarios.Scenario{Name: "stalls", Doc: "a server gets lost at its first commitment", Make: calm,
			NewCore: func(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
				core, err := raft.New(cfg, now, initial)
				return stalls{core}, err
			}},
		scenarios.Scenario{Name: "panics", Doc: "making the case of seed 20 panics", Make: func(seed uint64) *scenarios.Case {
			if seed == 20 {
				panic("twenty")
			}
			return calm(seed)
		}},
		scenarios.Scenario{Name: "caseless", Doc: "there is no case", Make: func(uint64) *scenarios.Case { return nil }},
		scenarios.Scenario{Name: "loses", Doc: "the canary under another name", Unsafe: true, Make: builtin("canary").Make},
		scenarios.Scenario{Name: "breaks", Doc: "the harness panics at seed 20", Protocol: breaks{builtin("register").Protocol}, Make: builtin("register").Make},
		scenarios.Scenario{Name: "misjudges", Doc: "the application's judge panics at seed 20", Application: undecided{panics: true}, Make: func(seed uint64) *scenarios.Case {
			c := calm(seed)
			c.Options.Workload.Clients = 3
			if seed == 20 {
				c.Options.Workload.Clients = 4
			}
			return c
		}},
		scenarios.Scenario{Name: "falls", Doc: "servers panic with a long message", Make: calm,
			NewCore: func(raft.Config, int64, raft.InitialState) (server.Core, error) {
				panic("runtime error: invalid memory address or nil pointer dereference")
			}},
		scenarios.Scenario{Name: "interrupts", Doc: "presses Ctrl-C at seed 20", Make: func(seed uint64) *scenarios.Case {
			if self, err := os.FindProcess(os.Getpid()); seed == 20 && err == nil {
				err = self.Signal(os.Interrupt)
				if err != nil {
					panic(err)
				}
			}
			return calm(seed)
		}},
		scenarios.Scenario{Name: "dead", Doc: "no server stands for election", ByName: true, Make: calm, NewCore: newAsleep},
		scenarios.Scenario{Name: "undecided", Doc: "every third seed is inconclusive", Application: undecided{}, Make: func(seed uint64) *scenarios.Case {
			c := calm(seed)
			c.Options.Workload.Clients = 3
			if seed%3 == 0 {
				c.Options.Workload.Clients = 4
			}
			return c
		}},
	)
	if err != nil {
		panic(err)
	}
	os.Exit(cli.Main(cat, os.Args[1:], os.Stdout, os.Stderr))
}

// twice is simrun with two scenarios of the same name.
func twice() { cli.Run(scenarios.Builtin()[0], scenarios.Builtin()[0]) }

// stalls is a core that never returns once something is committed.
type stalls struct{ *raft.Raft }

func (c stalls) Step(now int64, m *raft.Message) error {
	if c.Raft.Status().Commit > 1 {
		select {}
	}
	return c.Raft.Step(now, m)
}

// builtin returns a scenario of the house.
func builtin(name string) scenarios.Scenario {
	for _, s := range scenarios.Builtin() {
		if s.Name == name {
			return s
		}
	}
	panic("no scenario " + name)
}

// breaks is a protocol whose world, the harness of its runs, panics at seed 20.
type breaks struct{ scenarios.Protocol }

func (b breaks) NewWorld() scenarios.World { return breaksWorld{b.Protocol.NewWorld()} }

type breaksWorld struct{ scenarios.World }

func (w breaksWorld) Run(v *sim.Vocabulary, c scenarios.Task) (*contract.Outcome, error) {
	if c.Seed == 20 {
		panic("four")
	}
	return w.World.Run(v, c)
}

// undecided is the KV map with a judge that cannot decide about four clients.
type undecided struct {
	workload.KV
	panics bool // instead
}

func (u undecided) NewSession() workload.Session {
	return &undecidedSession{Session: workload.KV{}.NewSession(), panics: u.panics}
}

type undecidedSession struct {
	workload.Session
	clients int
	panics  bool
}

func (s *undecidedSession) Reset(p workload.Plan) error {
	s.clients = p.Clients
	return s.Session.Reset(p)
}

func (s *undecidedSession) Judge(order []checker.Execution, budget uint64) workload.Judgement {
	j := s.Session.Judge(order, budget)
	if s.clients == 4 && s.panics {
		panic("four")
	} else if s.clients == 4 {
		j.Inconclusive++
	}
	return j
}

// asleep is a Raft that never stands for election.
type asleep struct{ *raft.Raft }

func (asleep) Deadline() int64 { return raft.NoDeadline }
func (asleep) Campaign(int64)  {}

func newAsleep(cfg raft.Config, now int64, initial raft.InitialState) (server.Core, error) {
	r, err := raft.New(cfg, now, initial)
	return asleep{r}, err
}
