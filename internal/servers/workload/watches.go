package workload

// The operation watch opens a stream, which outlives it. A client has two. The lasting one spans faults, and the next watch
// after its end resumes it. Any other watch replaces the second stream, and starts where operations have just been.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/check/watches"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// Watch is the optional operation that opens a stream of events.
const Watch = "watch"

const (
	lastingSlot = iota
	briefSlot
)

// stream is what a watch has received.
type stream struct {
	watches.Stream
	by         *operation
	steps      []uint64 // of the events
	changes    uint64   // the number of those of the workload's keys
	value      string   // of the last of these
	last       uint64   // their highest position
	heardAt    sim.Time // of the last one
	message    string   // the last one
	end        string   // the error; "" while it is open
	compacted  bool
	keepsAlive bool

	operationsAtEnd int
	faultsAtEnd     uint64
}

// watching is the state of all watches of a run.
type watching struct {
	streams []*stream
	sample  string   // a message, if possible with events
	overdue *overdue // nil unless a watch has not caught up
	checked uint64   // events

	hasProgress    bool
	compactsItself bool // a server has refused a position that no client has compacted
	excusesSilence bool // of a stream whose connection may be dead
}

// watcher is that of one client.
type watcher struct {
	slots  [2]*stream
	oneKey bool
	catchUp
}

// planWatches gives Watch to every run, because the clients end with it.
func (p *Plan) planWatches() *SettingError {
	if !p.has(Watch) {
		return nil
	}
	v := &p.verbs[position(p.verbs, Watch)]
	v.always = !v.seldom
	if p.positions != ofStore && p.positions != ofKey {
		return wrong("positions", `must be "store" or "key" for the operation watch, which starts at the position of a write`)
	}
	return nil
}

// chooseWatch sets the start of a watch.
func (w *Workload) chooseWatch(o *operation) {
	if !o.is(Watch) {
		return
	}
	const moveOdds = 31 // one watch in so many moves the lasting stream, whose connection may be dead without a sign
	c := &w.clients[o.client-1]
	in := &requests.WatchInputs{Slot: briefSlot}
	switch lasting := c.watcher.slots[lastingSlot]; {
	case o.Final:
		in.From = c.finalStart(o.Key)
	case lasting == nil, lasting.end != "", o.Draw%moveOdds == 1:
		in.Slot, in.From = lastingSlot, c.resumeAt(o.Key)
	default:
		in.From = c.recentStart(o)
	}
	in.From = max(in.From, 1)
	if c.kind.positions.SendsAfter { // many servers read 0 as "now"
		in.From = max(in.From, 2)
	}
	s := &stream{Stream: watches.Stream{From: in.From}, by: o}
	c.watcher.slots[in.Slot] = s
	w.watching.streams = append(w.watching.streams, s)
	o.inputs.Watch = in
	o.details = fmt.Sprintf(" (from=%d)", in.From)
}

// scopeOf returns the key if the client watches single keys, and otherwise "".
func (c *client) scopeOf(key string) string {
	if c.watcher.oneKey || c.workload.plan.positions == ofKey {
		return key
	}
	return ""
}

// newestWrite returns the acknowledged write of a value with the highest position. The key "" stands for all.
func (w *Workload) newestWrite(key string) (write *operation, position uint64) {
	isWatched := func(name string) bool { return name == key || key == "" && w.hasKey(name) }
	for _, o := range slices.Backward(w.history) {
		at := o.results.Position
		if at == nil || *at <= position {
			continue
		}
		hasWritten := o.outcome == answered && !o.refused() && len(o.writtenValues()) > 0
		if hasWritten && slices.ContainsFunc(o.writtenKeys(), isWatched) {
			write, position = o, *at
		}
	}
	return write, position
}

// resumeAt returns the position after the lasting stream. It is at most that of the newest write, so that a long poll returns.
func (c *client) resumeAt(key string) uint64 {
	_, newest := c.workload.newestWrite(c.scopeOf(key))
	s := c.watcher.slots[lastingSlot]
	if s == nil || s.compacted || s.Key != c.scopeOf(key) {
		return newest
	}
	return min(max(s.From, s.last+1), newest)
}

// recentStart returns a position by the draw. The plainest one is that of the newest write.
func (c *client) recentStart(o *operation) uint64 {
	const choices, mostRecent = 8, 8
	w, scope := c.workload, c.scopeOf(o.Key)
	var named []uint64
	var deleted, compacted uint64
	for _, other := range w.history {
		isOfScope := scope == "" || other.Key == scope
		if isOfScope || w.plan.positions == ofStore {
			compacted = max(compacted, other.sentPosition())
		}
		if at := other.results.Position; at != nil && isOfScope && !other.is(Next) {
			named = append(named, *at)
			if other.verb.does == deletes {
				deleted = *at
			}
		}
	}
	_, newest := w.newestWrite(scope)
	back := int(o.Draw / choices)
	switch choice := o.Draw % choices; {
	case choice == 0, len(named) == 0:
		return newest
	case choice <= 3 && compacted > 0:
		return compacted + uint64(choice/3) // a server keeps either that position, or only the later ones
	case choice == 4:
		return cmp.Or(deleted, newest)
	case choice == 5:
		return newest + 1
	case choice != 7:
		back %= mostRecent
	}
	return named[len(named)-1-back%len(named)]
}

