package view_test

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/dev/browsertest"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// saved reads a record of the folder testdata. Its README says how they were made.
func saved(t *testing.T, name string) *record.Record {
	t.Helper()
	file, err := os.Open(filepath.Join("testdata", name+".record.gz"))
	must(t, err)
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	must(t, err)
	text, err := io.ReadAll(unpacked)
	must(t, err)
	rec, err := recordfile.Parse(name, text)
	must(t, err)
	return rec
}

// play opens the page of a record in a window of 1440 by 900 pixels.
func play(t *testing.T, rec *record.Record) *browsertest.Chromium {
	c := browser(t)
	c.Open(writeWith(t, &view.Page{Title: "a record", Record: rec, Missing: "it is a test"}, nil), 1440, 900, false)
	c.Wait("document.querySelector('.server')")
	return c
}

// TestCauseOfMutant shows the planted bug N04 with one click: a snapshot does not replace the membership. The
// long form plants the bug, and makes the run in the browser. The short form plays a part of its record.
func TestCauseOfMutant(t *testing.T) {
	var c *browsertest.Chromium
	others := "At index 502, n1 had members n1 n2 n3 n4."
	if testlevel.Night() {
		c = browser(t)
		c.Open(writeWith(t, &view.Page{Title: "N04", Request: guest.Request{Scenario: "mixed", Seed: "116"}}, withN04(t)), 1440, 900, false)
		c.Wait("document.querySelector('.server.broken')")
	} else {
		c = play(t, saved(t, "n04"))
		c.Shows("#notice", "leaves out")
		others = "The leader n4 has members n1 n2 n3 n4 n5."
	}
	c.Shows(".server.broken .differs", "n1 n2 n3 n4 + old n1 n2 n3 n5")
	c.Shows("#why li", "n3 installs a snapshot")
	// The entry that changes the members is in one column. n3 does not have it.
	if got := c.Run(`[...document.querySelectorAll(".log")].map((log) => [...log.querySelectorAll(".change")].map((one) => one.getBoundingClientRect().x))
		.map((places, _, all) => places.includes(all[3].at(-1))).join()`); got != "true,false,false,true,true" {
		t.Errorf("the logs that have the last change of n4 in its column: %s", got)
	}

	c.Click(browsertest.MiddleOf("#cause"))
	c.Shows("#why .current", "n3 installs a snapshot")
	c.Shows(".server.picked", "n3")
	c.Shows(".log:nth-of-type(3) .in-snapshot", "502")
	c.Shows("#picked .new", "snapshot0 → 502")
	c.Shows("#picked p.differs", "n3 has a new snapshot, and the same members as before. "+others)
	screenshot(t, c, "raft")
	if c.Run("document.documentElement.scrollHeight") != "900" {
		t.Error("the page does not fit into the window")
	}

	c.Click(browsertest.MiddleOf(".server.is-leader"))
	c.Shows("#picked .state div", "votersn1 n2 n3 n4 n5")
}

// withN04 compiles simrun with the planted bug N04.
func withN04(t *testing.T) *view.Program {
	root, err := filepath.Abs("../../..")
	must(t, err)
	patches, err := filepath.Glob(filepath.Join(root, "testdata", "mutants", "N04*.patch"))
	must(t, err)
	dir, source := t.TempDir(), filepath.Join(root, "raft", "install.go")
	must(t, os.CopyFS(filepath.Join(dir, "raft"), os.DirFS(filepath.Dir(source))))
	apply := exec.Command("git", append([]string{"apply"}, patches...)...)
	apply.Dir = dir
	if out, err := apply.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	overlay := filepath.Join(dir, "overlay.json")
	must(t, os.WriteFile(overlay, fmt.Appendf(nil, `{"Replace": {%q: %q}}`, source, filepath.Join(dir, "raft", "install.go")), 0o644))
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -overlay="+overlay)
	built, err := view.Build(context.Background(), "raftsim/cmd/simrun", ".")
	must(t, err)
	return built
}

