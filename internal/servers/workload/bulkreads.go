package workload

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// The bulk clients read their keys back after the other clients have finished. They also read some at each new leader, because
// many servers show only the leader's state. A key with an unexpected response is a suspect. keyCheck gets its operations, so that
// a loss has the same name as that of any other write. A wrong read during the faults is checked alone: its name must not depend
// on later faults, or shrink could not drop them.

const (
	readsAtLeader = 40
	mostSuspects  = 3 // during the faults, and again after them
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
	writes, reads []*operation
	failedDeletes []*operation              // those that may explain the first read
	newest        map[sim.ProcID]*operation // by the server that was asked
}

// Leads takes a server that has begun to lead.
func (ch *bulkCheck) Leads(server sim.ProcID) {
	r := &ch.reads
	if !ch.readsBack() || ch.final || ch.plan.weak() || !slices.Contains(ch.like.servers, server) {
		return
	}
	r.queue = r.queue[:0]
	most := readsAtLeader * (1 + len(ch.writers)/8)
	for key := ch.keys.nextOld - oldKeysApart; key >= probedKeys && len(r.queue) < most/3; key -= oldKeysApart {
		r.queue = append(r.queue, bulkRead{key: key, server: server})
	}
	for key, k := range slices.Backward(ch.keys.all) {
		if len(r.queue) < most && (k.isNearEvent || k.isInUse) {
			r.queue = append(r.queue, bulkRead{key: key, server: server})
		}
	}
}

func (ch *bulkCheck) readsBack() bool { return ch.made > 0 && ch.plan.WritesValues() }

// owesReads reports whether the final reads have yet to end.
func (ch *bulkCheck) owesReads() bool {
	isBusy := slices.ContainsFunc(ch.writers, func(c bulkClient) bool { return c.task != noTask })
	return ch.readsBack() && (ch.reads.beganAt == 0 || len(ch.reads.queue) > 0 || isBusy)
}

// ReadsOn reports whether the usual final operations are over, and reads or watches of bulk writes have got on lately.
func (ch *bulkCheck) ReadsOn() bool {
	return ch.readsBack() && ch.owing() == nil && (ch.reads.beganAt == 0 || ch.now() < ch.reads.gotOnAt.Add(ch.config.Recovery/2))
}

