package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/watches"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Judge adds a violation for each harm that the other violations do not explain.
func (ch *Watches) Judge(j *Verdict) {
	if !ch.Plan.Has(workplan.Watch) || ch.positions.claims == nil {
		return
	}
	scopes := []string{""}
	if ch.Plan.Positions == workplan.OfKey {
		scopes = ch.KeyNames()
	}
	ch.judgeRefusals(scopes)
	var found []checker.Violation
	for _, scope := range scopes {
		found = withNew(found, ch.judgeStreams(scope, j.Violations)...)
	}
	switch {
	case found == nil:
	case ch.understandsEvents():
		j.Violations = append(j.Violations, found...)
	default:
		ch.Doubt(fmt.Sprintf("no watch got an event with the key and the value of a write. "+
			"Check events, event_key, event_value, key_prefix and base64 in %s, or the calls of Watch.Event. A watch got %#.200q",
			ch.config.File, sim.Printable(cmp.Or(ch.sample, ch.streams[0].End))))
	}
}

// understandsEvents reports whether an event shows that the client reads the right fields.
func (ch *Watches) understandsEvents() bool {
	return slices.ContainsFunc(ch.streams, func(s *Stream) bool {
		return slices.ContainsFunc(s.Events, func(e watches.Event) bool {
			return e.Kind == watches.Change && ch.positions.claims.writers[e.Value] != nil
		})
	})
}

// judgeStreams checks the watches of one key, or all with "".
func (ch *Watches) judgeStreams(scope string, others []checker.Violation) (found []checker.Violation) {
	var streams []*Stream
	var plain []watches.Stream
	for _, s := range ch.streams {
		if len(s.Events) > 0 && (scope == "" || s.Key == scope) {
			streams = append(streams, s)
			plain = append(plain, s.Stream)
			ch.checked += s.changes
		}
	}
	var sources []*history.Operation
	var operations []watches.Operation
	readAt, causes := ch.firstReads(), ch.causesOf(others)
	distrustsErrors := slices.ContainsFunc(others, func(v checker.Violation) bool { return v.Rule == "dropped-took-effect" })
	for _, o := range ch.History {
		if o.Outcome == history.Failed && !distrustsErrors {
			continue
		}
		for _, one := range ch.watchedParts(o, readAt[o]) {
			isOfScope := scope == "" || one.Key == scope
			trustsReads := !ch.Plan.Weak() && !isAboutKey(causes, one.Key)
			if isOfScope && (trustsReads || !one.OnlyReads) {
				sources = append(sources, o)
				operations = append(operations, one)
			}
		}
	}
	doubts := ch.positions.doubtsIn(scope, causes)
	for _, p := range watches.Check(operations, plain, doubts) {
		found = append(found, ch.wrongEvent(p, streams, sources))
	}
	return append(found, ch.overdueViolations(scope, doubts, causes)...)
}

func isAboutKey(causes []cause, key string) bool {
	return slices.ContainsFunc(causes, func(c cause) bool { return slices.Contains(c.keys, key) })
}

// firstReads returns, for each write, when a read of its value has first returned.
func (ch *Watches) firstReads() map[*history.Operation]int64 {
	first := map[*history.Operation]int64{}
	for _, o := range ch.History {
		if write := ch.positions.claims.writeOf(o); write != nil && o.IsRead() {
			first[write] = min(o.Return, cmp.Or(first[write], o.Return))
		}
	}
	return first
}

// watchedParts returns an operation for package watches. readAt is 0 if no read has seen its value.
func (ch *Watches) watchedParts(o *history.Operation, readAt int64) (all []watches.Operation) {
	whole := watches.Operation{Key: o.Key, Call: o.Call, Return: cmp.Or(o.Return, readAt, watches.Never)}
	if o.Outcome == history.Failed {
		whole.Return = watches.Never
	}
	steps := history.WritesAmong(o.Steps)
	switch {
	case o.Refused():
		return nil
	case o.IsRead() && o.Seen == "":
		whole.OnlyReads = true
		return append(all, whole)
	case o.Verb.Does == workplan.Deletes, o.Written() != "":
		steps = []requests.Access{{Key: o.Key, Value: o.Written()}}
	}
	if o.Outcome == history.Answered && o.Results.Position != nil {
		whole.Position = *o.Results.Position
	}
	values := map[string][]string{}
	for _, s := range steps {
		values[s.Key] = append(values[s.Key], s.Value)
	}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if ch.HasKey(key) {
			whole.Key = key
			all = append(all, ch.partsOfKey(o, whole, values[key])...)
		}
	}
	return all
}

// partsOfKey returns the write and the delete among the values that an operation gives to a key. Only the last owes an event.
func (ch *Watches) partsOfKey(o *history.Operation, whole watches.Operation, values []string) (all []watches.Operation) {
	write, removal := whole, whole
	write.Values, write.AlsoDeletes = history.Distinct(values), slices.Contains(values, "")
	write.Position = cmp.Or(whole.Position, ch.positions.claims.placed[placedWrite{write: o, key: whole.Key}].Position)
	removal.Changes = ch.positions.claims.real[o]
	if values[len(values)-1] != "" {
		write.Changes = whole.Return != watches.Never
		removal.Return = watches.Never
	}
	if len(write.Values) > 0 {
		all = append(all, write)
	}
	if write.AlsoDeletes {
		all = append(all, removal)
	}
	return all
}

