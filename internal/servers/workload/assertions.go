package workload

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/stage"
	"raftsim/scenarios/world"
	"raftsim/sim"
)

// assertion takes an assertion that has failed. Its name makes the rule, which has only some of its words,
// and the mark. So a campaign tells failed assertions apart.
func (w *Workload) assertion(who sim.ProcID, name, details string) {
	text := fmt.Sprintf("fails the assertion %.200q", name)
	if details != "" {
		text += fmt.Sprintf(": %.500s", details)
	}
	if slices.Contains(w.plan.ignored, name) {
		w.counts.ignored++
		w.config.Run.Exempt(checker.ExemptIgnoredAssertion)
		w.note(who, kind.Told, text+" ("+w.config.File+" says to ignore it)")
		return
	}
	w.note(who, kind.Told, text, "mark", 1)
	if w.config.Trial != nil && w.Judges(who) {
		w.trial.verdict += text
		return
	}
	v := w.violation(checker.Crash, "assertion-"+cmp.Or(slug(name), "without-name"), 0, stage.NameOf(who)+" "+text)
	if name != "" {
		v.Former, v.Mark = v.Identity(), logs.Shortened(name)
	}
	if id := int(who) - int(stage.ClientBase); id < 1 {
		v.Node = uint64(who)
	} else if id <= len(w.clients) && w.clients[id-1].current != nil {
		v.Against = v.Against.With(uint64(id), w.clients[id-1].begun)
	}
	w.config.Run.Findings.Add(v)
}

// mostAssertions bounds the counters of a program that puts values into names.
const mostAssertions = 1000

// noteAssertion counts an assertion that some run must meet.
func (w *Workload) noteAssertion(name string, met bool) {
	if w.counts.met == nil {
		w.counts.met = make(map[string]bool)
	}
	if before, known := w.counts.met[name]; known || len(w.counts.met) < mostAssertions {
		w.counts.met[name] = before || met
	}
}

// assertionCounters returns a counter for each assertion, which is 1 if the run has met it.
func (w *Workload) assertionCounters() (all []world.OwnCount) {
	for _, name := range w.config.Assertions {
		w.noteAssertion(name, false)
	}
	for _, name := range slices.Sorted(maps.Keys(w.counts.met)) {
		c := world.OwnCount{Group: kind.GroupAssertions, Name: kind.AssertionPrefix + sim.Printable(logs.Shortened(name)), Doc: "runs that reached the assertion, or in which a Sometimes was true"}
		if w.counts.met[name] {
			c.Count = 1
		}
		all = append(all, c)
	}
	return all
}

func (w *Workload) milestone(who sim.ProcID, name string) {
	if w.counts.milestones++; w.config.Reached != nil {
		w.config.Reached(who, name)
	}
	if at := slices.Index(w.plan.milestones, name); at >= 0 {
		w.counts.named[at]++
	}
	if w.listens() {
		w.note(who, kind.Situation, fmt.Sprintf("reaches the milestone %.200q", name), "name", slug(name))
	}
}

func counterName(milestone string) string {
	return "milestone_" + strings.ReplaceAll(slug(milestone), "-", "_")
}

// cgoAssertion fails at each start of a program that has the SDK and no cgo. It is about the build for
// Antithesis, and says nothing about the program.
const cgoAssertion = "Go application under test compiled with CGO enabled"

// antithesis takes a line of the Antithesis SDK. Its other lines, such as events, mean nothing here.
func (w *Workload) antithesis(who sim.ProcID, line []byte) {
	var l struct {
		Assert struct {
			ID, Message    string
			Type           string `json:"display_type"`
			Hit, Condition bool
			Location       struct {
				File string
				Line int `json:"begin_line"`
			}
			Details json.RawMessage
		} `json:"antithesis_assert"`
	}
	a := &l.Assert
	if json.Unmarshal(line, &l) != nil || a.ID == cgoAssertion {
		return
	}
	name := cmp.Or(a.Message, a.ID)
	if a.Type == "Always" || a.Type == "Sometimes" || a.Type == "Reachable" {
		w.noteAssertion(name, a.Hit && (a.Condition || a.Type != "Sometimes"))
	}
	switch {
	case !a.Hit: // a catalogue of the SDK's instrumentor
	case a.Type == "Unreachable", !a.Condition && (a.Type == "Always" || a.Type == "AlwaysOrUnreachable"):
		details := fmt.Sprintf("%s at %s:%d", a.Type, path.Base(a.Location.File), a.Location.Line)
		if len(a.Details) > 0 && string(a.Details) != "null" {
			details += ", " + string(a.Details)
		}
		w.assertion(who, name, details)
	case a.Type == "Reachable", a.Condition && a.Type == "Sometimes":
		w.milestone(who, name)
	}
}
