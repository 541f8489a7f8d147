package bulk

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// The bulk clients read their keys back after the other clients have finished. They also read some at each new leader, because
// many servers show only the leader's state. A key with an unexpected response is a suspect. Package judge gets its operations, so that
// a loss has the same name as that of any other write. A wrong read during the faults is checked alone: its name must not depend
// on later faults, or shrink could not drop them.

const (
	readsAtLeader   = 40
	largestAtLeader = 1 << 20 // bytes; larger values are costly, so only the final reads have them
	mostSuspects    = 3       // during the faults, and again after them
)

// bulkReads has the reads that are still to do, and the suspects.
type bulkReads struct {
	queue    []bulkRead
	beganAt  sim.Time // of the final reads; 0 before
	suspects map[int]*suspect
	earlier  map[int]*suspect // from before the final reads

	made, leftOut uint64 // of the final reads; see dropCostlyReads

	lastError  string // since the last response
	answeredAt sim.Time
	gotOnAt    sim.Time // of the last read or event that need not come again
	violations []checker.Violation
}

type bulkRead struct {
	key     int
	server  sim.ProcID
	isRetry bool
}

// suspect is a key with its reads, from the first unexpected one on.
type suspect struct {
	writes, reads []*history.Operation
	failedDeletes []*history.Operation              // those that may explain the first read
	newest        map[sim.ProcID]*history.Operation // by the server that was asked
}

// Leads takes a server that has begun to lead.
func (ch *Writers) Leads(server sim.ProcID) {
	r := &ch.reads
	if !ch.readsBack() || ch.host.IsFinal() || ch.log.Plan.Weak() || !slices.Contains(ch.host.Servers(), server) {
		return
	}
	r.queue = r.queue[:0]
	most := readsAtLeader * (1 + len(ch.writers)/8)
	for key := ch.keys.nextOld - oldKeysApart; key >= probedKeys && len(r.queue) < most/3; key -= oldKeysApart {
		r.queue = append(r.queue, bulkRead{key: key, server: server})
	}
	for key, k := range slices.Backward(ch.keys.all) {
		if len(r.queue) < most && (k.isNearEvent || k.isInUse) && k.size < largestAtLeader {
			r.queue = append(r.queue, bulkRead{key: key, server: server})
		}
	}
}

func (ch *Writers) readsBack() bool { return ch.made > 0 && ch.log.Plan.WritesValues() }

// OwesReads reports whether the final reads have yet to end.
func (ch *Writers) OwesReads() bool {
	isBusy := slices.ContainsFunc(ch.writers, func(c Writer) bool { return c.task != noTask })
	return ch.readsBack() && (ch.reads.beganAt == 0 || len(ch.reads.queue) > 0 || isBusy)
}

// ReadsOn reports whether the usual final operations are over, and reads or watches of bulk writes have got on lately.
func (ch *Writers) ReadsOn() bool {
	return ch.readsBack() && !ch.host.ClientsOwe() && (ch.reads.beganAt == 0 || ch.log.Now() < ch.reads.gotOnAt.Add(ch.host.Recovery/2))
}

// planFinalReads reads each key at one server at least.
func (ch *Writers) planFinalReads() {
	r, servers := &ch.reads, ch.host.Servers()
	r.beganAt, r.answeredAt, r.gotOnAt = ch.log.Now(), ch.log.Now(), ch.log.Now()
	r.queue = nil
	r.earlier, r.suspects = r.suspects, nil
	var others []bulkRead
	for key, k := range ch.keys.all {
		switch {
		case len(k.writes) == 0, k.size > 0 && !k.isInUse:
		case k.isNearEvent || k.isInUse:
			r.queue = append(r.queue, ch.atAllServers(key, 1)...)
		default:
			others = append(others, bulkRead{key: key, server: servers[key%len(servers)]})
		}
	}
	spreadOverKeys(r.queue)
	spreadOverKeys(others)
	r.queue = append(r.queue, others...)
}