// TestCauseOfHostedCrash goes from the panic of a hosted program to the bytes that a power loss took.
func TestCauseOfHostedCrash(t *testing.T) {
	c := play(t, saved(t, "crash"))
	c.Shows(".server.broken", "failed")
	c.Shows("#lines .current", "panic: the log is corrupt")
	c.Click(browsertest.MiddleOf(".server.broken"))
	c.Click(browsertest.MiddleOf("#picked summary"))
	c.Shows("#picked pre", "main.go:65")
	c.Press("Escape")
	c.Click(browsertest.MiddleOf("#cause"))
	c.Shows("#why .current", "n3 has zeros in 59 bytes of /log")
	c.Shows(".server.picked", "without power")
	c.Shows("#lines .later", "panic: the log is corrupt")
	c.Shows("#missing", "it is a test")
	if got := c.Run("$('simulator').textContent.length + document.querySelectorAll('.offer, .changing:not([hidden])').length"); got != "0" {
		t.Errorf("the page of a record has a simulator, or offers changes: %s", got)
	}
}

// TestCauseOfHostedAnswer shows the operations that contradict each other, and searches the log.
func TestCauseOfHostedAnswer(t *testing.T) {
	rec := saved(t, "answer")
	c := play(t, rec)
	for range 2 { // before the click, and after it
		c.Shows(".operation-text.contradicts", "set k0 1099511627799")
		c.Shows(".operation-text.contradicts", "get k0 → (empty), from n1")
		c.Click(browsertest.MiddleOf("#cause"))
	}
	c.Shows("#why .current", "n1 loses power")
	// The red dot is where n1 gives the wrong answer, and not where c1 gets it.
	c.Run("jump(original.answerTo(original.contradicting.find((o) => o.end === original.done.broken[0].at)).at); draw()")
	c.Shows("#events .current", "answers c1#24: (empty)")
	if c.Run("time < original.done.broken[0].at") != "true" {
		t.Error("the server does not answer before the client has its answer")
	}
	if line, dot := c.Run(`document.querySelector(".answers").getAttribute("d")`), c.Run("`L${panes[0].diagram.x(time)} ${panes[0].diagram.lanes.get('n1').y}m`"); !strings.Contains(line, dot) {
		t.Errorf("the lines to the answers are %s, without a dot at %s", line, dot)
	}
	if got := c.Run(`badgeGroups([60, 61, 62, 200]).map((g) => g.text + " at " + g.middle).join()`); got != "1–3 at 61,4 at 200" {
		t.Errorf("the overview has the numbers %s", got)
	}
	if c.Run(`typeOf({ type: "accept" })[0] === typeOf({ type: "ack" })[0]`) != "false" {
		t.Error("two types of messages have one letter")
	}
	c.Shows("#lines .current", "became leader in term 3")

	c.Click(browsertest.MiddleOf("#printed input"))
	for _, letter := range "N1 recovered" {
		c.Press(string(letter))
	}
	c.Shows("#printed output", "2 of ")
	c.Press("Enter")
	c.Shows("#lines .current", "recovered term 0")
	c.Press("Enter")
	c.Shows("#lines .current", "recovered term 1")
	c.Shows("#lines mark", "recovered")
	if file := c.Download("$('save').click()", "mixed-seed-9.seed"); file != rec.Case {
		t.Errorf("the page saves %q", file)
	}
}

// TestStandstill opens at the last answer, a minute before the violation.
func TestStandstill(t *testing.T) {
	const client = 101
	w := &record.Writer{Vocabulary: new(sim.Vocabulary)}
	w.AddProcess(1, "server")
	w.Begin(1, 1e9, 0, 1, kind.Step, "")
	w.Add(1, kind.State, "runs", "status", "up", "kind", "coordinator")
	w.Add(client, kind.Invoked, "begins", "client", "c1", "number", 1, "what", "get k0")
	w.Add(client, kind.Completed, "has the answer", "client", "c1", "number", 1)
	w.Begin(2, 2e9, 0, client, kind.Step, "")
	w.Add(client, kind.Invoked, "begins", "client", "c1", "number", 2, "what", "get k0")
	w.Begin(3, 60e9, 0, 0, kind.Step, "")
	broken := checker.Violation{Property: checker.Liveness, Rule: "no-progress", At: 60e9, Step: 3, Against: checker.Evidence{}.With(1, 2)}
	w.AddViolation(broken)
	c := play(t, w.Finish(record.Summary{Verdict: "violation", Steps: 3, End: 60e9, Findings: []record.Finding{{Violation: broken}}}))
	c.Shows("#verdict", "The responses stopped at 1.0")
	c.Shows("#clock", "1.0")
	c.Shows(".server .kind", "coordinator")
	c.Click(browsertest.MiddleOf("#broke"))
	c.Shows("#clock", "60.0")
}

