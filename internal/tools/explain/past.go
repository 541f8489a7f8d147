package explain

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// history is a record, seen from one of its findings.
type history struct {
	*record.Record
	finding *record.Finding
	shows   *record.Event
	before  []record.Event // the events up to the end of the step that shows the violation
	past    []bool         // for each of them: it can have had a part in the violation
	against []uint64       // the numbers of the events that the violation contradicts
	waiting []operationID  // the operations that wait at a standstill
	numbers []string       // that make a log line one about the violation
	named   []operationID  // the operations that contradict each other
	tie     bool           // it is not known which of two answers is wrong
	words   *vocabulary
	names   []string // of the things that the violation is about
	damages []uint64 // the numbers of the events of findDamages

	snapshotSteps []uint64 // the numbers of the events that history.snapshots has named
}

func newHistory(r *record.Record, f *record.Finding) *history {
	h := &history{Record: r, finding: f, against: slices.Clone(f.Contradicts)}
	h.showAt(r.Index(f.Shows))
	h.tie = slices.ContainsFunc(h.against, func(number uint64) bool {
		e := h.Event(number)
		return e != nil && e.Kind == kind.Differed && e.Int("odd") == 0
	})
	for i := range r.Events {
		if e := &r.Events[i]; e.Kind == kind.Waits && e.At == h.shows.At && e.Int("number") > 0 && f.Property == checker.Liveness {
			h.waiting = append(h.waiting, operationOf(e))
		}
	}
	return h
}

// showAt makes the event at a position the one that shows the violation.
func (h *history) showAt(i int) {
	h.shows, h.before = &h.Events[i], h.Events[:h.endOfStep(i)+1]
}

// endOfStep returns the position of the last event of the step that has the event at position i.
func (h *history) endOfStep(i int) int {
	for i+1 < len(h.Events) && sameStep(&h.Events[i], &h.Events[i+1]) {
		i++
	}
	return i
}

func sameStep(a, b *record.Event) bool {
	return a.Step == b.Step && a.At == b.At && (a.Step > 0 || a.Cause == b.Cause || a.Number == b.Cause)
}

// firstOfStep returns the event that began the step of an event, or nil if that is not known.
func (h *history) firstOfStep(e *record.Event) *record.Event {
	for e != nil && e.Step > 0 {
		cause := h.Event(e.Cause)
		if cause == nil || cause.Step != e.Step || cause.Number >= e.Number {
			return e
		}
		e = cause
	}
	return nil
}

func (h *history) isServer(proc string) bool { return h.Role(proc) == "server" }

func (h *history) servers() (names []string) {
	for _, p := range h.Processes {
		if p.Role == "server" {
			names = append(names, p.Name)
		}
	}
	return names
}

// aboutAll reports whether the violation is about all processes, and not about a step of one of them.
func (h *history) aboutAll() bool {
	first := h.firstOfStep(h.shows)
	return h.shows.Proc == "" && (first == nil || first.Proc == "") || first != nil && first.Proc == "" ||
		h.shows.Kind == kind.Violation && h.afterRun() || h.finding.Property == checker.Liveness
}

// afterRun reports whether a judge found the violation when the run was over.
func (h *history) afterRun() bool {
	return h.shows.Kind == kind.Violation && h.finding.Step == 0 && h.finding.At == 0
}

// actor returns the process that shows the violation, or "".
func (h *history) actor() string {
	if first := h.firstOfStep(h.shows); h.shows.Proc == "" && first != nil {
		return first.Proc
	}
	return h.shows.Proc
}

// findPast marks the causal past of the violation, and of the events that it contradicts.
func (h *history) findPast() {
	h.past = make([]bool, len(h.before))
	mark := func(number uint64) {
		at := h.Index(number)
		if at < 0 || at >= len(h.before) {
			return
		}
		// A step is one action, although a message may leave before the step's other events are written.
		for i, end := at, h.endOfStep(at); i <= end && i < len(h.before); i++ {
			h.past[i] = h.past[i] || h.before[i].Proc == h.before[at].Proc && h.before[i].Proc != "" || i == at
		}
	}
	for _, number := range h.against {
		mark(number)
	}
	reached, all := map[string]bool{h.actor(): true}, h.aboutAll()
	for i := len(h.before) - 1; i >= 0; i-- {
		e := &h.before[i]
		if h.past[i] = h.past[i] || e.Proc != "" && (all || reached[e.Proc]); !h.past[i] {
			continue
		}
		reached[e.Proc] = true
		if e.Kind == kind.Completed && h.System == realServers { // the record has no packets of bulk clients
			reached[e.Str("server")] = true
		}
		if cause := h.Index(e.Cause); cause >= 0 && cause < i && !h.past[cause] && e.Kind != kind.Lost { // a lost message causes nothing
			mark(e.Cause)
		}
	}
	for i := range h.before {
		if e := &h.before[i]; e.Proc == "" && e.Kind != kind.Step {
			cause := h.Index(e.Cause)
			h.past[i] = cause < 0 || cause >= i || h.past[cause] || h.before[cause].Proc == ""
		}
	}
}

