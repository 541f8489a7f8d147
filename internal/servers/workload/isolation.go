package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/txn"
	"raftsim/internal/run/kind"
	"raftsim/sim"
)

// These are the rules for transactions.
const (
	NotIsolated  = "not-isolated"
	WrongListing = "wrong-listing"
)

const tooMany = "too many responses are wrong to check the other transactions"

func (ch *transactionCheck) judge(j *verdict) {
	if !ch.plan.hasTransactions() {
		return
	}
	ch.adviseOnLevel(j.Violations)
	anomalies, undecided := ch.judgeTransactions(j.wrongKeys)
	j.Violations = append(j.Violations, anomalies...)
	if undecided != "" {
		j.Inconclusive++
		j.Undecided = undecided
	}
}

// judgeTransactions checks the isolation level. If it cannot decide, it says why.
func (ch *transactionCheck) judgeTransactions(wrongKeys []string) (all []checker.Violation, undecided string) {
	all = ch.wrongListings()
	wrong, isComplete := ch.wrongReads(wrongKeys)
	if !isComplete {
		return all, tooMany
	}
	anomalies, undecided := ch.addAnomalies(nil, ch.transactions(wrong), txn.ReadWrite)
	if anomalies != nil && undecided == "" { // two cycles can share a read, so now break each one at its other reads
		anomalies, undecided = ch.addAnomalies(anomalies, ch.transactions(wrong), txn.WriteRead)
	}
	return append(all, anomalies...), undecided
}

// addAnomalies goes on without some reads of each anomaly, so that a known anomaly does not hide another one.
func (ch *transactionCheck) addAnomalies(all []checker.Violation, history []txn.Transaction, cut txn.EdgeKind) (_ []checker.Violation, undecided string) {
	const mostSearches = 16
	for checks, searches := 0, 0; checks < mostWrongReads && searches < mostSearches; checks++ {
		result := ch.checkIsolation(history)
		if len(result.Anomalies) == 0 {
			ch.lacksOrder = ch.lacksOrder || !result.Exact
			return all, whyUndecided(&result)
		}
		keepsSnapshots := ch.keeps(history, txn.StrictSnapshot)
		for i := range result.Anomalies {
			a := &result.Anomalies[i]
			mark := ch.markOfAnomaly(a, keepsSnapshots)
			if a.Type == txn.NoOrder && !keepsSnapshots {
				*a, mark = ch.worstWithoutOrder(*a, history)
				searches++
			}
			if !slices.ContainsFunc(all, func(v checker.Violation) bool { return v.Mark == mark }) {
				all = append(all, ch.anomalyViolation(a, mark, keepsSnapshots))
			}
		}
		if keepsSnapshots { // all that remains is write skew
			return all, ""
		}
		ch.hasAnomaly = true
		dropReadsOf(&result.Anomalies[0], history, cut)
	}
	return all, tooMany
}

// worstWithoutOrder is for an anomaly that only the search shows. It returns that of the weakest level that the history
// is known to break, and a mark with that level and the kind of reads.
func (ch *transactionCheck) worstWithoutOrder(a txn.Anomaly, history []txn.Transaction) (worst txn.Anomaly, mark string) {
	level := ch.plan.isolation
	for level != txn.ReadCommitted {
		found := ch.checkLevel(history, level.Weaker(), ch.budget()).Anomalies
		if found == nil {
			break
		}
		a, level = found[0], level.Weaker()
	}
	subject := "the reads of several transactions break"
	switch {
	case a.Type != txn.NoOrder:
		return a, ch.markOfAnomaly(&a, false)
	case slices.ContainsFunc(a.Transactions, func(id int) bool { return ch.history[id].refused() }):
		subject = "a refused cas breaks"
	case len(a.Transactions) == 1:
		subject = "the reads of one transaction break"
	}
	return a, fmt.Sprintf("%s %s (%s)", subject, level, a.Code())
}

// checkIsolation tries the cheap checks first.
func (ch *transactionCheck) checkIsolation(history []txn.Transaction) txn.Result {
	result := ch.checkLevel(history, ch.plan.isolation, 0)
	result.Exact = result.Exact || ch.hasPlainOrder(history)
	if result.Exact {
		return result
	}
	return ch.checkLevel(history, ch.plan.isolation, ch.budget())
}

// whyUndecided returns "" if the search or the dependencies have checked each read.
func whyUndecided(r *txn.Result) string {
	if r.Skipped > 0 && !r.Exact {
		return fmt.Sprintf("the search for a legal order takes at most %d transactions that share keys. Raise pause under [workload]", txn.MaxSearched)
	}
	if r.Exact || r.Ambiguous == 0 {
		return ""
	}
	return "the search for a legal order of the transactions gave up, and reads of missing keys fit several deletes. " +
		"Remove the operation delete, or raise pause under [workload]"
}

func (ch *transactionCheck) checkLevel(history []txn.Transaction, level txn.Level, steps uint64) txn.Result {
	var h txn.History
	for _, t := range history {
		if err := h.Add(t); err != nil {
			ch.unchecked = cmp.Or(ch.unchecked, err.Error())
			return txn.Result{}
		}
	}
	return h.Check(level, steps)
}

