package cli

import (
	"bytes"
	"log"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// talkative is the map, and logs one of its commands.
type talkative struct {
	statemachine.KV
	spoke bool
}

func (m *talkative) Apply(index uint64, command, dst []byte) []byte {
	if index >= 5 && !m.spoke {
		m.spoke = true
		log.Printf("applies %d", index)
		slog.Info("said twice", "index", index)
	}
	return m.KV.Apply(index, command, dst)
}

type talkativeMap struct{ workload.KV }

func (a talkativeMap) NewMachine() statemachine.StateMachine {
	return &talkative{KV: *a.KV.NewMachine().(*statemachine.KV)}
}

// Lines that a user's code logs are in the trace, with virtual time and server, and nowhere else.
func TestLogIsInTheTrace(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "talkative", Make: scenarios.Builtin()[0].Make, Application: talkativeMap{}})
	if err != nil {
		t.Fatal(err)
	}
	var elsewhere bytes.Buffer
	output := log.Writer()
	log.SetOutput(&elsewhere)
	defer log.SetOutput(output)
	var out, errs bytes.Buffer
	if code := Main(cat, []string{"run", "talkative", "--seed", "1", "--trace"}, &out, &errs); code != ExitPass {
		t.Fatalf("exit code %d: %s", code, errs.String())
	}
	for _, want := range []string{`(?m)^> \S+ n[1-5] applies [0-9]+$`, `(?m)^> \S+ n[1-5] .*said twice index=[0-9]+$`} {
		if n := len(regexp.MustCompile(want).FindAllString(out.String(), -1)); n < 3 {
			t.Errorf("%s is in the trace %d times", want, n)
		}
	}
	if elsewhere.Len() > 0 {
		t.Errorf("also logged: %s", elsewhere.String())
	}
	log.Print("later")
	if !strings.Contains(elsewhere.String(), "later") {
		t.Error("the log was not given back")
	}
}

// A replay waits for a debugger before the step of the violation.
func TestStopAt(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "a.seed")
	var out, errs bytes.Buffer
	run := func(args ...string) int {
		out.Reset()
		errs.Reset()
		return Main(cat, args, &out, &errs)
	}
	if code := run("run", "canary", "--seed", "1", "--save", file); code != ExitViolation {
		t.Fatal(code, errs.String())
	}
	// go test closes the input, which is as good as Enter.
	if code := run("replay", file, "--stop-at", "violation"); code != ExitViolation || !strings.Contains(errs.String(), "step 2144 is next. Attach a debugger") {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
	if strings.Contains(out.String(), "applied entry") {
		t.Errorf("a trace without --trace:\n%s", &out)
	}
	// The run may break another rule before, which may be a known one.
	text, err := os.ReadFile(file)
	if err == nil {
		err = os.WriteFile(file, bytes.Replace(text, []byte(`"ES/term-went-back"`), []byte(`"ES/elected-again"`), 1), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if run("replay", file, "--stop-at", "violation"); !strings.Contains(errs.String(), "step 2342 is next.") {
		t.Errorf("does not wait for the rule of the file: %s", errs.String())
	}
	if code := run("replay", file, "--stop-at", "soon"); code != ExitUsage || !strings.Contains(errs.String(), "must be the number of a step") {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
}

// The log is given back too if the command fails before the traced run.
func TestLogIsGivenBackAfterMistakes(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "a.seed")
	var out, errs bytes.Buffer
	if code := Main(cat, []string{"run", "calm", "--save", file}, &out, &errs); code != ExitPass {
		t.Fatal(code, errs.String())
	}
	output := log.Writer()
	defer log.SetOutput(output)
	if code := Main(cat, []string{"replay", file, "--trace", "--stop-at", "violation"}, &out, &errs); code != ExitUsage {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
	if log.Writer() != output {
		t.Error("the log was not given back")
	}
}