// spreadOverKeys sorts reads so that the first ones are an even sample of old and new keys.
func spreadOverKeys(all []bulkRead) {
	slices.SortStableFunc(all, func(a, b bulkRead) int {
		return cmp.Compare(bits.Reverse32(uint32(a.key)), bits.Reverse32(uint32(b.key)))
	})
}

// dropCostlyReads leaves out the final reads that the run has no work left for. It keeps those that follow a wrong response or an
// error, because they can lead to a finding.
func (ch *Writers) dropCostlyReads() {
	r := &ch.reads
	if !ch.config.ReadsCostTooMuch(r.made) {
		return
	}
	before := len(r.queue)
	r.queue = slices.DeleteFunc(r.queue, func(read bulkRead) bool { return r.suspects[read.key] == nil && !read.isRetry })
	r.leftOut += uint64(before - len(r.queue))
}

func (ch *Writers) atAllServers(key, times int) (all []bulkRead) {
	for _, server := range ch.host.Servers() {
		all = append(all, bulkRead{key: key, server: server})
	}
	return slices.Repeat(all, times)
}

func (ch *Writers) beginRead(c *Writer) {
	r := &ch.reads
	if !ch.readsBack() || ch.host.IsFinal() && ch.host.ClientsOwe() {
		return
	}
	if ch.host.IsFinal() && r.beganAt == 0 {
		ch.planFinalReads()
	}
	if ch.host.IsFinal() {
		ch.dropCostlyReads()
	}
	if len(r.queue) == 0 {
		return
	}
	r.made += evidence.One(ch.host.IsFinal())
	next := r.queue[0]
	r.queue = r.queue[1:]
	ch.start(c, readTask, ch.log.Plan.Final[0], next.key, next.server)
}

func (ch *Writers) takeRead(c *Writer, m *messages.Message) {
	r, k, read := &ch.reads, &ch.keys.all[c.key], ch.whole(c.key, c.op)
	read.EndedAt, read.Response = cmp.Or(m.Server, read.Server), m.Response
	again := bulkRead{key: c.key, server: c.op.server, isRetry: true}
	if servers := ch.host.Servers(); k.size > 0 { // a server that forwards requests may have a lower limit than the leader
		again.server = servers[(slices.Index(servers, again.server)+1)%len(servers)]
	}
	isOwed := read.Final && !ch.host.Gone(read.Asked) && !ch.host.LacksMajority()
	if read.Outcome != history.Answered || read.TakeAnswer(m.Answer) != "" {
		if isOwed && (m.OwnError || m.Undeclared) {
			ch.judges.Doubt(fmt.Sprintf("raftsim's client cannot read the response to %s: %.200q", read.What(), m.Text))
		} else if isOwed {
			r.lastError = fmt.Sprintf("%s at %s got %.200q", read.What(), read.EndedAt, m.Text)
			r.queue = append(r.queue, again)
		} else if read.Final || c.failures > len(ch.host.Servers()) {
			r.queue = slices.DeleteFunc(r.queue, func(other bulkRead) bool { return other.server == c.op.server })
		}
		return
	}
	r.answeredAt, r.lastError = ch.log.Now(), ""
	if read.Seen != "" {
		k.hadValueAt = max(k.hadValueAt, read.Call)
	}
	if slices.ContainsFunc(k.writes, func(o bulkOperation) bool { return o.ret > read.Call }) { // the key has changed meanwhile
		return
	}
	ch.read += evidence.One(!k.isRead && k.first.outcome == history.Answered)
	k.isRead = true
	isRight := ch.isExpected(k, read)
	if isRight || !ch.log.Plan.Weak() {
		r.gotOnAt = ch.log.Now()
	}
	if !isRight && (isOwed || !ch.log.Plan.Weak()) {
		ch.suspect(c.key, read)
	}
	if s := r.suspects[c.key]; s != nil && (isOwed || !ch.log.Plan.Weak() && (read.Final || s.reads == nil)) {
		ch.addRead(s, read)
	}
	if !isRight && isOwed && ch.log.Plan.Weak() { // the server may still catch up
		r.queue = slices.Insert(r.queue, min(len(r.queue), len(ch.host.Servers())), again)
		c.restsTil = ch.log.Now().Add(ch.host.Settling)
	}
}