// steps returns the steps of the past.
func (h *history) steps() (all []uint64) {
	for i := range h.before {
		e := &h.before[i]
		if sentOnly := e.Kind == kind.Lost && e.Value("line") == nil; h.past[i] && !sentOnly && e.Step > 0 && (len(all) == 0 || all[len(all)-1] != e.Step) {
			all = append(all, e.Step)
		}
	}
	return all
}

// tells reports whether a reader may want to know of an event. Messages, timers and states show in what
// the processes do.
func tells(e *record.Event) bool {
	switch e.Kind {
	case kind.Step, kind.Sent, kind.Delivered, kind.Lost, kind.Link, kind.State, kind.Violation, kind.Waits, kind.Paused, kind.Inspected, kind.Differed:
		return false
	case kind.Situation:
		return e.Str("milestone") != ""
	case kind.BlockedWrite, kind.ShortRead: // most are harmless; see shortfalls
		return false
	case kind.Log:
		return e.Text != "" && (e.Int("mark") >= 0 || e.Int("info") > 0) // not the traceback of a panic
	}
	return e.Text != ""
}

const faultsEnd = "all faults end: from here on, the cluster must make progress"

// firstStarts is the time in which all servers start, in every run.
const firstStarts = sim.Time(100 * time.Millisecond)

// events returns the past without the violation. All that a process does in one step is one event, except
// for its log lines, the beginnings and ends of its operations, and what happens to its files.
func (h *history) events() (all []Event) {
	var before *record.Event
	ended := make(map[string]bool)
	all = make([]Event, 0, h.countTold()+2) // with the end of the faults, and the violation
	for i := range h.before {
		e := &h.before[i]
		if e.Kind == kind.Ended {
			ended[e.Proc] = true
		}
		if e.Kind == kind.Step && e.Str("what") == "faults-end" {
			all, before = append(all, Event{Number: e.Number, At: e.At, Text: faultsEnd, traits: traits{mark: 1}}), nil
		}
		isViolation := e == h.shows && e.Kind == kind.Completed || e.Kind == kind.Panicked && e.Proc == h.shows.Proc && sameStep(e, h.shows)
		if !h.past[i] || !tells(e) || isViolation || e.Kind == kind.Started && e.At < firstStarts && !ended[e.Proc] {
			continue
		}
		if h.staysPaused(i) {
			continue
		}
		one := h.event(e)
		isSameAction := before != nil && before.Proc == e.Proc && sameStep(before, e)
		if isSameAction && h.joins(before) && h.joins(e) &&
			(before.Kind != e.Kind || !one.Contradicted && !all[len(all)-1].Contradicted) { // a long list must not hide it
			all[len(all)-1].add(&one)
		} else {
			all = append(all, one)
		}
		before = e
	}
	return all
}

// countTold returns the number of events of the past that a reader may want to know of.
func (h *history) countTold() (n int) {
	for i := range h.before {
		if h.past[i] && tells(&h.before[i]) {
			n++
		}
	}
	return n
}

// staysPaused reports whether the event at position i ends only one of several pauses of a real server.
func (h *history) staysPaused(i int) bool {
	e := &h.Events[i]
	if e.Kind != kind.Resumed || h.System != realServers {
		return false
	}
	later := h.Events[i+1:]
	next := slices.IndexFunc(later, func(l record.Event) bool {
		return l.Proc == e.Proc && slices.Contains([]string{kind.State, kind.Paused, kind.Resumed}, l.Kind)
	})
	return next >= 0 && later[next].Kind == kind.Resumed
}

func (h *history) joins(e *record.Event) bool {
	switch e.Kind {
	case kind.Ended, kind.Resumed:
		return h.System != realServers
	case kind.Log, kind.Fault, kind.DiskWiped, kind.Invoked, kind.Completed, kind.Abandoned:
		return false
	}
	return e.Str("file") == "" && !isRedirect(e) && !kind.IsSnapshotStep(e.Kind)
}

