package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Operation is an operation as its client saw it.
type Operation struct {
	Name   string // "c2#4"
	What   string // in the user's words: "set k0 17"
	Answer string
	// Ended is sim.Never if the outcome is unknown. The operation may then take effect at any later time.
	Began, Ended sim.Time
	Servers      []string // that handled it; the one that answered is the last
	Wrong        bool     // its answer shows the violation
	NoEffect     bool     // its client has counted it as without effect; Answer is the error
	Redirects    []Redirect
}

// Redirect is an answer after which a client has sent its request again.
type Redirect struct{ Server, Answer string }

// ownJudge is the rule of a judge that the user has written.
const ownJudge = "own-judge"

// operationID names an operation. The zero value names none.
type operationID struct {
	client string
	number int64
}

func (id operationID) String() string { return fmt.Sprintf("%s#%d", id.client, id.number) }

func idOf(client, seq uint64) operationID { return operationID{fmt.Sprint("c", client), int64(seq)} }

// operationOf returns the operation that an event concerns.
func operationOf(e *record.Event) operationID {
	if number := e.Int("number"); number > 0 {
		return operationID{cmp.Or(e.Str("client"), e.Proc), number}
	}
	return operationID{}
}

// operations returns the operations that contradict each other, and a sentence that says why. If they are
// others than the judge has named, it makes them the ones that the violation contradicts.
func (h *history) operations() (all []Operation, why string) {
	for _, o := range h.finding.Against.Operations {
		if o.Client != 0 {
			h.named = append(h.named, idOf(o.Client, o.Seq))
		}
	}
	// For a judge of the user, operations with the names read and write can mean anything.
	if h.finding.Property == checker.Linearizability && h.finding.At == 0 && h.finding.Rule != ownJudge {
		if found := contradiction(h.Accounts, h.named); found != nil && h.adopt(found.operations) {
			why = found.why
		}
	}
	why = cmp.Or(why, h.cycle())
	if h.finding.Rule == ownJudge && h.System == realServers {
		h.findTie()
	}
	for _, id := range h.named {
		if o, ok := h.operation(id); ok {
			all = append(all, o)
		}
	}
	slices.SortStableFunc(all, func(a, b Operation) int { return cmp.Compare(a.Began, b.Began) })
	return all, why
}

// cycle returns the proof of an anomaly of transactions, with a line for each dependency, or "".
func (h *history) cycle() string {
	var lines []string
	for i := range h.Events {
		if e := &h.Events[i]; e.Kind == kind.Anomaly && e.Str("name") == h.finding.Mark {
			lines = append(lines, sim.Printable(e.Text))
		}
	}
	return strings.Join(lines, "\n")
}

// findTie is for a judge that names several answers. Damage between two of them can make either one wrong, so the violation
// shows in the last one.
func (h *history) findTie() {
	var answers []int
	for _, number := range h.against {
		if at := h.Index(number); at >= 0 && h.Events[at].Kind == kind.Completed {
			answers = append(answers, at)
		}
	}
	if h.tie = len(answers) > 1; h.tie && h.shows.Kind == kind.Completed {
		h.showAt(slices.Max(answers))
	}
}

// adopt makes operations those that contradict each other. The first one has the wrong answer. It reports
// false if the record lacks that answer.
func (h *history) adopt(ids []operationID) bool {
	wrong := slices.IndexFunc(h.Events, func(e record.Event) bool { return e.Kind == kind.Completed && operationOf(&e) == ids[0] })
	if wrong < 0 {
		return false
	}
	h.showAt(wrong)
	h.named, h.against = ids, nil
	for i := range h.before {
		if e := &h.before[i]; (e.Kind == kind.Invoked || e.Kind == kind.Completed || e.Kind == kind.Abandoned) && slices.Contains(ids, operationOf(e)) {
			h.against = append(h.against, e.Number)
		}
	}
	return true
}

// operation collects the events of an operation. It reports false if the record lacks its beginning.
func (h *history) operation(id operationID) (o Operation, found bool) {
	o = Operation{Name: id.String(), Ended: sim.Never}
	noEffect := slices.ContainsFunc(h.Accounts, func(a checker.Account) bool { return a.Failed && idOf(a.Client, a.Seq) == id })
	handles := func(server string) {
		if server != "" && o.Ended == sim.Never {
			o.Servers = append(slices.DeleteFunc(o.Servers, func(name string) bool { return name == server }), server)
		}
	}
	for i := range h.Events {
		e := &h.Events[i]
		if e.Int("number") != id.number || operationOf(e) != id {
			continue
		}
		switch e.Kind {
		case kind.Invoked:
			o.What, o.Began, found = sim.Printable(e.Str("what")), timeOf(e), true
		case kind.Handled:
			handles(e.Proc)
		case kind.Told:
			if isRedirect(e) {
				handles(e.Str("server"))
				o.Redirects = append(o.Redirects, redirectOf(e))
			}
		case kind.Failed:
			if noEffect && h.System == realServers { // other clients make several attempts
				o.Answer, o.Ended, o.NoEffect = sim.Printable(e.Str("error")), e.At, true
			}
		case kind.Completed:
			handles(e.Str("server"))
			o.Answer, o.Ended, o.Wrong = sim.Printable(e.Str("answer")), e.At, e == h.shows && !h.tie
		}
	}
	return o, found
}

// timeOf returns when an event has happened. That of a bulk read comes only with its response.
func timeOf(e *record.Event) sim.Time { return cmp.Or(sim.Time(e.Int("began")), e.At) }

func isRedirect(e *record.Event) bool { return e.Kind == kind.Told && e.Value("redirect") != nil }

func redirectOf(e *record.Event) Redirect {
	return Redirect{Server: sim.Printable(e.Str("server")), Answer: sim.Printable(e.Str("redirect"))}
}

// redirectWords returns the words that follow an outcome. They name a repeated redirect once.
func redirectWords(all []Redirect) (text string) {
	for i, r := range all {
		if slices.Index(all, r) == i {
			text += fmt.Sprintf("; %s had redirected it with %s", r.Server, r.Answer)
		}
	}
	return text
}

// splitRequest returns the words that stand before an outcome, and those after it. Only the beginning of a long request
// stands before it.
func splitRequest(what string) (before, after string) {
	const most = 48 // bytes
	if len(what) <= most {
		return what, ""
	}
	before, _, _ = strings.Cut(what, " (") // options
	before, _, _ = strings.Cut(before, ": ")
	return clipped(before, most), "; in full: " + what
}
