package workload

// The operation watch opens a stream, which outlives it. A client has two. The lasting one spans faults, and the next watch
// after its end resumes it. Any other watch replaces the second stream, and starts where operations have just been.

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

const (
	lastingSlot = iota
	briefSlot
)

// watchCheck opens the streams of the clients, and lets them catch up after the faults.
type watchCheck struct {
	idleCheck
	judged         *judge.Watches
	watchers       []watcher // by client
	excusesSilence bool      // of a stream whose connection may be dead
}

func newWatchCheck(base idleCheck, earlier []check) check {
	judged := judge.NewWatches(checkOf[*positionCheck](earlier).judged)
	return &watchCheck{idleCheck: base, judged: judged, watchers: make([]watcher, len(base.clients))}
}

func (ch *watchCheck) of(c *client) *watcher { return &ch.watchers[c.id-1] }

// watcher has the streams of one client.
type watcher struct {
	slots  [2]*judge.Stream
	oneKey bool
	catchUp
}

// begin sets the start of a watch.
func (ch *watchCheck) begin(o *history.Operation) {
	if !o.Is(workplan.Watch) {
		return
	}
	const moveOdds = 31 // one watch in so many moves the lasting stream, whose connection may be dead without a sign
	c := &ch.clients[o.ClientID-1]
	in := &requests.WatchInputs{Slot: briefSlot}
	switch lasting := ch.of(c).slots[lastingSlot]; {
	case o.Final:
		in.From = ch.finalStart(c, o.Key)
	case lasting == nil, lasting.End != "", o.Draw%moveOdds == 1:
		in.Slot, in.From = lastingSlot, ch.resumeAt(c, o.Key)
	default:
		in.From = ch.recentStart(c, o)
	}
	in.From = max(in.From, 1)
	if c.kind.Positions.SendsAfter { // many servers read 0 as "now"
		in.From = max(in.From, 2)
	}
	ch.of(c).slots[in.Slot] = ch.judged.Open(o, in.From)
	o.Inputs.Watch = in
	o.Details = fmt.Sprintf(" (from=%d)", in.From)
}

// scopeOf returns the key if the client watches single keys, and otherwise "".
func (ch *watchCheck) scopeOf(c *client, key string) string {
	if ch.of(c).oneKey || ch.Plan.Positions == workplan.OfKey {
		return key
	}
	return ""
}

// resumeAt returns the position after the lasting stream. It is at most that of the newest write, so that a long poll returns.
func (ch *watchCheck) resumeAt(c *client, key string) uint64 {
	_, newest := ch.judged.NewestWrite(ch.scopeOf(c, key))
	s := ch.of(c).slots[lastingSlot]
	if s == nil || s.Compacted || s.Key != ch.scopeOf(c, key) {
		return newest
	}
	return min(max(s.From, s.Last+1), newest)
}

// recentStart returns a position by the draw. The plainest one is that of the newest write.
func (ch *watchCheck) recentStart(c *client, o *history.Operation) uint64 {
	const choices, mostRecent = 8, 8
	scope := ch.scopeOf(c, o.Key)
	var named []uint64
	var deleted, compacted uint64
	for _, other := range ch.History {
		isOfScope := scope == "" || other.Key == scope
		if isOfScope || ch.Plan.Positions == workplan.OfStore {
			compacted = max(compacted, other.SentPosition())
		}
		if at := other.Results.Position; at != nil && isOfScope && !other.Is(workplan.Next) {
			named = append(named, *at)
			if other.Verb.Does == workplan.Deletes {
				deleted = *at
			}
		}
	}
	_, newest := ch.judged.NewestWrite(scope)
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

// takeMessage takes a report about a stream.
func (ch *watchCheck) takeMessage(who sim.ProcID, m *messages.Message) bool {
	if m.Is != "watched" {
		return false
	}
	var got requests.Watched
	err := json.Unmarshal(m.Answer, &got)
	c := ch.clientOf(who)
	var s *judge.Stream
	if c != nil && len(m.Calls) == 1 {
		s = ch.judged.StreamOf(c.id, uint64(m.Calls[0]))
	}
	switch {
	case err != nil || s == nil:
		ch.misuse(who, "reports events outside of the operation watch: list that in workload.operations of %s", ch.config.File)
		return true
	case got.OneKey:
		s.Key, ch.of(c).oneKey = s.By.Key, true
	case s.Key == "" && ch.Plan.Positions != workplan.OfStore:
		ch.misuse(who, `watches all keys: set positions = "store" under [workload], or use simclient.WatchKey`)
	}
	isBulk := func(e requests.Event) bool { return ch.Bulk.IsBulkRow(e.Key, e.Value) }
	for _, e := range got.Events {
		if isBulk(e) && ch.judged.HearsBulk(s, e.Position) {
			ch.Bulk.SawEvent()
		}
	}
	got.Events = slices.DeleteFunc(got.Events, isBulk)
	ch.judged.Take(s, got)
	if ch.listens() {
		ch.noteWatched(c, s.By, got)
	}
	return true
}

func (ch *watchCheck) noteWatched(c *client, o *history.Operation, got requests.Watched) {
	all := ch.judged.Describe(got)
	if got.End != "" {
		all = append(all, "its end: "+got.End)
	}
	if len(all) > 0 {
		text := fmt.Sprintf("gets from the watch %s: %s", o.Label(), history.Joined(all, ", "))
		ch.note(c.proc, kind.Told, text, "number", o.Number, "mark", -1)
	}
	if whole := cmp.Or(got.Message, strings.Join(all, ", ")); whole != "" && machinecopy.Of(ch.config.Run.Events) != nil {
		ch.note(c.proc, machinecopy.KindReceived, fmt.Sprintf("gets from the watch %s: %s", o.Label(), whole))
	}
}

func (ch *watchCheck) judge(j *verdicts) { ch.judged.Judge(&j.Verdict) }

func (ch *watchCheck) addEvidence(c *evidence.Counts) {
	var results []judge.FinalWatch
	for _, w := range ch.watchers {
		results = append(results, w.results...)
	}
	ch.judged.AddEvidence(c, results, ch.excusesSilence)
}

func (ch *watchCheck) hadWork(*evidence.Counts) bool { return ch.judged.HadWork() }