// planFinalReads reads each key at one server at least.
func (ch *bulkCheck) planFinalReads() {
	r, servers := &ch.reads, ch.like.servers
	r.beganAt, r.answeredAt, r.gotOnAt = ch.now(), ch.now(), ch.now()
	r.queue = nil
	r.earlier, r.suspects = r.suspects, nil
	var others []bulkRead
	for key, k := range ch.keys.all {
		switch {
		case len(k.writes) == 0:
		case k.isNearEvent || k.isInUse:
			r.queue = append(r.queue, ch.atAllServers(key, 1)...)
		default:
			others = append(others, bulkRead{key: key, server: servers[key%len(servers)]})
		}
	}
	if ch.config.Bulk.LimitsRun {
		spreadOverKeys(r.queue)
		spreadOverKeys(others)
	}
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
func (ch *bulkCheck) dropCostlyReads() {
	r := &ch.reads
	if !ch.config.Bulk.ReadsCostTooMuch(r.made) {
		return
	}
	before := len(r.queue)
	r.queue = slices.DeleteFunc(r.queue, func(read bulkRead) bool { return r.suspects[read.key] == nil && !read.isRetry })
	r.leftOut += uint64(before - len(r.queue))
}

func (ch *bulkCheck) atAllServers(key, times int) (all []bulkRead) {
	for _, server := range ch.like.servers {
		all = append(all, bulkRead{key: key, server: server})
	}
	return slices.Repeat(all, times)
}

func (ch *bulkCheck) beginRead(c *bulkClient) {
	r := &ch.reads
	if !ch.readsBack() || ch.final && ch.owing() != nil {
		return
	}
	if ch.final && r.beganAt == 0 {
		ch.planFinalReads()
	}
	if ch.final {
		ch.dropCostlyReads()
	}
	if len(r.queue) == 0 {
		return
	}
	r.made += evidence.One(ch.final)
	next := r.queue[0]
	r.queue = r.queue[1:]
	ch.start(c, readTask, ch.plan.final[0], next.key, next.server)
}

func (ch *bulkCheck) takeRead(c *bulkClient, m *message) {
	r, k, read := &ch.reads, &ch.keys.all[c.key], ch.whole(c.key, c.op)
	read.endedAt, read.response = cmp.Or(m.Server, read.Server), m.Response
	again := bulkRead{key: c.key, server: c.op.server, isRetry: true}
	isOwed := read.Final && !ch.gone(read.asked) && !ch.lacksMajority()
	if read.outcome != answered || read.takeAnswer(m.Answer) != "" {
		if isOwed && (m.OwnError || m.Undeclared) {
			ch.unchecked = cmp.Or(ch.unchecked, fmt.Sprintf("raftsim's client cannot read the response to %s: %.200q", read.what(), m.Text))
		} else if isOwed {
			r.lastError = fmt.Sprintf("%s at %s got %.200q", read.what(), read.endedAt, m.Text)
			r.queue = append(r.queue, again)
		} else if read.Final || c.failures > len(ch.like.servers) {
			r.queue = slices.DeleteFunc(r.queue, func(other bulkRead) bool { return other.server == again.server })
		}
		return
	}
	r.answeredAt, r.lastError = ch.now(), ""
	if read.seen != "" {
		k.hadValueAt = max(k.hadValueAt, read.call)
	}
	if slices.ContainsFunc(k.writes, func(o bulkOperation) bool { return o.ret > read.call }) { // the key has changed meanwhile
		return
	}
	ch.read += evidence.One(!k.isRead && k.first.outcome == answered)
	k.isRead = true
	isRight := ch.isExpected(k, read)
	if isRight || !ch.plan.weak() {
		r.gotOnAt = ch.now()
	}
	if !isRight && (isOwed || !ch.plan.weak()) {
		ch.suspect(c.key, read)
	}
	if s := r.suspects[c.key]; s != nil && (isOwed || !ch.plan.weak() && (read.Final || s.reads == nil)) {
		ch.addRead(s, read)
	}
	if !isRight && isOwed && ch.plan.weak() { // the server may still catch up
		r.queue = slices.Insert(r.queue, min(len(r.queue), len(ch.like.servers)), again)
		c.restsTil = ch.now().Add(ch.config.Settling)
	}
}

// isExpected reports whether a read shows the last acknowledged write, or one with an unknown outcome.
func (ch *bulkCheck) isExpected(k *bulkKey, read *operation) bool {
	var acknowledged, open []string
	for _, o := range k.writes {
		value := ch.valueOf(o)
		if ch.plan.verbs[o.verb].does == deletes {
			value = ""
		}
		if o.outcome == answered {
			acknowledged = append(acknowledged, value)
		} else {
			open = append(open, value)
		}
	}
	if read.verb.does == reads {
		return read.seen == strings.Join(acknowledged, "") || slices.Contains(open, read.seen)
	}
	sure := slices.Clone(read.list)
	for _, value := range open {
		if at := slices.Index(sure, value); at >= 0 {
			sure = slices.Delete(sure, at, at+1)
		}
	}
	if ch.plan.model == setModel {
		slices.Sort(acknowledged)
	}
	return slices.Equal(sure, acknowledged)
}

// suspect makes a key a suspect. Its writes stay as they are from then on.
func (ch *bulkCheck) suspect(key int, read *operation) {
	r := &ch.reads
	if r.suspects[key] != nil || len(r.suspects) == mostSuspects && !ch.plan.weak() {
		return
	}
	if r.suspects == nil {
		r.suspects = map[int]*suspect{}
	}
	r.suspects[key] = &suspect{writes: ch.writesOf(key, read), failedDeletes: ch.failedDeletes(key), newest: map[sim.ProcID]*operation{}}
	ch.keys.all[key].isNearEvent = true
	for i := range ch.writers {
		ring := &ch.writers[i].ring
		ring.keys = slices.DeleteFunc(ring.keys, func(other int) bool { return other == key })
	}
	switch {
	case ch.plan.weak():
		r.queue = append(ch.atAllServers(key, 1), r.queue...)
	case read.Final:
		r.queue = append(ch.atAllServers(key, readsOfALoss), r.queue...)
	}
}

// writesOf returns the writes of a key for the checker. If the read shows one that a later one has replaced, that comes first.
func (ch *bulkCheck) writesOf(key int, read *operation) (all []*operation) {
	k := &ch.keys.all[key]
	for _, o := range k.writes {
		all = append(all, ch.whole(key, o))
	}
	for _, o := range k.dropped {
		if slices.Contains(read.values(), ch.valueOf(o)) {
			all = append(all, ch.whole(key, o))
		}
	}
	if len(all) > len(k.writes) {
		return all
	}
	older, isWritten := ch.writerOf(read.seen)
	if isWritten && older.client == k.first.client && older.number >= k.first.number && !slices.Contains(k.writes, k.first) {
		first := k.first
		first.number, first.isInBurst = older.number, older.isInBurst
		all = slices.Insert(all, 0, ch.whole(key, first))
	}
	return all
}

// addRead shows a read of a suspect to the tools, unless it repeats the last one at its server.
func (ch *bulkCheck) addRead(s *suspect, read *operation) {
	last := s.newest[read.asked]
	s.newest[read.asked] = read
	if ch.plan.weak() && last != nil && last.hasAnswerOf(read) {
		s.newest[read.asked] = last
		return
	}
	s.reads = append(s.reads, read)
	if !ch.listens() || last != nil && last.hasAnswerOf(read) {
		return
	}
	who := ch.showClient(read)
	what := read.what()
	if len(s.writes) > 0 && ch.readers > 0 { // the record lacks the writes of a burst
		write := s.writes[len(s.writes)-1]
		what += fmt.Sprintf(" (after the bulk write %.40s at %v)", write.what(), time.Duration(write.began).Round(time.Millisecond))
	}
	ch.note(who, kind.Invoked, fmt.Sprintf("begins %s at %s: %s", read.name(), read.Server, what),
		"number", read.Number, "what", what, "key", read.Key, "asked", read.Server, "began", int64(read.began))
	ch.note(who, kind.Completed, fmt.Sprintf("has the response to %s%s: %.60s", read.name(), read.fromAnother(), read.answerText()),
		"number", read.Number, "answer", read.answerText(), "server", read.endedAt)
}

// overdue reports the reads that the servers still owe.
func (ch *bulkCheck) overdue(when string) {
	r := &ch.reads
	if !ch.owesReads() {
		return
	}
	long := sim.Time(ch.config.Recovery / 3)
	switch key, lags := ch.firstLaggingKey(); {
	case lags && ch.now()-r.suspects[key].reads[0].ended >= long:
		ch.judgeLagging(r.suspects[key], when)
	case r.lastError != "" && ch.now()-r.answeredAt >= long:
		text := fmt.Sprintf("a bulk write cannot be read %s: %s", when, r.lastError)
		ch.config.Run.Findings.Add(ch.violation(checker.Liveness, "no-final-reads", 0, text))
	default:
		ch.cutOff = cmp.Or(ch.cutOff, "the clients could not read the bulk writes back "+when+": raise recovery under [faults]")
	}
}

// firstLaggingKey returns a key for which a server with old reads has yet to show the newest state.
func (ch *bulkCheck) firstLaggingKey() (key int, found bool) {
	for _, key := range slices.Sorted(maps.Keys(ch.reads.suspects)) {
		for _, read := range ch.reads.suspects[key].newest {
			if ch.plan.weak() && !ch.isExpected(&ch.keys.all[key], read) {
				return key, true
			}
		}
	}
	return 0, false
}

func (ch *bulkCheck) judgeLagging(s *suspect, when string) {
	keys := ch.keyCheckWith(slices.Concat(s.writes, s.reads))
	newest := slices.SortedFunc(maps.Values(s.newest), byAnswer)
	v := keys.compare(newest)
	if v.Rule == "" { // no client has written that state
		var j verdict
		keys.judge(&j)
		v = cmp.Or(j.Violations...)
	}
	if v.Rule == "" {
		ch.cutOff = "the checker cannot decide about the bulk writes of " + newest[0].Key
		return
	}
	v.Detail += ". The servers still gave these answers " + when
	ch.reads.violations = append(ch.reads.violations, v)
	ch.bulkHistory = keys.history
}

// keyCheckWith returns a check of the run with another history.
func (ch *bulkCheck) keyCheckWith(history []*operation) *keyCheck {
	run := *ch.runState
	run.history, run.isInParts = history, true
	slices.SortStableFunc(history, func(a, b *operation) int { return cmp.Compare(a.call, b.call) })
	return &keyCheck{idleCheck: idleCheck{&run}}
}

func (ch *bulkCheck) judge(j *verdict) {
	j.Violations = append(j.Violations, ch.reads.violations...)
	ch.judgeSuspects(ch.reads.earlier, j)
	ch.judgeSuspects(ch.reads.suspects, j)
}

func (ch *bulkCheck) judgeSuspects(all map[int]*suspect, j *verdict) {
	if ch.plan.weak() || len(all) == 0 {
		return
	}
	var wrong recorded.Judgement
	var history []*operation
	for _, key := range slices.Sorted(maps.Keys(all)) {
		history = slices.Concat(history, all[key].writes, all[key].failedDeletes, all[key].reads)
		wrong.Refused = append(wrong.Refused, recorded.Refusal{Key: bulkKeyName(key)})
	}
	for _, o := range history {
		if !slices.ContainsFunc(ch.bulkHistory, func(other *operation) bool { return other.call == o.call }) {
			ch.bulkHistory = append(ch.bulkHistory, o)
		}
	}
	var own verdict
	ch.keyCheckWith(slices.Concat(ch.inParts().history, history)).judgeKeys(&wrong, &own)
	j.Violations = append(j.Violations, own.Violations...)
	if len(own.Violations) == 0 {
		j.Inconclusive++
		j.Undecided = "the checker cannot decide about the bulk writes of " + wrong.Refused[0].Key
	}
}

// failedDeletes returns the deletes of a key that had no effect, as their clients say, since a read has last found a value.
func (ch *bulkCheck) failedDeletes(key int) (all []*operation) {
	k := &ch.keys.all[key]
	for _, o := range k.dropped {
		if ch.plan.verbs[o.verb].does == deletes && o.ret > k.hadValueAt {
			all = append(all, ch.whole(key, o))
		}
	}
	return all
}