// isExpected reports whether a read shows the last acknowledged write, or one with an unknown outcome.
func (ch *Writers) isExpected(k *bulkKey, read *history.Operation) bool {
	var acknowledged, open []string
	for _, o := range k.writes {
		value := ch.valueOf(o)
		if ch.log.Plan.Verbs[o.verb].Does == workplan.Deletes {
			value = ""
		}
		if o.outcome == history.Answered {
			acknowledged = append(acknowledged, value)
		} else {
			open = append(open, value)
		}
	}
	if read.Verb.Does == workplan.Reads {
		return read.Seen == strings.Join(acknowledged, "") || slices.Contains(open, read.Seen)
	}
	sure := slices.Clone(read.List)
	for _, value := range open {
		if at := slices.Index(sure, value); at >= 0 {
			sure = slices.Delete(sure, at, at+1)
		}
	}
	if ch.log.Plan.Model == workplan.SetModel {
		slices.Sort(acknowledged)
	}
	return slices.Equal(sure, acknowledged)
}

// suspect makes a key a suspect. Its writes stay as they are from then on.
func (ch *Writers) suspect(key int, read *history.Operation) {
	r := &ch.reads
	if r.suspects[key] != nil || len(r.suspects) == mostSuspects && !ch.log.Plan.Weak() {
		return
	}
	if r.suspects == nil {
		r.suspects = map[int]*suspect{}
	}
	r.suspects[key] = &suspect{writes: ch.writesOf(key, read), failedDeletes: ch.failedDeletes(key), newest: map[sim.ProcID]*history.Operation{}}
	ch.keys.all[key].isNearEvent = true
	for i := range ch.writers {
		ring := &ch.writers[i].ring
		ring.keys = slices.DeleteFunc(ring.keys, func(other int) bool { return other == key })
	}
	switch {
	case ch.log.Plan.Weak():
		r.queue = append(ch.atAllServers(key, 1), r.queue...)
	case read.Final:
		r.queue = append(ch.atAllServers(key, judge.ReadsOfALoss), r.queue...)
	}
}

// writesOf returns the writes of a key for the checker. If the read shows one that a later one has replaced, that comes first.
func (ch *Writers) writesOf(key int, read *history.Operation) (all []*history.Operation) {
	k := &ch.keys.all[key]
	for _, o := range k.writes {
		all = append(all, ch.whole(key, o))
	}
	for _, o := range k.dropped {
		if slices.Contains(read.Values(), ch.valueOf(o)) {
			all = append(all, ch.whole(key, o))
		}
	}
	if len(all) > len(k.writes) {
		return all
	}
	older, isWritten := ch.writerOf(read.Seen)
	if isWritten && older.client == k.first.client && older.number >= k.first.number && !slices.Contains(k.writes, k.first) {
		first := k.first
		first.number, first.isInBurst = older.number, older.isInBurst
		all = slices.Insert(all, 0, ch.whole(key, first))
	}
	return all
}

// addRead shows a read of a suspect to the tools, unless it repeats the last one at its server.
func (ch *Writers) addRead(s *suspect, read *history.Operation) {
	last := s.newest[read.Asked]
	s.newest[read.Asked] = read
	if ch.log.Plan.Weak() && last != nil && last.HasAnswerOf(read) {
		s.newest[read.Asked] = last
		return
	}
	s.reads = append(s.reads, read)
	if !ch.host.Listens() || last != nil && last.HasAnswerOf(read) {
		return
	}
	who := ch.showClient(read)
	what := read.What()
	if len(s.writes) > 0 && ch.readers > 0 { // the record lacks the writes of a burst
		write := s.writes[len(s.writes)-1]
		what += fmt.Sprintf(" (after the bulk write %.40s at %v)", write.What(), time.Duration(write.Began).Round(time.Millisecond))
	}
	ch.host.Note(who, kind.Invoked, fmt.Sprintf("begins %s at %s: %s", read.Label(), read.Server, what),
		"number", read.Number, "what", what, "key", read.Key, "asked", read.Server, "began", int64(read.Began))
	ch.host.Note(who, kind.Completed, fmt.Sprintf("has the response to %s%s: %.60s", read.Label(), read.FromAnother(), read.AnswerText()),
		"number", read.Number, "answer", read.AnswerText(), "server", read.EndedAt)
}