// sentPosition returns the RecentPosition that an operation has used, or 0.
func (o *operation) sentPosition() (sent uint64) {
	if o.outcome != failed && strings.Contains(o.details, RecentPosition+"=") {
		sent, _ = strconv.ParseUint(o.inputs.Values[RecentPosition], 10, 64)
	}
	return sent
}

// takeWatched takes a report about a stream.
func (w *Workload) takeWatched(who sim.ProcID, m *message) {
	var got requests.Watched
	err := json.Unmarshal(m.Answer, &got)
	c := w.clientOf(who)
	s := c.streamOf(m.Calls)
	switch {
	case err != nil || s == nil:
		w.misuse(who, "reports events outside of the operation watch: list that in workload.operations of %s", w.config.File)
		return
	case got.OneKey:
		s.Key, c.watcher.oneKey = s.by.Key, true
	case s.Key == "" && w.plan.positions != ofStore:
		w.misuse(who, `watches all keys: set positions = "store" under [workload], or use simclient.WatchKey`)
	}
	s.keepsAlive = s.keepsAlive || got.KeepsAlive
	s.message = cmp.Or(got.Message, s.message)
	if len(got.Message) > len(w.watching.sample) {
		w.watching.sample = got.Message
	}
	for _, e := range w.eventsOf(got) {
		w.addEvent(s, e)
	}
	if got.OwnError {
		w.unchecked = cmp.Or(w.unchecked, "raftsim's client cannot do watch: "+sim.Printable(got.End))
	}
	if got.End != "" {
		s.end, s.compacted = got.End, got.Compacted
		s.operationsAtEnd, s.faultsAtEnd = len(w.history), w.faults()
	}
	if w.listens() {
		c.noteWatched(s.by, got)
	}
}

// streamOf returns the stream of the operation that a message names, or nil. c may be nil.
func (c *client) streamOf(numbers []int64) *stream {
	if c == nil || len(numbers) != 1 {
		return nil
	}
	for _, s := range slices.Backward(c.workload.watching.streams) {
		if s.by.client == c.id && s.by.Number == uint64(numbers[0]) {
			return s
		}
	}
	return nil
}

// hasKey reports whether a key is one of those that the simulator chooses.
func (w *Workload) hasKey(name string) bool {
	key := numberAfter("k", name)
	return key >= 0 && key < w.transactionKeys()
}

func (w *Workload) eventsOf(got requests.Watched) (all []watches.Event) {
	for _, e := range got.Events {
		event := watches.Event{Key: e.Key, Value: e.Value, Position: e.Position, At: w.events}
		if !w.hasKey(e.Key) {
			event.Kind = watches.Foreign
		}
		all = append(all, event)
	}
	if got.Progress > 0 {
		all = append(all, watches.Event{Kind: watches.Progress, Position: got.Progress + 1})
	}
	return all
}

func (w *Workload) addEvent(s *stream, e watches.Event) {
	const mostOfOperation = 64 // a stream with more changes has a wrong one already
	most := mostOfOperation * len(w.history)
	switch {
	case e.Kind == watches.Change && s.changes <= uint64(most):
		s.changes++
		s.value, s.last, s.heardAt = e.Value, max(s.last, e.Position), w.now()
	case len(s.Events) > most:
		return
	case e.Kind == watches.Progress:
		w.watching.hasProgress = true
	case w.plan.positions != ofStore, e.Key == "", e.Position == 0: // it has no place in the order of the stream
		return
	}
	s.Events = append(s.Events, e)
	s.steps = append(s.steps, w.config.Run.Kernel.Steps())
}

func (c *client) noteWatched(o *operation, got requests.Watched) {
	var all []string
	for _, e := range c.workload.eventsOf(got) {
		all = append(all, eventText(e))
	}
	if got.End != "" {
		all = append(all, "its end: "+got.End)
	}
	if len(all) > 0 {
		text := fmt.Sprintf("gets from the watch %s: %s", o.name(), joined(all, ", "))
		c.workload.note(c.proc, kind.Told, text, "number", o.Number, "mark", -1)
	}
	if whole := cmp.Or(got.Message, strings.Join(all, ", ")); whole != "" && machinecopy.Of(c.workload.config.Run.Events) != nil {
		c.workload.note(c.proc, machinecopy.KindReceived, fmt.Sprintf("gets from the watch %s: %s", o.name(), whole))
	}
}

func eventText(e watches.Event) string {
	switch {
	case e.Kind == watches.Progress:
		return fmt.Sprint("a progress notification at ", e.Position-1)
	case e.Value == "":
		return fmt.Sprintf("the delete of %.60s at %d", sim.Printable(e.Key), e.Position)
	}
	return fmt.Sprintf("%.60s = %.60q at %d", sim.Printable(e.Key), e.Value, e.Position)
}
