package workload

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/kind"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// assertion takes an assertion that has failed. Its name makes the rule, so that a campaign tells failed
// assertions apart.
func (w *Workload) assertion(who sim.ProcID, name, details string) {
	text := fmt.Sprintf("fails the assertion %.200q", name)
	if details != "" {
		text += fmt.Sprintf(": %.500s", details)
	}
	if slices.Contains(w.plan.ignored, name) {
		w.counts.ignored++
		w.config.Run.Exempt(checker.ExemptIgnoredAssertion)
		w.note(who, kind.Told, text+" (cluster.toml says to ignore it)")
		return
	}
	w.note(who, kind.Told, text, "mark", 1)
	v := w.violation(checker.Crash, "assertion-"+cmp.Or(slug(name), "without-name"), 0, stage.NameOf(who)+" "+text)
	if id := int(who) - int(stage.ClientBase); id < 1 {
		v.Node = uint64(who)
	} else if id <= len(w.clients) && w.clients[id-1].current != nil {
		v.Against = v.Against.With(uint64(id), w.clients[id-1].begun)
	}
	w.config.Run.Findings.Add(v)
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
	if json.Unmarshal(line, &l) != nil || !a.Hit || a.ID == cgoAssertion {
		return
	}
	switch name := cmp.Or(a.Message, a.ID); {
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
