//go:build unix

package bugreport

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

const oddText = "it's $(echo x) ```\n# <b>"

// filesOf returns the report of a run in which server 1 starts, has some events, and panics.
func filesOf(noisy bool, events func(*record.Writer)) map[string][]byte {
	w := new(record.Writer)
	w.AddProcess(1, "server")
	w.Add(1, kind.Command, "", "args", []string{"sh", "-c", `printf %s "$A$0"`, oddText}, "env", []string{"A=" + oddText})
	events(w)
	w.Add(1, kind.Panicked, "", "reason", oddText, "stack", "main.f()")
	v := checker.Violation{Property: checker.Crash, Rule: "program-ended", Node: 1, Mark: oddText, Detail: oddText, Against: checker.Evidence{Kind: kind.Panicked}}
	return Files(w.Finish(record.Summary{Noisy: noisy, Verdict: "violation", Findings: []record.Finding{{Violation: v}}}), machinecopy.Moment{})
}

func mustHave(t *testing.T, files map[string][]byte, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(string(files[FirstPage]), part) {
			t.Errorf("the page lacks %q:\n%s", part, files[FirstPage])
		}
	}
}

func TestTextStaysText(t *testing.T) {
	files := filesOf(false, func(*record.Writer) {})
	out, err := exec.Command("sh", "-c", string(files["1/command"])).Output()
	if err != nil || string(out) != oddText+oddText {
		t.Errorf("the command prints %q, %v", out, err)
	}
	mustHave(t, files, "````sh\n", "````text\n"+oddText+"\n\nmain.f()\n````\n", "```` it's $(echo x) ``` ````", `\# \<b\>`)
}

func TestThePageBeginsWithTheHarm(t *testing.T) {
	page := string(filesOf(false, func(*record.Writer) {})[FirstPage])
	heads := regexp.MustCompile(`(?m)^## .*`).FindAllString(page, 3)
	if got := strings.Join(heads, " "); got != "## Seen ## Steps ## Versions" {
		t.Error(got)
	}
}

func TestLocksAreTheCauseOfAStandstill(t *testing.T) {
	w := new(record.Writer)
	w.AddProcess(1, "server")
	w.Add(1, kind.Command, "", "args", []string{"server"})
	v := checker.Violation{Property: checker.Liveness, Rule: "no-progress", Mark: "a deadlock in main.put", Detail: "n1 has a deadlock. c1 waits"}
	v.Parts.Locks, v.Parts.Headline = "n1 has a deadlock", "without faults"
	files := Files(w.Finish(record.Summary{Verdict: "violation", Findings: []record.Finding{{Violation: v}}}), machinecopy.Moment{})
	mustHave(t, files, "# The cluster does not serve its clients: a deadlock in main.put\n", "> c1 waits\n", "## Cause\n\nn1 has a deadlock.\n")
}

func TestFaultsAreActions(t *testing.T) {
	files := filesOf(false, func(w *record.Writer) {
		w.Add(1, kind.Goroutine, "", "position", "db/tx.go:57", "for", 1500*time.Microsecond)
		w.Add(1, kind.Link, "", "to", "2", "cut", true)
		w.Add(2, kind.Link, "", "to", "1", "cut", true)
		w.Add(3, kind.Link, "", "to", "1", "cut", true)
		w.Add(1, kind.Ended, "", "how", "crash")
		end := w.Add(1, kind.Ended, "", "how", "power")
		w.AddEffect(end, 1, kind.DiskLoss, "", "file", "/d/b", "has", -1, "undone", []string{"rename", "/d/a", "/d/b"})
		w.AddEffect(end, 1, kind.DiskLoss, "", "file", "/d/c", "has", 0, "written", 0, "written-as", "/d/c.tmp")
	})
	mustHave(t, files, "sleep 1.5 ms at `db/tx.go:57`", "Block traffic between 1 and 2, from 3 to 1.", "4. 0.000000 s: `kill -9` 1.",
		"`rename(/d/a, /d/b)` was not synced by an `fsync` of the directory `/d`. `/d/b` is gone.",
		"`write` to `/d/c.tmp` at 0.000000 s was not synced: no `fsync` followed. The file was then renamed. `/d/c` has 0 bytes afterwards.")
}

func TestAnOperationOfTheOperatorIsNotOneRequest(t *testing.T) {
	files := filesOf(false, func(w *record.Writer) {
		w.Add(2, kind.Invoked, "", "number", 1, "what", "replace-member")
		w.Add(2, kind.Request, "", "number", 1, "name", "replace-member", "operator", true)
		w.Add(2, kind.Completed, "", "number", 1, "server", "n1", "answer", "n3 is replaced")
	})
	mustHave(t, files, "As the operator, begin `replace-member`", "It ends at 0.000000 s: `n3 is replaced`.")
}

