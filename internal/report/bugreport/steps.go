package bugreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// group says which steps compete for room on the first page.
type group int

const (
	groupAlways group = iota
	groupFault
	groupDelay
	groupRequest
	groupUnanswered
	groupNoise
	groupMilestone
	groupRetry    // requests that fail after the faults have ended
	groupTooEarly // reads that fail while the servers start
	groupBulk     // an earlier step stands for these writes
)

type step struct {
	at        sim.Time
	group     group
	text      string
	operation string // the name of a request
	shows     bool   // it is a part of the failure
}

// steps returns what a person must do, up to the finding.
func (r *report) steps() (all []step) {
	last := slices.Max(append([]uint64{r.finding.Shows}, r.finding.Contradicts...))
	hasBegun, outlasts := false, false
	for i := range r.Events {
		e := &r.Events[i]
		if last != 0 && e.Number > last {
			break
		}
		if outlasts && e.At >= r.FaultsEnd {
			all = append(all, step{at: r.FaultsEnd, group: groupAlways, text: "End each fault that still lasts."})
			outlasts = false
		}
		g, text := r.stepOf(i)
		if text == "" {
			continue
		}
		outlasts = outlasts || r.isCutShort(e)
		if e.Int("bulk") != 0 {
			g = groupBulk
		}
		isLastWinner := e.Kind == kind.Led && r.finding.Property == checker.ElectionSafety && e.Step == r.finding.Step
		shows := slices.Contains(r.finding.Contradicts, e.Number) || isLastWinner
		if shows {
			g, text = groupAlways, text+" **This is a part of the failure.**"
		}
		hasBegun = hasBegun || g != groupUnanswered && e.Kind != kind.Command && g != groupMilestone
		name := r.partOf(e, kind.Request).Str("name")
		if g == groupUnanswered && !hasBegun && name == "get" {
			g = groupTooEarly
		} else if g == groupUnanswered && e.At >= r.FaultsEnd {
			g = groupRetry
		}
		all = append(all, step{at: cmp.Or(sim.Time(e.Int("began")), e.At), group: g, text: text, operation: name, shows: shows})
	}
	slices.SortStableFunc(all, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	return all
}

// isCutShort reports whether an event is a fault whose stated length goes beyond the end of all faults.
func (r *report) isCutShort(e *record.Event) bool {
	isTimedFault := e.Kind == kind.Fault && e.Int("timed") != 0
	return isTimedFault && e.At < r.FaultsEnd && r.FaultsEnd < e.At+sim.Time(e.Int("for"))
}

// whereItShows points to the steps that are a part of the failure, or returns "".
func whereItShows(steps []step) string {
	var numbers []string
	for i, s := range steps {
		if s.shows {
			numbers = append(numbers, fmt.Sprint(i+1))
		}
	}
	if numbers == nil {
		return ""
	}
	return "Read these steps first, because they show the failure: " + strings.Join(numbers, ", ") + "."
}

// chosen keeps the last steps of each group, and the last successes and failures of each kind of request, because a failed one
// can take effect too. It keeps the request after the last success, which may have stopped the server. A short case loses only early failures, retries, bulk writes and milestones.
func chosen(all []step) (kept []step) {
	const fitOnPage, ofEachOperation = 80, 2
	room := [...]int{groupAlways: len(all), groupFault: 35, groupDelay: 12, groupRequest: 12, groupUnanswered: 5, groupNoise: 3, groupMilestone: 5, groupRetry: 5, groupTooEarly: 0, groupBulk: 0}
	telling := slices.DeleteFunc(slices.Clone(all), func(s step) bool { return s.group >= groupMilestone })
	if len(telling) <= fitOnPage {
		for g := range groupMilestone {
			room[g] = fitOnPage
		}
	}
	later := map[step]int{} // by group and operation
	afterSuccess := -1
	for i, s := range all {
		if s.group == groupRequest {
			afterSuccess = i + 1
		}
	}
	for i, s := range slices.Backward(all) {
		room[s.group]--
		alike := step{group: s.group, operation: s.operation}
		later[alike]++
		isRequest := s.group == groupRequest || s.group == groupUnanswered
		isFirstFailure := i == afterSuccess && (s.group == groupRetry || s.group == groupUnanswered)
		isLastOfItsKind := isRequest && later[alike] <= ofEachOperation
		if room[s.group] >= 0 || isFirstFailure || isLastOfItsKind {
			kept = append(kept, s)
		}
	}
	slices.Reverse(kept)
	return kept
}

func numbered(steps []step) string {
	var lines []string
	for i, s := range steps {
		number := fmt.Sprint(i+1, ". ")
		lines = append(lines, number+seconds(s.at)+": "+strings.ReplaceAll(s.text, "\n", "\n"+strings.Repeat(" ", len(number))))
	}
	return strings.Join(lines, "\n")
}

// stepOf returns "" if the event at a position is not a step.
func (r *report) stepOf(i int) (group, string) {
	e := &r.Events[i]
	if slices.Contains(r.why.SnapshotSteps, e.Number) {
		return groupAlways, fmt.Sprintf("Wait until %s %s.", e.Proc, campaign.Markdown(e.Text))
	}
	switch e.Kind {
	case kind.Situation:
		if name := e.Str("milestone"); name != "" {
			return groupMilestone, fmt.Sprintf("See %s reach its milestone %s.", e.Proc, code(shortened(name)))
		}
	case kind.Command:
		return r.start(e)
	case kind.Setup:
		if e.Str("request") != "" {
			return groupAlways, fmt.Sprintf("As setup, send %s to %s.", code(e.Str("request")), e.Str("server"))
		}
		return groupAlways, fmt.Sprintf("As setup for %s, run %s.", e.Proc, code(shellLine(e)))
	case kind.Invoked:
		return r.request(e)
	case kind.Goroutine:
		return groupDelay, delay(e)
	case kind.Held:
		return groupDelay, fmt.Sprintf("In %s, stop a goroutine at %s, %s. It is in %s.", e.Proc, code(e.Str("position")), e.Str("when"), code(e.Str("place")))
	case kind.Released:
		return groupDelay, fmt.Sprintf("In %s, let the goroutine at %s go on.", e.Proc, code(e.Str("position")))
	case kind.SetupStep:
		return groupFault, "Arrange that " + campaign.Markdown(strings.TrimSpace(e.Proc+" "+e.Text)) + "."
	case kind.Fault:
		return fault(e)
	case kind.Link:
		return groupFault, r.links(i)
	case kind.Ended:
		if !r.isServer(e.Proc) {
			return groupFault, ""
		}
		if e.Str("how") == "power" {
			return groupFault, "Cut the power of " + e.Proc + "." + r.losses(i)
		}
	}
	return groupFault, action(e)
}

// action returns the step for an event that needs no other events.
func action(e *record.Event) string {
	switch {
	case e.Kind == kind.Ended && (e.Str("how") == "crash" || e.Str("how") == "removal"):
		return "`kill -9` " + e.Proc + "."
	case e.Kind == kind.Signalled && e.Str("signal") == "SIGTERM":
		return "Send SIGTERM to " + e.Proc + "."
	case e.Kind == kind.Paused && e.Int("frozen") != 0:
		return "Send SIGSTOP to " + e.Proc + ". Hold back the other servers' packets to it until just after SIGCONT, so that clients reach it first."
	case e.Kind == kind.Paused:
		return "Send SIGSTOP to " + e.Proc + "."
	case e.Kind == kind.Resumed:
		return "Send SIGCONT to " + e.Proc + "."
	case e.Kind == kind.Led:
		return "Wait until " + e.Proc + " is the leader."
	case e.Kind == kind.Operated:
		return map[string]string{
			"retire":    "Remove " + e.Proc + " from the members of the cluster.",
			"reinstate": "Keep " + e.Proc + " as a member, or add it again.",
			"replace":   "Replace " + e.Proc + " by a new member on the same host, and add that to the cluster.",
			"rejoined":  "Add " + e.Proc + " to the members of the cluster again.",
		}[e.Str("action")]
	case e.Kind == kind.DiskWiped:
		return "Delete all data of " + e.Proc + "."
	case e.Kind == kind.DiskCorrupted:
		return fmt.Sprintf("On %s, corrupt the bytes %d to %d of %s.", e.Proc, e.Int("from"), e.Int("to"), code(e.Str("file")))
	case e.Str("unsynced") != "":
		return fmt.Sprintf("On %s, let the `fsync` of %s fail.", e.Proc, code(e.Str("unsynced")))
	case e.Kind == kind.Panicked, e.Str("exemption") != "":
		line, _, _ := strings.Cut(e.Str("reason"), "\n")
		return fmt.Sprintf("See %s report %s.", e.Proc, code(shortened(line)))
	}
	return ""
}

func (r *report) start(e *record.Event) (group, string) {
	if !r.isServer(e.Proc) {
		return groupFault, ""
	}
	before := r.startBefore(e)
	if before == nil {
		return groupAlways, "Start " + e.Proc + "."
	}
	g, text := groupFault, "Start "+e.Proc+" again"
	if !slices.Equal(e.Strs("versions"), before.Strs("versions")) {
		g, text = groupAlways, text+", now built from "+codes(e.Strs("versions"))
	}
	if shellLine(e) != shellLine(before) {
		text += ", now as " + code(shellLine(e))
	}
	return g, text + "."
}

// partOf returns another event of the same operation, or an empty event.
func (r *report) partOf(e *record.Event, kind string) *record.Event {
	return cmp.Or(r.calls[call{client: e.Proc, kind: kind, number: e.Int("number")}], new(record.Event))
}

func (r *report) request(e *record.Event) (group, string) {
	sent, done, failed := r.partOf(e, kind.Request), r.partOf(e, kind.Completed), r.partOf(e, kind.Failed)
	what := code(shortened(e.Str("what")))
	if whole := sent.Str("request"); whole != "" {
		what += " as " + code(shortened(whole))
	}
	text := fmt.Sprintf("Send %s to %s (%s#%d). ", what, cmp.Or(sent.Str("server"), e.Str("asked"), "a server"), e.Proc, e.Int("number"))
	isOfOperator := sent.Int("operator") != 0 // such an operation has several requests, to several servers
	if isOfOperator {
		text = fmt.Sprintf("As the operator, begin %s (%s#%d). ", what, e.Proc, e.Int("number"))
	}
	switch {
	case done.Kind != "" && isOfOperator:
		return groupRequest, text + fmt.Sprintf("It ends at %s: %s.", seconds(done.At), code(shortened(done.Str("answer"))))
	case done.Kind != "":
		return groupRequest, text + fmt.Sprintf("Result from %s at %s: %s.", campaign.Markdown(done.Str("server")), seconds(done.At), code(shortened(done.Str("answer"))))
	case failed.Kind != "":
		return groupUnanswered, text + fmt.Sprintf("Error at %s: %s.", seconds(failed.At), code(failed.Str("error")))
	case r.partOf(e, kind.Abandoned).Int("failed") != 0:
		return groupUnanswered, text + "It fails without effect."
	case r.partOf(e, kind.Abandoned).Kind != "":
		return groupUnanswered, text + "The client gives up, and the outcome is unknown."
	}
	return groupUnanswered, text + "It has no response by the end of the run."
}

func delay(e *record.Event) string {
	passages := "once"
	if e.Int("times") > 1 {
		passages = fmt.Sprintf("for up to %d passages", e.Int("times"))
	}
	return fmt.Sprintf("In %s, sleep %s at %s, before the operation there, %s. It is in %s.", e.Proc, millis(e.Int("for")), code(e.Str("position")), passages, code(e.Str("place")))
}

// fault leaves out the faults whose effects are steps. It quotes the description of a fault that has no words here.
func fault(e *record.Event) (group, string) {
	who, length := strings.Join(e.Strs("strikes"), ", "), millis(e.Int("for"))
	switch e.Str("name") {
	case "crash-at", "power-at", "term-at", "blackout", "crash-loop", "pause", "goroutine", "hold-goroutine", "upgrade", "depose", "sync-fails",
		"isolate", "split", "cut", "partition", "repartition", "torn", "names", "landed", "early-size", "early-pages",
		"elect", "ask-old-leader", "take-holders", "minority-cut", "minority-kill", "minority-power",
		"race-term", "race-election", "race-vote", "race-write", "race-install", "race-stop":
		return groupFault, ""
	case "stall":
		return groupFault, fmt.Sprintf("On %s, let no `fsync` return for %s.", who, length)
	case "slow-sync":
		return groupNoise, fmt.Sprintf("On %s, delay one `fsync` by %s.", who, length)
	}
	text := "Arrange that " + campaign.Markdown(e.Text) + "."
	if e.Int("message") != 0 {
		return groupNoise, text
	}
	return groupFault, text
}

// links returns one step for all links that change together, at the first of them.
func (r *report) links(first int) string {
	if first > 0 && r.Events[first-1].Kind == kind.Link {
		return ""
	}
	changed := r.Events[first:]
	if end := slices.IndexFunc(changed, func(e record.Event) bool { return e.Kind != kind.Link }); end >= 0 {
		changed = changed[:end]
	}
	var ways [2][]string // by the value cut
	for i, e := range changed {
		cut, to := e.Int("cut"), e.Str("to")
		back := slices.IndexFunc(changed, func(b record.Event) bool { return b.Proc == to && b.Str("to") == e.Proc && b.Int("cut") == cut })
		if back < 0 {
			ways[cut] = append(ways[cut], "from "+e.Proc+" to "+to)
		} else if back > i {
			ways[cut] = append(ways[cut], "between "+e.Proc+" and "+to)
		}
	}
	var parts []string
	for cut, verb := range []string{"Unblock", "Block"} {
		if len(ways[cut]) > 0 {
			parts = append(parts, verb+" traffic "+strings.Join(ways[cut], ", ")+".")
		}
	}
	return strings.Join(parts, " ")
}