// Overdue reports the reads that the servers still owe. If the run only lacks a verdict, it says why.
func (ch *Writers) Overdue(when string) (cutOff string) {
	r := &ch.reads
	if !ch.OwesReads() {
		return ""
	}
	long := sim.Time(ch.host.Recovery / 3)
	switch key, lags := ch.firstLaggingKey(); {
	case lags && ch.log.Now()-r.suspects[key].reads[0].Ended >= long:
		return ch.judgeLagging(r.suspects[key], when)
	case r.lastError != "" && ch.log.Now()-r.answeredAt >= long:
		text := fmt.Sprintf("a bulk write cannot be read %s: %s", when, r.lastError)
		ch.host.Run.Findings.Add(ch.log.Violation(checker.Liveness, "no-final-reads", 0, text))
		return ""
	}
	return "the clients could not read the bulk writes back " + when + ": raise recovery under [faults]"
}

// firstLaggingKey returns a key for which a server with old reads has yet to show the newest state.
func (ch *Writers) firstLaggingKey() (key int, found bool) {
	for _, key := range slices.Sorted(maps.Keys(ch.reads.suspects)) {
		for _, read := range ch.reads.suspects[key].newest {
			if ch.log.Plan.Weak() && !ch.isExpected(&ch.keys.all[key], read) {
				return key, true
			}
		}
	}
	return 0, false
}

func (ch *Writers) judgeLagging(s *suspect, when string) (cutOff string) {
	ops, newest := slices.Concat(s.writes, s.reads), slices.SortedFunc(maps.Values(s.newest), history.ByAnswer)
	v := ch.judges.JudgeLagging(ops, newest)
	if v.Rule == "" {
		return "the checker cannot decide about the bulk writes of " + newest[0].Key
	}
	v.Detail += ". The servers still gave these answers " + when
	ch.reads.violations = append(ch.reads.violations, v)
	ch.log.BulkHistory = ops
	return ""
}

// Judge adds the violations of the bulk writes.
func (ch *Writers) Judge(j *judge.Verdict) {
	j.Violations = append(j.Violations, ch.reads.violations...)
	ch.judgeSuspects(ch.reads.earlier, j)
	ch.judgeSuspects(ch.reads.suspects, j)
}

func (ch *Writers) judgeSuspects(all map[int]*suspect, j *judge.Verdict) {
	if ch.log.Plan.Weak() || len(all) == 0 {
		return
	}
	var keys []string
	var ops []*history.Operation
	for _, key := range slices.Sorted(maps.Keys(all)) {
		ops = slices.Concat(ops, all[key].writes, all[key].failedDeletes, all[key].reads)
		keys = append(keys, bulkKeyName(key))
	}
	for _, o := range ops {
		if !slices.ContainsFunc(ch.log.BulkHistory, func(other *history.Operation) bool { return other.Call == o.Call }) {
			ch.log.BulkHistory = append(ch.log.BulkHistory, o)
		}
	}
	if !ch.judges.JudgeSuspects(keys, ops, j) {
		j.Inconclusive++
		j.Undecided = "the checker cannot decide about the bulk writes of " + keys[0]
	}
}

// failedDeletes returns the deletes of a key that had no effect, as their clients say, since a read has last found a value.
func (ch *Writers) failedDeletes(key int) (all []*history.Operation) {
	k := &ch.keys.all[key]
	for _, o := range k.dropped {
		if ch.log.Plan.Verbs[o.verb].Does == workplan.Deletes && o.ret > k.hadValueAt {
			all = append(all, ch.whole(key, o))
		}
	}
	return all
}
