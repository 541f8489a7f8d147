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

	"raftsim/internal/check/evidence"
	"raftsim/internal/check/watches"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// Watch is the optional operation that opens a stream of events.
const Watch = "watch"

// These are the values of Settings.Watches.
const (
	EveryChange  = "every-change"
	NewestChange = "newest-change"
)

const (
	lastingSlot = iota
	briefSlot
)

// stream is what a watch has received.
type stream struct {
	watches.Stream
	by         *operation
	steps      []uint64     // of the events
	changes    uint64       // the number of those of the workload's keys
	value      string       // of the last of these
	last       uint64       // their highest position
	lastBulk   uint64       // that of the bulk writes
	heardAt    sim.Time     // of the last event of both kinds
	message    string       // the last one
	end        string       // the error; "" while it is open
	seen       watches.Seen // only with Repeats
	compacted  bool
	keepsAlive bool

	operationsAtEnd int
	faultsAtEnd     uint64
}

// watchCheck checks that streams have the events of all writes, in their order.
type watchCheck struct {
	idleCheck
	positions *positionCheck
	watchers  []watcher // by client
	streams   []*stream
	sample    string   // a message, if possible with events
	late      *overdue // nil unless a watch has not caught up
	checked   uint64   // events

	hasProgress    bool
	compactsItself bool // a server has refused a position that no client has compacted
	excusesSilence bool // of a stream whose connection may be dead
}

func newWatchCheck(base idleCheck, earlier []check) check {
	return &watchCheck{idleCheck: base, positions: checkOf[*positionCheck](earlier), watchers: make([]watcher, len(base.clients))}
}

func watchOperations(model string) map[string]Answer {
	if model != "kv" {
		return nil
	}
	return map[string]Answer{Watch: AnyAnswer}
}

func (ch *watchCheck) of(c *client) *watcher { return &ch.watchers[c.id-1] }

// watcher has the streams of one client.
type watcher struct {
	slots  [2]*stream
	oneKey bool
	catchUp
}

// planWatches gives Watch to every run, because the clients end with it.
func (p *Plan) planWatches(s *Settings) *SettingError {
	const needsWatch = "is only for the operation watch of the model kv: add that operation, or remove this key"
	switch {
	case !slices.Contains([]string{"", EveryChange, NewestChange}, s.Watches):
		return wrong("watches", "must be %s or %s, not %q", EveryChange, NewestChange, s.Watches)
	case !p.has(Watch) && s.Watches != "":
		return wrong("watches", needsWatch)
	case !p.has(Watch) && s.WatchRepeats:
		return wrong("watch_repeats", needsWatch)
	case !p.has(Watch):
		return nil
	}
	p.watchesSkip = s.Watches == NewestChange
	p.watchesRepeat = s.WatchRepeats
	v := &p.verbs[position(p.verbs, Watch)]
	v.always = !v.seldom
	if p.positions != ofStore && p.positions != ofKey {
		return wrong("positions", `must be "store" or "key" for the operation watch, which starts at the position of a write`)
	}
	return nil
}

// watchPromises counts from the default, so that a record from before this key is the same. A negative level is also loose.
func (p *Plan) watchPromises(t *evidence.Tested) {
	if p.watchesSkip {
		t.AddPromise(evidence.Rules{"LIN/" + WrongWatch}, "workload.watches", -1)
	}
	if p.watchesRepeat {
		t.AddPromise(evidence.Rules{"LIN/" + WrongWatch}, "workload.watch_repeats", -1)
	}
}

// begin sets the start of a watch.
func (ch *watchCheck) begin(o *operation) {
	if !o.is(Watch) {
		return
	}
	const moveOdds = 31 // one watch in so many moves the lasting stream, whose connection may be dead without a sign
	c := &ch.clients[o.client-1]
	in := &requests.WatchInputs{Slot: briefSlot}
	switch lasting := ch.of(c).slots[lastingSlot]; {
	case o.Final:
		in.From = ch.finalStart(c, o.Key)
	case lasting == nil, lasting.end != "", o.Draw%moveOdds == 1:
		in.Slot, in.From = lastingSlot, ch.resumeAt(c, o.Key)
	default:
		in.From = ch.recentStart(c, o)
	}
	in.From = max(in.From, 1)
	if c.kind.positions.SendsAfter { // many servers read 0 as "now"
		in.From = max(in.From, 2)
	}
	s := &stream{Stream: watches.Stream{From: in.From, Skips: ch.plan.watchesSkip, Repeats: ch.plan.watchesRepeat}, by: o}
	ch.of(c).slots[in.Slot] = s
	ch.streams = append(ch.streams, s)
	o.inputs.Watch = in
	o.details = fmt.Sprintf(" (from=%d)", in.From)
}

// scopeOf returns the key if the client watches single keys, and otherwise "".
func (ch *watchCheck) scopeOf(c *client, key string) string {
	if ch.of(c).oneKey || ch.plan.positions == ofKey {
		return key
	}
	return ""
}

// resumeAt returns the position after the lasting stream. It is at most that of the newest write, so that a long poll returns.
func (ch *watchCheck) resumeAt(c *client, key string) uint64 {
	_, newest := ch.newestWrite(ch.scopeOf(c, key))
	s := ch.of(c).slots[lastingSlot]
	if s == nil || s.compacted || s.Key != ch.scopeOf(c, key) {
		return newest
	}
	return min(max(s.From, s.last+1), newest)
}