// add appends what the same step has done next.
func (e *Event) add(next *Event) {
	e.Text += "; " + next.Text
	e.same += next.same
	e.of = cmp.Or(e.of, next.of)
	e.Contradicted = e.Contradicted || next.Contradicted
	e.mark, e.life, e.subject = max(e.mark, next.mark), e.life || next.life, e.subject || next.subject
	e.operation, e.end = e.operation && next.operation, false
	e.leads = e.leads || next.leads
}

// late is the time after which a message is so old that a reader should know it.
const late = sim.Time(50 * time.Millisecond)

// event returns an event of the record as one of an explanation.
func (h *history) event(e *record.Event) Event {
	one := Event{
		Number: e.Number, At: timeOf(e), Text: sim.Printable(e.Text), Log: e.Kind == kind.Log, Contradicted: slices.Contains(h.against, e.Number),
		traits: traits{same: e.Kind + e.Text, server: h.isServer(e.Proc), mark: e.Int("mark"), subject: h.isSubject(e)},
	}
	one.life = e.Str("file") != ""
	if one.subject && slices.Contains(h.named, operationOf(e)) {
		one.of = operationOf(e)
	}
	if e.Proc != "" {
		one.Procs = []string{e.Proc}
	}
	switch e.Kind {
	case kind.Fault:
		one.Text += h.fileOfSync(e) + h.endsEarly(e)
		one.major = len(h.struckBy(e)) > 0 && !h.detailsPowerLoss(e)
		one.Disturbance, one.Procs, one.fault = true, e.Strs("strikes"), e.Str("name")
		one.server = len(one.Procs) > 0 && !slices.ContainsFunc(one.Procs, func(name string) bool { return !h.isServer(name) })
		return one
	case kind.Started, kind.Ended, kind.Panicked, kind.DiskWiped:
		one.life, one.end, one.wipe = true, e.Kind == kind.Ended, e.Kind == kind.DiskWiped
		one.power = e.Str("how") == "power"
		one.matters = one.wipe && mentions(h.finding.Detail, e.Strs("holds")...)
	case kind.DiskLoss, kind.DiskCorrupted:
		one.life, one.loss, one.matters = true, true, slices.Contains(h.damages, e.Number)
		one.torn = e.Int("damaged") > 0 && e.Int("reverted") == 0
		one.name = len(h.damages) == 0 && min(e.Int("had"), e.Int("has")) < 0
	case kind.Led:
		one.leads = true
	case kind.Log:
		one.continues = e.Int("like") == 0 && strings.IndexAny(e.Text, " \t") == 0
		one.Text = withoutTime(one.Text)
		one.same, one.matters, one.foreign = shape(one.Text), mentions(one.Text, h.names...), h.isForeign(one.Text)
	case kind.Resumed, "goroutine": // the fault has said that a goroutine stands still
		one.mark, one.resumes = -1, e.Kind == kind.Resumed
	case kind.Failed:
		one.operation, one.failed, one.mark = true, true, -1
	case kind.Invoked, kind.Handled, kind.Completed, kind.Abandoned:
		one.operation = true
	case kind.Told:
		one.operation = isRedirect(e)
	}
	if first := h.firstOfStep(e); first != nil && first.Kind == kind.Delivered && first.Proc == e.Proc {
		one.From = first.Str("from")
		one.fromServer = h.isServer(one.From)
		isMessage := !sentences.IsPacket(first.Str("type")) // a program need not act on the packet that wakes it
		if sent := h.Event(first.Cause); isMessage && sent != nil && first.At-sent.At >= late {
			one.Sent = sent.At
		}
	}
	return one
}

// detailsPowerLoss reports whether a fault only says what the power loss before it does to a file.
func (h *history) detailsPowerLoss(fault *record.Event) bool {
	for i := h.Index(fault.Number); i >= 0 && h.Events[i].At == fault.At; i-- {
		if e := &h.Events[i]; e.Kind == kind.Ended && slices.Contains(fault.Strs("strikes"), e.Proc) {
			return true
		}
	}
	return false
}

// isSubject reports whether an event is about the entry or an operation that the violation names.
func (h *history) isSubject(e *record.Event) bool {
	index := int64(h.finding.Against.Index)
	if e.Kind == kind.Log {
		return len(h.numbers) > 0 && slices.ContainsFunc(numbersIn(withoutTime(e.Text)), func(n string) bool { return slices.Contains(h.numbers, n) })
	}
	return index > 0 && !kind.IsSnapshotStep(e.Kind) && (e.Int("index") == index || e.Int("first") <= index && index <= e.Int("last")) ||
		slices.Contains(h.named, operationOf(e)) || slices.Contains(h.waiting, operationOf(e))
}