// keeps reports whether a short search finds a legal order.
func (ch *transactionCheck) keeps(history []txn.Transaction, level txn.Level) bool {
	result := ch.checkLevel(history, level, adviceSteps)
	return result.Exact && len(result.Anomalies) == 0
}

// hasPlainOrder looks for a legal order near that of real time, where the search is short. Such an order also proves a level
// that ignores times. So it lets transactions begin with the newest write that they saw: first those that only read, then all.
func (ch *transactionCheck) hasPlainOrder(history []txn.Transaction) bool {
	level, strict := ch.plan.isolation, txn.StrictSerializable
	if level.RealTime() || level == txn.ReadCommitted {
		return false
	}
	if level > txn.Serializable {
		strict = txn.StrictSnapshot
	}
	if level.Sessions() {
		return ch.keeps(history, strict)
	}
	onlyReads := func(o *operation) bool { return len(writesAmong(o.steps)) == 0 }
	for _, lag := range []int64{ch.events, 16, 32, 64, 256} { // a read of a missing key does not say how old it is
		for _, moves := range []func(*operation) bool{onlyReads, func(*operation) bool { return true }} {
			if ch.keeps(ch.begunEarlier(history, moves, lag), strict) {
				return true
			}
		}
	}
	return false
}

// begunEarlier moves starts by at most lag events.
func (ch *transactionCheck) begunEarlier(history []txn.Transaction, moves func(*operation) bool, lag int64) []txn.Transaction {
	history = slices.Clone(history)
	writtenAt := map[string]int64{}
	for i, t := range history {
		o := ch.history[t.ID]
		if reads := o.firstReads(); len(reads) > 0 && moves(o) {
			newest := slices.MaxFunc(reads, func(a, b access) int { return cmp.Compare(writtenAt[a.Value], writtenAt[b.Value]) })
			history[i].Start = max(writtenAt[newest.Value], o.call-lag)
		}
		for _, value := range o.writtenValues() {
			writtenAt[value] = o.call
		}
	}
	return history
}

// transactions returns the history for package txn, without the wrong reads. An ID is a position in runState.history.
func (ch *transactionCheck) transactions(wrong map[readOfKey]bool) (all []txn.Transaction) {
	outcomes := [...]txn.Outcome{unknown: txn.Unknown, answered: txn.Committed, failed: txn.Aborted}
	for at, o := range ch.history {
		t := txn.Transaction{ID: at, Client: int(o.client), Start: o.call, End: o.ret, Outcome: outcomes[o.outcome]}
		if o.verb.does == reads && ch.plan.weak() { // neither time nor its session makes it follow a write
			t.Start, t.Client = beginning, -1-at
		}
		for i, s := range o.checkedSteps() {
			isOwn := s.Kind == txn.Write || o.verb.isTransaction() && writesKey(o.steps[:i], s.Key)
			if isOwn || !wrong[readOfKey{call: o.call, key: s.Key, value: s.Value.Text}] {
				t.Steps = append(t.Steps, s)
			}
		}
		if len(t.Steps) > 0 {
			all = append(all, t)
		}
	}
	return all
}

// checkedSteps returns any operation as a transaction.
func (o *operation) checkedSteps() (all []txn.Step) {
	add := func(kind txn.StepKind, key, value string) {
		all = append(all, txn.Step{Kind: kind, Key: key, Value: txn.Value{Present: value != "", Text: value}})
	}
	switch does := o.verb.does; {
	case does == reads:
		add(txn.Read, o.Key, o.seen)
	case o.refused():
		add(txn.Differs, o.Key, o.Old)
	case does == swaps:
		add(txn.Expect, o.Key, o.Old)
		add(txn.Write, o.Key, o.Value)
	case does == writes, does == deletes:
		add(txn.Write, o.Key, o.written())
	}
	for _, s := range o.steps {
		if s.Write {
			add(txn.Write, s.Key, s.Value)
		} else {
			add(txn.Read, s.Key, s.Value)
		}
	}
	return all
}

// anomalyViolation also adds the cycle to the record.
func (ch *transactionCheck) anomalyViolation(a *txn.Anomaly, mark string, keepsSnapshots bool) checker.Violation {
	var named []*operation
	for _, id := range a.Transactions {
		named = append(named, ch.history[id])
	}
	if a.Cycle != nil || a.Type == txn.NoOrder { // the last response completes the contradiction
		named = distinct(slices.Insert(named, 0, slices.MaxFunc(named, byAnswer)))
	}
	var advice string
	if keepsSnapshots {
		advice = "The run keeps only the weaker level " + txn.StrictSnapshot.String()
	}
	sentences := slices.Insert(a.Explain(func(id int) string { return ch.history[id].name() }), 0,
		fmt.Sprintf("The level %s forbids this: %s.", ch.plan.isolation, mark))
	for _, e := range a.Cycle {
		if writer := ch.overlappingWriter(e); writer != nil {
			named = distinct(append(named, writer))
			sentences = append(sentences, fmt.Sprintf("%s wrote %s, and other dependencies put it before %s.",
				writer.name(), e.Value, ch.history[e.To].name()))
		}
	}
	if events := ch.config.Run.Events; events != nil {
		for _, sentence := range sentences {
			events.Add(0, kind.Anomaly, sentence, "name", mark)
		}
	}
	cycle := sim.Printable(strings.Join(sentences[1:], " "))
	v := contradiction(NotIsolated, fmt.Sprintf("%s: %.1000s The operations", mark, cycle), named)
	v.Mark = mark
	v.Detail += withAdvice(advice)
	return v
}

