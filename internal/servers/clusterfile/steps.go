package clusterfile

import (
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/internal/servers/native"
	"raftsim/internal/servers/requests"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// StepMachine is the process that runs the steps. Its id is above those of the clients, so it stays if a case loses some.
const StepMachine = stage.ClientBase + maxClients

// When says when a step runs. It is the value of the key when.
type When string

// These are its values. A first start is that on a disk, so a server that is replaced has another one.
const (
	BeforeFirstStart When = "before-first-start"
	Once             When = "once"
	AfterFirstStart  When = "after-first-start"
	AfterStart       When = "after-start"
)

// Step is a table [[step]]: a request or a command.
type Step struct {
	Line       int
	When       When
	on, except []string // names of servers and of their kinds
	Timeout    time.Duration
	Capture    []Pair // a name, and a field of the answer or the output

	Client  *RequestClient // nil for a command
	Request requests.Request
	To      sim.ProcID // 0 for the server of the step

	Package string // "" for the program of the server
	Args    []string
	Env     []Pair
	OK      []string // parts of an output that means success, whatever the exit code is
}

// Accepts reports whether a command has succeeded.
func (s *Step) Accepts(exit native.Exit, output string) bool {
	return exit == native.Exit{} || slices.ContainsFunc(s.OK, func(part string) bool { return strings.Contains(output, part) })
}

// RunsFor reports whether a step is for a server. One that runs once is only for the first such server.
func (s *Step) RunsFor(server sim.ProcID, kind *Role) bool {
	names := func(name string) bool { return name == stage.NameOf(server) || strings.EqualFold(name, kind.Name) }
	return (s.on == nil || slices.ContainsFunc(s.on, names)) && !slices.ContainsFunc(s.except, names)
}

func (f *File) readSteps(file table) {
	tables := file.tables("step")
	if len(tables) > 0 && len(f.Clients) == maxClients {
		file.fail("step", "steps need a machine of their own: have at most %d clients", maxClients-1)
	}
	if file.err != nil {
		return
	}
	for i, t := range tables {
		f.noteCaptures(tables[:i])
		s := f.readStep(t)
		if s.When == BeforeFirstStart && i > 0 && f.Steps[i-1].When != BeforeFirstStart {
			t.fail("when", "steps run in the order of the file: move this one above those that need a running server")
		}
		f.checkKindsIn(file, s.Line, 1, s.Texts())
		f.Steps = append(f.Steps, s)
	}
	f.noteCaptures(tables)
	f.checkCaptures(file)
}

func (f *File) readStep(t table) *Step {
	const usualTimeouts = 10
	keys := []string{"when", "on", "except", "timeout", "capture"}
	if !t.has("when") {
		t.fail("when", `must say when the step runs: "%s", "%s", "%s" or "%s"`, BeforeFirstStart, Once, AfterFirstStart, AfterStart)
	}
	s := &Step{
		Line: t.line, When: When(t.word("when", string(BeforeFirstStart), string(Once), string(AfterFirstStart), string(AfterStart))),
		on: f.readServers(t, "on"), except: f.readServers(t, "except"), Timeout: t.duration("timeout", usualTimeouts*f.Timeout, time.Millisecond, time.Hour),
	}
	switch {
	case t.has("request") && s.When == BeforeFirstStart:
		t.fail("request", "no server runs before its first start: give a command with args, or choose another value for when")
	case t.has("request"):
		client, own := f.protocolFor(t, "request")
		hasNoUse := func(key string) bool { return key == string(requests.Missing) }
		t.allow(slices.Concat(keys, own, slices.DeleteFunc(requestKeys(), hasNoUse), []string{"to"})...)
		common := table{document: t.document, path: t.path, line: t.line, values: map[string]any{"request": t.value("request")}}
		s.Client, s.Request, s.To = client, client.requestIn(t, common, "request", requests.Nothing), f.readTo(t)
	case t.has("package"), len(t.list("args")) > 0:
		t.allow(append(keys, "package", "args", "env", "ok")...)
		s.OK = t.texts("ok")
		if slices.ContainsFunc(s.OK, func(part string) bool { return strings.Trim(part, " 0123456789") == "" }) {
			t.fail("ok", `must list parts of what the command prints, like ["already a member"]`)
		}
		s.Package, s.Args, s.Env = strings.TrimSpace(t.text("package", "")), t.list("args"), f.readEnv(t)
		f.checkTexts(t, "args", s.Args...)
		if strings.HasPrefix(s.Package, "-") || strings.Contains(s.Package, "@") {
			t.fail("package", "must be a folder or an import path in the module of the server")
		}
	default:
		t.failAt(t.line, `a step needs a request, like request = "POST /init", or the arguments for the program of the server, like args = ["init"]`)
	}
	capture := t.table("capture")
	for _, name := range slices.Sorted(maps.Keys(capture.values)) {
		field := strings.TrimSpace(capture.text(name, ""))
		if !settingName.MatchString(strings.ToLower(name)) || field == "" {
			capture.fail(name, `must be a name of letters, digits, _ and -, with a field of the answer, like token = "auth.token"`)
		} else if slices.ContainsFunc(s.Capture, func(c Pair) bool { return strings.EqualFold(c.Key, name) }) {
			capture.fail(name, "appears twice, in two spellings: delete one")
		} else if s.Client != nil && s.Client.GRPC {
			s.Client.Types.usePath(field)
		}
		s.Capture = append(s.Capture, Pair{Key: strings.ToLower(name), Value: field})
	}
	if f.FirstFor(s, slices.Max(f.ServerCounts())) == 0 {
		t.failAt(t.line, "the keys on and except leave no server for this step")
	}
	return s
}

// FirstFor returns the first server of a step in a run with so many servers, or 0.
func (f *File) FirstFor(s *Step, servers int) sim.ProcID {
	for at, kind := range f.Lineup(servers) {
		if s.RunsFor(sim.ProcID(at+1), kind) {
			return sim.ProcID(at + 1)
		}
	}
	return 0
}

// readServers reads names of servers or of their kinds.
func (f *File) readServers(t table, key string) []string {
	names := t.texts(key)
	if key == "on" && t.has(key) && len(names) == 0 {
		t.fail(key, `must list servers, like ["n1"]`)
	}
	for _, name := range names {
		if f.numberOf(name, slices.Max(f.ServerCounts())) == 0 && !slices.Contains(f.Servers, f.role(name)) {
			t.fail(key, "%q: must be a server like n1, or the name of a table of servers: %s", name, f.kindNames())
		}
	}
	return names
}

func (f *File) readTo(t table) sim.ProcID {
	to := f.numberOf(t.text("to", ""), f.ServerCounts()[0])
	if t.has("to") && to == 0 {
		t.fail("to", `must be a server that each run has, like "n1"`)
	}
	return to
}

// numberOf returns the server with a name among so many, or 0.
func (f *File) numberOf(name string, servers int) sim.ProcID {
	for id := sim.ProcID(1); int(id) <= servers; id++ {
		if name == stage.NameOf(id) {
			return id
		}
	}
	return 0
}