func TestALongCaseStaysShort(t *testing.T) {
	files := filesOf(true, func(w *record.Writer) {
		name := "grant"
		for number := 1; number <= 1000; number++ {
			w.Add(2, kind.Invoked, "", "number", number, "what", name)
			w.Add(2, kind.Request, "", "number", number, "name", name)
			w.Add(2, kind.Completed, "", "number", number)
			name = "put"
		}
	})
	mustHave(t, files, "not fully shrunk", "15 of 1002 steps", "Send `grant`")
}

func TestStepsOfALostBulkWrite(t *testing.T) {
	const second = sim.Time(time.Second)
	w := new(record.Writer)
	w.AddProcess(1, "server")
	w.Add(1, kind.Command, "", "args", []string{"server"})
	w.Add(0, kind.Fault, "", "name", "stall", "timed", true, "for", time.Minute)
	w.Add(2, kind.Invoked, "", "number", 1, "what", "put other", "bulk", true)
	write := w.Add(2, kind.Invoked, "", "number", 2, "what", "put lost", "bulk", true, "asked", "n1")
	read := w.Add(2, kind.Invoked, "", "number", 3, "what", "get lost", "began", int64(2*second))
	rec := w.Finish(record.Summary{FaultsEnd: second})
	rec.Event(read).At = 3 * second
	rec.Findings = []record.Finding{{Violation: checker.Violation{Rule: "write-lost"}, Shows: read, Contradicts: []uint64{write, read}}}
	files := Files(rec, machinecopy.Moment{})
	mustHave(t, files, "they show the failure: 3, 5.", "3. 0.000000 s: Send `put lost` to n1", "4. 1.000000 s: End each fault", "5. 2.000000 s: Send `get lost`")
	if !strings.Contains(string(files["steps.md"]), "put other") {
		t.Errorf("steps.md lacks a bulk write:\n%s", files["steps.md"])
	}
}

func TestATitleBlamesNoFault(t *testing.T) {
	for want, v := range map[string]checker.Violation{
		"Failure: get missed a write":       {Rule: "not-linearizable", Parts: checker.Parts{Headline: "get missed a write after a power loss"}},
		"Failure: write lost":               {Rule: "write-lost", Parts: checker.Parts{Headline: "after a restart"}},
		"Failure: replicas differ":          {Rule: "replicas-differ", Mark: "after a restart"},
		"A server does not get ready":       {Property: checker.Liveness, Rule: "server-not-ready"},
		"Failure: exit code 1 after a read": {Rule: "program-ended", Mark: "exit code 1 after a read"},
	} {
		if got := title(record.Finding{Violation: v}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestACrashHasItsSnapshotMilestoneAndWarning(t *testing.T) {
	w := new(record.Writer)
	w.AddProcess(1, "server")
	w.Add(1, kind.Command, "", "args", []string{"server"})
	w.Add(1, string(kind.SnapshotTaken), "has written the unused snapshot", "index", 5)
	w.Add(1, string(kind.SnapshotTaken), "has written snapshot 9", "index", 9)
	w.Add(1, string(kind.SnapshotRestored), "has restored snapshot 9", "index", 9)
	w.Add(1, kind.Situation, "reaches it", "milestone", "caught up")
	w.Add(1, kind.Log, "WRN no limit")
	w.Add(1, kind.Panicked, "", "reason", "no key")
	v := checker.Violation{Property: checker.Crash, Rule: "program-ended", Node: 1, Against: checker.Evidence{Kind: kind.Panicked}}
	files := Files(w.Finish(record.Summary{System: "native", Verdict: "violation", Findings: []record.Finding{{Violation: v}}}), machinecopy.Moment{})
	mustHave(t, files, "2. 0.000000 s: Wait until 1 has restored snapshot 9.", "errors of 1:\n\n```text\n0.000000 s 1 WRN no limit\n```",
		"See 1 reach its milestone `caught up`.", "1 restored the snapshot of index 9")
}

func TestBothLeadersShowTheFailure(t *testing.T) {
	w := new(record.Writer)
	w.AddProcess(1, "server")
	w.Add(1, kind.Command, "", "args", []string{"server"})
	first, second := w.Add(1, kind.Led, "", "term", 2), w.Add(2, kind.Led, "", "term", 2)
	rec := w.Finish(record.Summary{})
	rec.Event(second).Step = 7
	v := checker.Violation{Property: checker.ElectionSafety, Rule: "two-leaders-in-term", Step: 7}
	rec.Findings = []record.Finding{{Violation: v, Shows: second, Contradicts: []uint64{first}}}
	mustHave(t, Files(rec, machinecopy.Moment{}), "they show the failure: 2, 3.", "Expected: At most one server wins the election of a term.\n")
}