func (ch *Watches) wrongEvent(p watches.Problem, streams []*Stream, sources []*history.Operation) checker.Violation {
	s := streams[p.Stream]
	e := s.Events[p.Event]
	text := s.name() + " got " + eventText(e)
	if p.Event > 0 {
		text += " after " + eventText(s.Events[p.Event-1])
	}
	if p.Key != "" {
		noun := "write"
		if p.Harm == watches.MissedDelete {
			noun = "delete"
		}
		text += fmt.Sprintf(", but not the %s of %s at %d", noun, p.Key, p.Low)
	}
	if p.High > p.Low {
		text += fmt.Sprintf(" to %d", p.High)
	}
	named := []*history.Operation{s.By}
	if p.Operation != watches.None {
		named = append(named, sources[p.Operation])
	}
	if p.Witness != watches.None && p.Witness != p.Stream {
		named = append(named, streams[p.Witness].By)
		text += ", unlike " + streams[p.Witness].name()
	}
	compaction := slices.IndexFunc(ch.History, func(o *history.Operation) bool { return o.Call <= e.At && o.SentPosition() >= max(p.Low, 1) })
	if p.Key != "" && compaction >= 0 {
		o := ch.History[compaction]
		named = append(named, o)
		text += fmt.Sprintf(", after %s with the position %d", o.Name, o.SentPosition())
	}
	v := Contradiction(workplan.WrongWatch, text, named)
	v.Step = s.steps[p.Event]
	v.Mark = "a watch " + [...]string{
		watches.Repeated: "got an event twice", watches.Disordered: "got events out of order",
		watches.Unwanted: "got an event that it did not ask for", watches.Invented: "got an event that no client caused",
		watches.Misplaced: "got an event with a wrong position", watches.MissedWrite: "missed a write", watches.MissedDelete: "missed a delete",
		watches.Overtaken: "got a progress notification too early",
	}[p.Harm]
	switch {
	case p.Harm == watches.MissedWrite && p.High == s.From:
		v.Detail += history.WithAdvice("If the server starts after the position of the request, send ${after} in place of ${from}")
	case p.Harm == watches.Unwanted && e.Position == s.From-1:
		v.Detail += history.WithAdvice("If the server starts at the position of the request, send ${from} in place of ${after}")
	}
	if p.MayBeReplaced {
		v.Detail += ". A later change may have replaced that one"
	}
	return v
}

func (s *Stream) name() string {
	return fmt.Sprintf("the watch %s of %s from %d at %s", s.By.Label(), cmp.Or(s.Key, "all keys"), s.From, cmp.Or(s.By.EndedAt, s.By.Server))
}

func (ch *Watches) overdueViolations(scope string, doubts watches.Doubts, causes []cause) []checker.Violation {
	late := ch.late
	if late == nil || scope != "" && late.stream.Key != scope {
		return nil
	}
	s, owed := late.stream, ch.owedTo(late.stream)
	if owed == nil || doubts.Touch(owed.position, owed.position) { // the event can come while the run is closing
		return nil
	}
	change := owed.by.Label()
	if owed.by.IsRead() {
		if isAboutKey(causes, owed.by.Key) {
			return nil
		}
		change = "the change that " + change + " has read,"
	}
	v := Contradiction(workplan.WrongWatch, fmt.Sprintf("%s lacks the event of %s %s", s.name(), change, late.when), []*history.Operation{s.By, owed.by})
	v.Mark, v.Step = "a watch did not catch up", ch.config.Run.Kernel.Steps()
	if last := cmp.Or(s.End, s.message); last != "" {
		v.Detail += fmt.Sprintf(". It last got %.200q. If that refuses a compacted position, list it under compacted", last)
	}
	return []checker.Violation{v}
}

// AddEvidence counts the events. excusesSilence says that the clients did not wait for a stream whose connection may be dead.
func (ch *Watches) AddEvidence(c *evidence.Counts, results []FinalWatch, excusesSilence bool) {
	if !ch.Plan.Has(workplan.Watch) {
		return
	}
	need := func(text string, met uint64) {
		const help = "give put or get a position, and check the fields of watch and its key compacted"
		c.AddNeed(evidence.Need{Name: "no-watch-event", Text: text, Help: help, Met: met})
	}
	if ch.Plan.WatchesRepeat {
		c.AddNeed(evidence.Need{Name: "watch-repeats", Text: "that no watch repeats an event", Help: "watch_repeats permits that", Optional: true})
	}
	c.Checked.Add("watch event", ch.checked)
	var caughtUp uint64
	for _, r := range results {
		caughtUp += evidence.One(r.CaughtUp)
		need(stage.NameOf(r.Server)+" refused each watch after the faults", evidence.One(r.CaughtUp))
	}
	need("no watch caught up after the faults", min(caughtUp, ch.checked))
	optional := func(text, help string, met bool) {
		c.AddNeed(evidence.Need{Name: "watch-promise", Text: text, Help: help, Met: evidence.One(met), Optional: true})
	}
	optional("progress notifications", "call Watch.Progress in a client program", ch.hasProgress)
	if ch.compactsItself {
		optional("refusals of old positions that no client has compacted", "", false)
	}
	if excusesSilence {
		optional("watches that stay silent after a fault", "call Watch.KeepsAlive", false)
	}
}

// HadWork reports whether the run could have broken its rules. Call it after Judge.
func (ch *Watches) HadWork() bool { return ch.checked > 0 }