// overlappingWriter returns the writer of the older value of an edge, unless values or times show that it came first.
// That transaction may be the one to blame.
func (ch *transactionCheck) overlappingWriter(e txn.Edge) *operation {
	for _, o := range ch.history {
		if e.Inferred && o.latestEffect() > ch.history[e.To].call && slices.Contains(o.writtenValues(), e.Value.Text) {
			return o
		}
	}
	return nil
}

// markOfAnomaly does not say whether a cycle needs real time, because that differs between the runs of one bug.
// But a missed write on a single key is a stale read, unless the checker of that key has ruled one out.
func (ch *transactionCheck) markOfAnomaly(a *txn.Anomaly, keepsSnapshots bool) string {
	if keepsSnapshots { // only write skew tells the two levels apart
		return txn.G2Item.String()
	}
	var keys []string
	for _, e := range a.Cycle {
		keys = append(keys, e.Key)
	}
	mayBeStale := ch.plan.weak() || !ch.plan.isolation.RealTime()
	if a.Type == txn.GSingle && mayBeStale && len(distinct(keys)) == 1 {
		return a.Name()
	}
	return a.Type.String()
}

// wrongListings returns the first scan that repeats a key, and the first one with a foreign key.
func (ch *transactionCheck) wrongListings() []checker.Violation {
	var repeated, foreign checker.Violation
	for _, o := range ch.history {
		if len(o.repeated) > 0 && repeated.Rule == "" {
			repeated = contradiction(WrongListing, fmt.Sprintf("%s lists %.60q twice", o.name(), o.repeated[0].Key), []*operation{o})
			repeated.Mark = "scan repeats a key"
		}
		if len(o.foreign) > 0 && foreign.Rule == "" {
			text := fmt.Sprintf("%s lists %.60q, which no client wrote", o.name(), cmp.Or(o.foreign[0].Key, o.foreign[0].Value))
			foreign = contradiction(WrongListing, text, []*operation{o})
			foreign.Mark = "scan has a row that no client wrote"
			foreign.Detail += withAdvice("The checker expects only the keys of the clients in a scan")
		}
	}
	return distinct([]checker.Violation{repeated, foreign})
}

// addEvidence demands a value from each kind that reads, since a weak level allows reads that are always empty.
func (ch *transactionCheck) addEvidence(c *evidence.Counts) {
	ch.addListingEvidence(c)
	c.WithoutOrder = evidence.One(ch.lacksOrder)
	if ch.hasAnomaly {
		c.AddNeed(evidence.Need{
			Name: "shared-reads", Text: "further anomalies that share reads with a found one", Help: "fix that one", Optional: true,
		})
	}
	hasValue := func(s access) bool { return s.Value != "" }
	for _, v := range ch.plan.verbs {
		if !v.isTransaction() || v.weight == 0 {
			continue
		}
		var committed, observed uint64
		for _, o := range ch.history {
			if o.is(v.name) && o.outcome == answered {
				committed++
				observed += evidence.One(slices.ContainsFunc(o.firstReads(), hasValue))
			}
		}
		c.Checked.Add("transaction", committed)
		need := evidence.Need{
			Name: "no-transaction", Text: "no " + v.name + " read a value", Met: observed,
			Help: "check its request and the key json, or what the Go client returns",
		}
		if v.name == PutBoth {
			need.Text, need.Met = "no put-both committed", committed
		}
		c.AddNeed(need)
	}
}

// isolationPromises has two entries, because the levels have no total order.
func (p *Plan) isolationPromises(t *evidence.Tested) {
	if !p.hasTransactions() {
		return
	}
	count := func(holds bool) int64 { return int64(evidence.One(holds)) }
	level := p.isolation
	t.AddPromise(RulesOfResponses(), "workload.isolation", 1+count(level <= txn.Snapshot)+count(level <= txn.Serializable))
	t.AddPromise(RulesOfResponses(), "order in workload.isolation", 1+count(level.Sessions())+2*count(level.RealTime()))
	t.NoteLoose(evidence.Rules{"LIN/"}, "workload.isolation", level > txn.Serializable || !level.RealTime())
}

func (ch *transactionCheck) hadWork(*evidence.Counts) bool {
	return slices.ContainsFunc(ch.history, func(o *operation) bool { return o.verb.isTransaction() && o.outcome == answered })
}
