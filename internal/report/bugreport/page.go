// Package bugreport writes the record of real servers as a bug report, for a maintainer who does not know raftsim.
// It selects events by their kinds and values. Text from a program is always escaped, or inside code marks that it cannot end.
package bugreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/names"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios/record"
)

// FirstPage is the name of the report in a folder.
const FirstPage = "README.md"

const (
	introduction = `This run is from raftsim, a simulator that runs the real programs with a simulated network, clock and disks.
The steps do not need raftsim, but it has not tried them on real machines. Times are simulated seconds since the first start.`
	onSteps = `Real machines have other timing. Keep the order, make sleeps and outages longer if needed, and rename the servers if another one leads.
Clients (c1, c2, ...) work in parallel, so a step does not wait for the response of the step before it.
Some steps show what a request or an arranged fault just before them does.`
	onFurtherRuns = `The simulator has two models of a power loss: posix keeps only what fsync(2) promises, and ext4 keeps more, as that file system does.
It can also add bulk writes and time jumps. It has tried this case with other settings`
	onFiles = `**The disks are simulated.** No real file system wrote these files, and a simulated power loss can drop any change that was not synced.
Each server's folder has its disk (files), its output (log), its stacks (goroutines) and its command line (command).
The file history has the requests and responses, but not all bulk writes and their reads. The file events has all faults.
With raftsim and the same setup, case.seed repeats the run.`
)

type report struct {
	*record.Record
	finding  record.Finding // zero for a run without a violation
	why      *explain.Explanation
	harmless []string // the files whose losses the finding does not need
	commands []*record.Event
	calls    map[call]*record.Event
	text     strings.Builder
}

// call names one event of an operation.
type call struct {
	client, kind string
	number       int64
}

// Files returns the files of the report by their paths, or nil if the record has no command lines.
func Files(rec *record.Record, at machinecopy.Moment) map[string][]byte {
	r := &report{Record: rec, calls: map[call]*record.Event{}}
	if len(rec.Findings) > 0 {
		r.finding = rec.Findings[0]
	}
	files := map[string][]byte{"case.seed": []byte(rec.Case)}
	for i := range rec.Events {
		e := &rec.Events[i]
		r.calls[call{client: e.Proc, kind: e.Kind, number: e.Int("number")}] = e
		if e.Kind == kind.Harmless && e.Str("finding") == r.finding.Identity() {
			r.harmless = e.Strs("files")
		}
		if e.Kind != kind.Command {
			continue
		}
		r.commands = append(r.commands, e)
		if name := e.Proc + "/command"; r.isServer(e.Proc) && (files[name] == nil || e.At <= at.Last()) {
			files[name] = []byte(shellLine(e) + "\n")
		}
	}
	if len(r.commands) == 0 {
		return nil
	}
	why, err := explain.FromRecord(rec, "")
	if err != nil { // the run has no violation
		why = &explain.Explanation{Shrunk: true}
	}
	r.why = why
	r.add("# " + campaign.Markdown(title(r.finding)))
	r.addResult()
	r.add("## Steps", introduction)
	if remark := r.finding.Parts.OnCase; remark != "" {
		r.add(onFurtherRuns + campaign.Markdown(remark) + ".")
	}
	if !why.Shrunk || rec.CutShort {
		r.add("**This case is not fully shrunk:** the failure may not need all of these steps.")
	}
	all := r.steps()
	files["steps.md"] = []byte("# All steps\n\n" + numbered(all) + "\n")
	shown := chosen(all)
	if len(shown) < len(all) {
		r.add(fmt.Sprintf("These are %d of %d steps: mostly the last ones of each kind. [steps.md](steps.md) has all.", len(shown), len(all)))
	}
	r.add(whereItShows(shown), numbered(shown), onSteps)
	r.addVersions()
	r.addStarts()
	if r.finding.Rule != "" {
		r.addLogsAndStack()
	}
	r.add("## Files", "The files show this moment of the run: "+code(at.Folder())+".\n"+onFiles)
	files[FirstPage] = []byte(strings.TrimSuffix(r.text.String(), "\n"))
	return files
}