// TestForeignRecord plays the record of an unknown system. Its text stays text, and its values have the
// names that pages draw, but other types.
func TestForeignRecord(t *testing.T) {
	const markup = `</script><script>window.harmed = true</script><img src=x onerror="window.harmed = true"> '{{SCRIPT}}' <!-- ` + "\xff\xfe\u2028"
	w := &record.Writer{Vocabulary: new(sim.Vocabulary)}
	w.AddProcess(1, "server")
	w.AddProcess(2, "server")
	w.Begin(1, 1e6, 0, 1, kind.Step, "")
	w.Add(1, kind.State, markup, "status", "up", markup, markup, "__proto__", markup, "large", int64(1<<62+1), "last", 3, "terms", markup, "voters", 7, "changes", []string{markup})
	w.Add(2, kind.State, "", "status", 5, "role", "constructor", "term", markup, "last", -4, "first", markup)
	w.Add(1, kind.Log, markup)
	w.Add(1, kind.Log, strings.Repeat("long ", 200_000)+"needle")
	w.Add(1, markup, "", "value", markup)
	w.Add(3, kind.Invoked, markup, "number", 1, "what", markup)
	w.Add(3, kind.Completed, markup, "number", 9)
	w.Add(0, kind.Fault, markup, "for", markup)
	w.Add(1, kind.Link, "", "to", 4, "cut", markup)
	sent := w.Add(1, kind.Sent, "", "to", w.Name(2), "type", markup, "key", markup, "arrives", int64(2e6))
	w.Begin(2, 2e6, sent, 2, kind.Delivered, "", "content", markup)
	broken := checker.Violation{Rule: markup, At: 2e6, Node: 1, Detail: markup}
	w.AddViolation(broken)
	c := play(t, w.Finish(record.Summary{Scenario: markup, Verdict: "violation", Steps: 2, End: 3e6, Findings: []record.Finding{{Violation: broken, Promise: markup}}}))

	c.Click(browsertest.MiddleOf(".server"))
	c.Shows("#picked dd", "4611686018427387905")
	for _, selector := range []string{"#harm", "#title", "#rule", "#verdict", "#picked dd", "#lines li", "#events li", ".server"} {
		c.Shows(selector, "</script><script>window.harmed")
	}
	for _, what := range []string{"{ message: original.messages[0] }", "{ client: original.named('client')[0] }"} {
		c.Run("pick(" + what + ")")
		c.Shows("#picked code", `<img src=x onerror="`)
	}
	c.Run(`$("printed").querySelector("input").value = "needle"; redraw()`)
	c.Shows("#lines mark", "needle")
	c.Click(browsertest.MiddleOf("#read"))
	c.Shows("#why pre", "</script><script>window.harmed")
	if c.Run("document.querySelectorAll('img').length + (window.harmed ? 1 : 0)") != "0" || c.Run("document.documentElement.scrollWidth") != "1440" {
		t.Error("text of a run has become markup, or widens the page")
	}
}

// TestLoading shows the title and the rule of a failure, and no cluster, until its run is complete. The
// program of this page never starts.
func TestLoading(t *testing.T) {
	c := browser(t)
	c.Open(writeWith(t, &view.Page{Title: "mixed seed 20", Record: saved(t, "crash")}, &view.Program{}), 1440, 900, false)
	c.Wait("typeof original !== 'undefined' && original.fails")
	c.Run(`original.add({ now: 5, states: [[1, 1, "n1", "runs", { status: "up" }]], events: [], messages: [] }); draw()`)
	c.Shows("#title", "mixed seed 20")
	c.Shows("#rule", "CRASH/program-ended")
	if got := c.Run("document.querySelectorAll('.server').length"); got != "0" {
		t.Errorf("the page shows %s servers", got)
	}
}
