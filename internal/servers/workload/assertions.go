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
	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/counters"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// assertionCheck takes the assertions and milestones of all programs, those of the Antithesis SDK included.
type assertionCheck struct {
	idleCheck
	own        *ownCheck
	agreements agreements
}

func newAssertionCheck(base idleCheck, earlier []check) check {
	return &assertionCheck{idleCheck: base, own: checkOf[*ownCheck](earlier)}
}

func (ch *assertionCheck) takeMessage(who sim.ProcID, m *messages.Message) bool {
	switch {
	case m.Is == "assertion":
		ch.assertion(who, m.Name, m.Text)
	case m.Is == "agree" && len(m.Args) == 2:
		ch.agree(who, m.Name, m.Args[0], m.Args[1])
	case m.Is == "milestone":
		ch.milestone(who, m.Name, "milestone", m.Name, "mark", -1)
		ch.countUnlisted(m.Name)
	default:
		return false
	}
	return true
}

// assertion takes an assertion that has failed. Its name makes the rule, which has only some of its words,
// and the mark. So a campaign tells failed assertions apart.
func (ch *assertionCheck) assertion(who sim.ProcID, name, details string) {
	text := fmt.Sprintf("fails the assertion %.200q", name)
	if details != "" {
		text += fmt.Sprintf(": %.500s", details)
	}
	if slices.Contains(ch.Plan.Ignored, name) {
		ch.counts.ignored++
		ch.config.Run.Exempt(checker.ExemptIgnoredAssertion)
		ch.note(who, kind.Told, text+" ("+ch.config.File+" says to ignore it)")
		return
	}
	ch.note(who, kind.Told, text, "mark", 1)
	if ch.config.Trial != nil && ch.own.Judges(who) {
		ch.own.trial.verdict += text
		return
	}
	v := ch.Violation(checker.Crash, "assertion-"+cmp.Or(workplan.Slug(name), "without-name"), 0, stage.NameOf(who)+" "+text)
	if name != "" {
		v.Mark = logs.Shortened(name)
	}
	if id := int(who) - int(stage.ClientBase); id < 1 {
		v.Node = uint64(who)
	} else if id <= len(ch.clients) && ch.clients[id-1].current != nil {
		v.Against = v.Against.With(uint64(id), ch.clients[id-1].begun)
	}
	ch.config.Run.Findings.Add(v)
}

// mostAssertions bounds the counters of a program that puts values into names.
const mostAssertions = 1000

// noteAssertion counts an assertion that some run must meet.
func (ch *assertionCheck) noteAssertion(name string, met bool) {
	if ch.counts.met == nil {
		ch.counts.met = make(map[string]bool)
	}
	if before, known := ch.counts.met[name]; known || len(ch.counts.met) < mostAssertions {
		ch.counts.met[name] = before || met
	}
}

// assertionCounters returns a counter for each assertion, which is 1 if the run has met it, and those of countUnlisted.
func (ch *assertionCheck) assertionCounters() (all []counters.OwnCount) {
	for _, name := range ch.config.Assertions {
		ch.noteAssertion(name, false)
	}
	for _, name := range slices.Sorted(maps.Keys(ch.counts.met)) {
		c := counters.OwnCount{Group: kind.GroupAssertions, Name: kind.AssertionPrefix + sim.Printable(logs.Shortened(name)), Doc: "runs that reached the assertion, or in which a Sometimes was true"}
		if ch.counts.met[name] {
			c.Count = 1
		}
		all = append(all, c)
	}
	for _, name := range slices.Sorted(maps.Keys(ch.counts.unlisted)) {
		all = append(all, counters.OwnCount{Group: kind.GroupUnlisted, Name: name, Count: ch.counts.unlisted[name], Doc: "times that a program reported it"})
	}
	return all
}

func (ch *assertionCheck) milestone(who sim.ProcID, name string, values ...any) {
	ch.counts.milestones++
	ch.config.Cluster.Reached(who, name)
	if at := ch.listedAt(name); at >= 0 {
		ch.counts.named[at]++
	}
	if ch.listens() {
		ch.note(who, kind.Situation, fmt.Sprintf("reaches the milestone %.200q", name), append(values, "name", workplan.Slug(name))...)
	}
}

// listedAt returns the position of the listed milestone that has the counter of a name, or -1.
func (ch *assertionCheck) listedAt(name string) int {
	return slices.IndexFunc(ch.Plan.Milestones, func(listed string) bool { return listed == name || workplan.Slug(listed) == workplan.Slug(name) })
}

// countUnlisted gives a milestone a counter of its own, unless the plan has one.
func (ch *assertionCheck) countUnlisted(name string) {
	if ch.listedAt(name) >= 0 {
		return
	}
	if ch.counts.unlisted == nil {
		ch.counts.unlisted = map[string]uint64{}
	}
	name = kind.MilestonePrefix + sim.Printable(logs.Shortened(name))
	if ch.counts.unlisted[name] == 0 && len(ch.counts.unlisted) >= mostAssertions {
		name = kind.FurtherMilestones
	}
	ch.counts.unlisted[name]++
}

func counterName(milestone string) string {
	return "milestone_" + strings.ReplaceAll(workplan.Slug(milestone), "-", "_")
}

// cgoAssertion fails at each start of a program that has the SDK and no cgo. It is about the build for
// Antithesis, and says nothing about the program.
const cgoAssertion = "Go application under test compiled with CGO enabled"

// antithesis takes a line of the Antithesis SDK. Its other lines, such as events, mean nothing here.
func (ch *assertionCheck) antithesis(who sim.ProcID, line []byte) {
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
		ch.noteAssertion(name, a.Hit && (a.Condition || a.Type != "Sometimes"))
	}
	switch {
	case !a.Hit: // a catalogue of the SDK's instrumentor
	case a.Type == "Unreachable", !a.Condition && (a.Type == "Always" || a.Type == "AlwaysOrUnreachable"):
		details := fmt.Sprintf("%s at %s:%d", a.Type, path.Base(a.Location.File), a.Location.Line)
		if len(a.Details) > 0 && string(a.Details) != "null" {
			details += ", " + string(a.Details)
		}
		ch.assertion(who, name, details)
	case a.Type == "Reachable", a.Condition && a.Type == "Sometimes":
		ch.milestone(who, name)
	}
}

// hadWork cannot know more, because an assertion that holds sends no message.
func (ch *assertionCheck) hadWork(*evidence.Counts) bool { return true }