// recentStart returns a position by the draw. The plainest one is that of the newest write.
func (ch *watchCheck) recentStart(c *client, o *operation) uint64 {
	const choices, mostRecent = 8, 8
	scope := ch.scopeOf(c, o.Key)
	var named []uint64
	var deleted, compacted uint64
	for _, other := range ch.history {
		isOfScope := scope == "" || other.Key == scope
		if isOfScope || ch.plan.positions == ofStore {
			compacted = max(compacted, other.sentPosition())
		}
		if at := other.results.Position; at != nil && isOfScope && !other.is(Next) {
			named = append(named, *at)
			if other.verb.does == deletes {
				deleted = *at
			}
		}
	}
	_, newest := ch.newestWrite(scope)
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

// takeMessage takes a report about a stream.
func (ch *watchCheck) takeMessage(who sim.ProcID, m *message) bool {
	if m.Is != "watched" {
		return false
	}
	var got requests.Watched
	err := json.Unmarshal(m.Answer, &got)
	c := ch.clientOf(who)
	s := ch.streamOf(c, m.Calls)
	switch {
	case err != nil || s == nil:
		ch.misuse(who, "reports events outside of the operation watch: list that in workload.operations of %s", ch.config.File)
		return true
	case got.OneKey:
		s.Key, ch.of(c).oneKey = s.by.Key, true
	case s.Key == "" && ch.plan.positions != ofStore:
		ch.misuse(who, `watches all keys: set positions = "store" under [workload], or use simclient.WatchKey`)
	}
	s.keepsAlive = s.keepsAlive || got.KeepsAlive
	s.message = cmp.Or(got.Message, s.message)
	if len(got.Message) > len(ch.sample) {
		ch.sample = got.Message
	}
	for _, e := range got.Events {
		if e.Position > s.lastBulk && ch.Bulk.isBulkRow(e.Key, e.Value) {
			s.lastBulk, s.heardAt, ch.Bulk.reads.gotOnAt = e.Position, ch.now(), ch.now()
			ch.Bulk.responses++
		}
	}
	for _, e := range ch.eventsOf(got) {
		ch.addEvent(s, e)
	}
	if got.OwnError {
		ch.unchecked = cmp.Or(ch.unchecked, "raftsim's client cannot do watch: "+sim.Printable(got.End))
	}
	if got.End != "" {
		s.end, s.compacted = got.End, got.Compacted
		s.operationsAtEnd, s.faultsAtEnd = len(ch.history), ch.faults()
	}
	if ch.listens() {
		ch.noteWatched(c, s.by, got)
	}
	return true
}

// streamOf returns the stream of the operation that a message names, or nil. c may be nil.
func (ch *watchCheck) streamOf(c *client, numbers []int64) *stream {
	if c == nil || len(numbers) != 1 {
		return nil
	}
	for _, s := range slices.Backward(ch.streams) {
		if s.by.client == c.id && s.by.Number == uint64(numbers[0]) {
			return s
		}
	}
	return nil
}

// hasKey reports whether a key is one of those that the simulator chooses.
func (run *runState) hasKey(name string) bool {
	key := numberAfter("k", name)
	return key >= 0 && key < run.transactionKeys()
}

func (ch *watchCheck) eventsOf(got requests.Watched) (all []watches.Event) {
	for _, e := range got.Events {
		if ch.Bulk.isBulkRow(e.Key, e.Value) {
			continue
		}
		event := watches.Event{Key: e.Key, Value: e.Value, Position: e.Position, At: ch.events}
		if !ch.hasKey(e.Key) {
			event.Kind = watches.Foreign
		}
		all = append(all, event)
	}
	if got.Progress > 0 {
		all = append(all, watches.Event{Kind: watches.Progress, Position: got.Progress + 1, At: ch.events})
	}
	return all
}

func (ch *watchCheck) addEvent(s *stream, e watches.Event) {
	const mostOfOperation = 64 // a stream with more changes has a wrong one already
	most := mostOfOperation * len(ch.history)
	switch {
	case s.Repeats && e.Kind != watches.Progress && !s.seen.Add(e): // a long stream can have any number of them
		return
	case s.Repeats && e.Kind == watches.Change && e.Position < min(s.From, s.last) && len(s.Events) <= most:
	case e.Kind == watches.Change && s.changes <= uint64(most):
		s.changes++
		s.value, s.last, s.heardAt = e.Value, max(s.last, e.Position), ch.now()
	case len(s.Events) > most:
		return
	case e.Kind == watches.Progress:
		ch.hasProgress = true
	case ch.plan.positions != ofStore, e.Key == "", e.Position == 0: // it has no place in the order of the stream
		return
	}
	s.Events = append(s.Events, e)
	s.steps = append(s.steps, ch.config.Run.Kernel.Steps())
}

func (ch *watchCheck) noteWatched(c *client, o *operation, got requests.Watched) {
	var all []string
	for _, e := range ch.eventsOf(got) {
		all = append(all, eventText(e))
	}
	if got.End != "" {
		all = append(all, "its end: "+got.End)
	}
	if len(all) > 0 {
		text := fmt.Sprintf("gets from the watch %s: %s", o.name(), joined(all, ", "))
		ch.note(c.proc, kind.Told, text, "number", o.Number, "mark", -1)
	}
	if whole := cmp.Or(got.Message, strings.Join(all, ", ")); whole != "" && machinecopy.Of(ch.config.Run.Events) != nil {
		ch.note(c.proc, machinecopy.KindReceived, fmt.Sprintf("gets from the watch %s: %s", o.name(), whole))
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