func (r *report) isServer(proc string) bool { return r.Role(proc) == "server" }

func (r *report) add(paragraphs ...string) {
	for _, text := range paragraphs {
		if text != "" {
			r.text.WriteString(text + "\n\n")
		}
	}
}

func (r *report) addVersions() {
	var lines []string
	for _, e := range r.commands {
		line := "- Server " + code(e.Strs("args")[0]) + ": " + codes(e.Strs("versions"))
		if !r.isServer(e.Proc) {
			line = "- Test client, whose source defines the operations in the steps: " + codes(e.Strs("versions"))
		}
		if len(e.Strs("versions")) > 0 && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	if slices.ContainsFunc(r.Given, func(e record.Event) bool { return e.Str("name") == "frequent-snapshots" }) {
		lines = append(lines, "- The simulator has lowered the Raft library's limits, so that snapshots are frequent. Lower them too, or write more data.")
	}
	r.add("## Versions", strings.Join(lines, "\n"))
}

func (r *report) addStarts() {
	r.add("## How the servers start", fmt.Sprintf("Each server has its own Linux host, and starts in `/data`. A packet takes about %s, and an fsync %s.",
		millis(r.commands[0].Int("delay")), millis(r.commands[0].Int("sync"))))
	for _, e := range r.commands {
		if !r.isServer(e.Proc) || r.startBefore(e) != nil {
			continue
		}
		text := fmt.Sprintf("Host %s (%s)", e.Proc, e.Str("address"))
		if files := e.Strs("files"); len(files) > 0 {
			text += ", with " + codes(files) + " from " + code(e.Proc+"/files")
		}
		r.add(text+":", fenced("sh", shellLine(e)))
	}
}

// startBefore returns the last earlier start of the same process, or nil.
func (r *report) startBefore(e *record.Event) *record.Event {
	for _, other := range slices.Backward(r.commands) {
		if other.Proc == e.Proc && other.Number < e.Number {
			return other
		}
	}
	return nil
}

func (r *report) addResult() {
	f, why := r.finding, r.why
	if f.Rule == "" {
		r.add("## Seen", campaign.Markdown(strings.TrimSpace("No check failed. The result is: "+r.Verdict+". "+r.Undecided)))
		return
	}
	shows := r.Event(f.Shows)
	r.add("## Seen", fmt.Sprintf("At %s, on %s:", seconds(shows.At), cmp.Or(shows.Proc, "the cluster")))
	seen := names.AfterLocks(f.Violation)
	for _, part := range []string{f.Parts.OnCase, f.Parts.Advice, f.Parts.Operations} { // the steps have the operations
		seen = strings.Replace(seen, part, "", 1)
	}
	r.add("> "+campaign.Markdown(seen), campaign.Markdown(why.Why), "Expected: "+campaign.Markdown(expected(f)))
	for _, excerpt := range why.Excerpts {
		r.addLines(excerpt.Title, excerpt.Events)
	}
	for _, text := range why.Votes {
		lines := strings.Split(text, "\n")
		for i := range lines {
			lines[i] = campaign.Markdown(lines[i])
		}
		r.add(strings.Join(lines, "\n- "))
	}
	if len(why.Snapshots) > 0 {
		r.add(campaign.Markdown(strings.Join(why.Snapshots, " ")))
	}
	if cause := names.CauseOrLocks(f.Violation); cause != "" {
		r.add("## Cause", campaign.Markdown(cause))
	}
}

func (r *report) addLogsAndStack() {
	r.add("## Logs and stack")
	stack := strings.Join(r.why.Stack, "\n")
	for _, number := range r.finding.Contradicts {
		e := r.Event(number)
		if e.Kind == kind.Panicked && e.Str("stack") != "" {
			stack = e.Str("reason") + "\n\n" + e.Str("stack")
		}
		if whole := r.partOf(e, kind.Reported).Str("whole"); e.Kind == kind.Invoked && strings.HasPrefix(whole, "{") {
			r.add(fmt.Sprintf("The client's record of %s#%d:", e.Proc, e.Int("number")), fenced("json", shortened(whole)))
		}
	}
	r.addLines("The last distinct log lines", r.why.LastLines)
	if stack == "" {
		r.add("This failure has no stack of its own. The file goroutines of each server has its stacks.")
		return
	}
	r.add("The stack:", fenced("text", strings.TrimSpace(stack)))
}

// addLines quotes some events as the record has them.
func (r *report) addLines(title string, events []explain.Event) {
	var lines []string
	for _, e := range events {
		if line := r.Event(e.Number); line != nil {
			lines = append(lines, seconds(line.At)+" "+line.Proc+" "+shortened(line.Text))
		}
	}
	if len(lines) > 0 {
		r.add(campaign.Markdown(title)+":", fenced("text", strings.Join(lines, "\n")))
	}
}

func title(f record.Finding) string {
	if f.Rule == "" {
		return "A run without a finding"
	}
	if isAssertion(f) {
		return "An assertion fails: " + f.Mark
	}
	if f.Property == checker.Liveness {
		outage := map[string]string{
			"no-exit-after-sigterm": "A server does not exit after SIGTERM", "replica-behind": "A replica does not catch up",
			"no-failover": "The cluster does not serve its clients while a minority is out",
			"no-progress": "The cluster does not serve its clients", "no-final-reads": "A server does not respond to a read",
			"server-not-ready": "A server does not get ready", "quorum-without-answer": "A request gets no response while a majority works",
		}[f.Rule]
		return strings.TrimSuffix(cmp.Or(outage, "Failure: "+f.Rule)+": "+f.Mark, ": ")
	}
	namesOnlyFault := slices.Contains([]string{sentences.NoRestart, sentences.AfterRestart, sentences.AfterPowerLoss}, f.Mark)
	if f.Parts.Headline == "" && !namesOnlyFault {
		return "Failure: " + cmp.Or(f.Mark, f.Rule)
	}
	// A name also says which faults came in between. A title would blame them.
	harm, _, _ := strings.Cut(" "+f.Parts.Headline, sentences.After)
	if harm = strings.TrimSpace(harm); harm == "" || harm == sentences.NoRestart {
		harm = strings.ReplaceAll(f.Rule, "-", " ")
	}
	return "Failure: " + harm
}

func isAssertion(f record.Finding) bool { return strings.HasPrefix(f.Rule, "assertion-") }

// expected has its own words where the sentence of a rule needs knowledge of raftsim, or tells the failure too.
func expected(f record.Finding) string {
	if isAssertion(f) {
		return "This assertion in the program's source holds: " + f.Mark + "."
	}
	switch f.Rule {
	case "program-ended", "program-panicked":
		return "No server panics or exits by itself, and each server can start again from its disk."
	case "server-not-ready", "no-progress", "no-final-reads":
		return "After the faults have ended, each server starts, and the cluster responds to requests."
	case "no-exit-after-sigterm":
		return "A server that begins to stop after SIGTERM exits, and does not need the kill that ends these steps."
	case "replica-behind":
		return "After the faults have ended, each replica catches up with the others."
	case "quorum-without-answer", "no-failover":
		return "The cluster responds to requests while a majority of its servers works and is connected."
	case "write-lost":
		return "A write stays once a server has acknowledged it or shown its value."
	case "not-linearizable":
		return "The responses are linearizable: each request takes effect at one moment between its start and its response."
	case "replicas-differ":
		return "Servers at the same position have the same state."
	case "two-leaders-in-term":
		return "At most one server wins the election of a term."
	case "own-judge":
		return "The responses keep this guarantee, which the test client checks: " + f.Mark + "."
	}
	return "This check does not fail: " + cmp.Or(f.Promise, f.Rule)
}
