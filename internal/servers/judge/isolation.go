package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/check/txn"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// Transactions checks the isolation level, and listings.
type Transactions struct {
	*Keys
	hasAnomaly bool // the check went on without the reads of an anomaly
	lacksOrder bool // the search for a legal order gave up
}

// NewTransactions returns the checker for the log of another one.
func NewTransactions(keys *Keys) *Transactions { return &Transactions{Keys: keys} }

const tooMany = "too many responses are wrong to check the other transactions"

// Judge adds the wrong listings, and the anomalies that the level forbids.
func (ch *Transactions) Judge(j *Verdict) {
	if !ch.Plan.HasTransactions() {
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
func (ch *Transactions) judgeTransactions(wrongKeys []string) (all []checker.Violation, undecided string) {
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
func (ch *Transactions) addAnomalies(all []checker.Violation, ops []txn.Transaction, cut txn.EdgeKind) (_ []checker.Violation, undecided string) {
	const mostSearches = 16
	for checks, searches := 0, 0; checks < mostWrongReads && searches < mostSearches; checks++ {
		result := ch.checkIsolation(ops)
		if len(result.Anomalies) == 0 {
			ch.lacksOrder = ch.lacksOrder || !result.Exact
			return all, whyUndecided(&result)
		}
		keepsSnapshots := ch.keeps(ops, txn.StrictSnapshot)
		for i := range result.Anomalies {
			a := &result.Anomalies[i]
			mark := ch.markOfAnomaly(a, keepsSnapshots)
			if a.Type == txn.NoOrder && !keepsSnapshots {
				*a, mark = ch.worstWithoutOrder(*a, ops)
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
		dropReadsOf(&result.Anomalies[0], ops, cut)
	}
	return all, tooMany
}

// worstWithoutOrder is for an anomaly that only the search shows. It returns that of the weakest level that the history
// is known to break, and a mark with that level and the kind of reads.
func (ch *Transactions) worstWithoutOrder(a txn.Anomaly, ops []txn.Transaction) (worst txn.Anomaly, mark string) {
	level := ch.Plan.Isolation
	for level != txn.ReadCommitted {
		found := ch.checkLevel(ops, level.Weaker(), ch.budget()).Anomalies
		if found == nil {
			break
		}
		a, level = found[0], level.Weaker()
	}
	subject := "the reads of several transactions break"
	switch {
	case a.Type != txn.NoOrder:
		return a, ch.markOfAnomaly(&a, false)
	case slices.ContainsFunc(a.Transactions, func(id int) bool { return ch.History[id].Refused() }):
		subject = "a refused cas breaks"
	case len(a.Transactions) == 1:
		subject = "the reads of one transaction break"
	}
	return a, fmt.Sprintf("%s %s (%s)", subject, level, a.Code())
}

// checkIsolation tries the cheap checks first.
func (ch *Transactions) checkIsolation(ops []txn.Transaction) txn.Result {
	result := ch.checkLevel(ops, ch.Plan.Isolation, 0)
	result.Exact = result.Exact || ch.hasPlainOrder(ops)
	if result.Exact {
		return result
	}
	return ch.checkLevel(ops, ch.Plan.Isolation, ch.budget())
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

func (ch *Transactions) checkLevel(ops []txn.Transaction, level txn.Level, steps uint64) txn.Result {
	var h txn.History
	for _, t := range ops {
		if err := h.Add(t); err != nil {
			ch.Doubt(err.Error())
			return txn.Result{}
		}
	}
	return h.Check(level, steps)
}

// keeps reports whether a short search finds a legal order.
func (ch *Transactions) keeps(ops []txn.Transaction, level txn.Level) bool {
	result := ch.checkLevel(ops, level, adviceSteps)
	return result.Exact && len(result.Anomalies) == 0
}

// hasPlainOrder looks for a legal order near that of real time, where the search is short. Such an order also proves a level
// that ignores times. So it lets transactions begin with the newest write that they saw: first those that only read, then all.
func (ch *Transactions) hasPlainOrder(ops []txn.Transaction) bool {
	level, strict := ch.Plan.Isolation, txn.StrictSerializable
	if level.RealTime() || level == txn.ReadCommitted {
		return false
	}
	if level > txn.Serializable {
		strict = txn.StrictSnapshot
	}
	if level.Sessions() {
		return ch.keeps(ops, strict)
	}
	onlyReads := func(o *history.Operation) bool { return len(history.WritesAmong(o.Steps)) == 0 }
	for _, lag := range []int64{ch.Events, 16, 32, 64, 256} { // a read of a missing key does not say how old it is
		for _, moves := range []func(*history.Operation) bool{onlyReads, func(*history.Operation) bool { return true }} {
			if ch.keeps(ch.begunEarlier(ops, moves, lag), strict) {
				return true
			}
		}
	}
	return false
}

// begunEarlier moves starts by at most lag events.
func (ch *Transactions) begunEarlier(ops []txn.Transaction, moves func(*history.Operation) bool, lag int64) []txn.Transaction {
	ops = slices.Clone(ops)
	writtenAt := map[string]int64{}
	for i, t := range ops {
		o := ch.History[t.ID]
		if reads := o.FirstReads(); len(reads) > 0 && moves(o) {
			newest := slices.MaxFunc(reads, func(a, b requests.Access) int { return cmp.Compare(writtenAt[a.Value], writtenAt[b.Value]) })
			ops[i].Start = max(writtenAt[newest.Value], o.Call-lag)
		}
		for _, value := range o.WrittenValues() {
			writtenAt[value] = o.Call
		}
	}
	return ops
}

// transactions returns the history for package txn, without the wrong reads. An ID is a position in the history.
func (ch *Transactions) transactions(wrong map[readOfKey]bool) (all []txn.Transaction) {
	outcomes := [...]txn.Outcome{history.Unknown: txn.Unknown, history.Answered: txn.Committed, history.Failed: txn.Aborted}
	for at, o := range ch.History {
		t := txn.Transaction{ID: at, Client: int(o.ClientID), Start: o.Call, End: o.Return, Outcome: outcomes[o.Outcome]}
		if o.Verb.Does == workplan.Reads && ch.Plan.Weak() { // neither time nor its session makes it follow a write
			t.Start, t.Client = history.Beginning, -1-at
		}
		for i, s := range checkedSteps(o) {
			isOwn := s.Kind == txn.Write || o.Verb.IsTransaction() && history.WritesKey(o.Steps[:i], s.Key)
			if isOwn || !wrong[readOfKey{call: o.Call, key: s.Key, value: s.Value.Text}] {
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
func checkedSteps(o *history.Operation) (all []txn.Step) {
	add := func(kind txn.StepKind, key, value string) {
		all = append(all, txn.Step{Kind: kind, Key: key, Value: txn.Value{Present: value != "", Text: value}})
	}
	switch does := o.Verb.Does; {
	case does == workplan.Reads:
		add(txn.Read, o.Key, o.Seen)
	case o.Refused():
		add(txn.Differs, o.Key, o.Old)
	case does == workplan.Swaps:
		add(txn.Expect, o.Key, o.Old)
		add(txn.Write, o.Key, o.Value)
	case does == workplan.Writes, does == workplan.Deletes:
		add(txn.Write, o.Key, o.Written())
	}
	for _, s := range o.Steps {
		if s.Write {
			add(txn.Write, s.Key, s.Value)
		} else {
			add(txn.Read, s.Key, s.Value)
		}
	}
	return all
}

// anomalyViolation also adds the cycle to the record.
func (ch *Transactions) anomalyViolation(a *txn.Anomaly, mark string, keepsSnapshots bool) checker.Violation {
	var named []*history.Operation
	for _, id := range a.Transactions {
		named = append(named, ch.History[id])
	}
	if a.Cycle != nil || a.Type == txn.NoOrder { // the last response completes the contradiction
		named = history.Distinct(slices.Insert(named, 0, slices.MaxFunc(named, history.ByAnswer)))
	}
	var advice string
	if keepsSnapshots {
		advice = "The run keeps only the weaker level " + txn.StrictSnapshot.String()
	}
	sentences := slices.Insert(a.Explain(func(id int) string { return ch.History[id].Label() }), 0,
		fmt.Sprintf("The level %s forbids this: %s.", ch.Plan.Isolation, mark))
	for _, e := range a.Cycle {
		if writer := ch.overlappingWriter(e); writer != nil {
			named = history.Distinct(append(named, writer))
			sentences = append(sentences, fmt.Sprintf("%s wrote %s, and other dependencies put it before %s.",
				writer.Label(), e.Value, ch.History[e.To].Label()))
		}
	}
	if events := ch.config.Run.Events; events != nil {
		for _, sentence := range sentences {
			events.Add(0, kind.Anomaly, sentence, "name", mark)
		}
	}
	cycle := sim.Printable(strings.Join(sentences[1:], " "))
	v := Contradiction(workplan.NotIsolated, fmt.Sprintf("%s: %.1000s The operations", mark, cycle), named)
	v.Mark = mark
	v.Detail += history.WithAdvice(advice)
	return v
}

// overlappingWriter returns the writer of the older value of an edge, unless values or times show that it came first.
// That transaction may be the one to blame.
func (ch *Transactions) overlappingWriter(e txn.Edge) *history.Operation {
	for _, o := range ch.History {
		if e.Inferred && o.LatestEffect() > ch.History[e.To].Call && slices.Contains(o.WrittenValues(), e.Value.Text) {
			return o
		}
	}
	return nil
}

// markOfAnomaly does not say whether a cycle needs real time, because that differs between the runs of one bug.
// But a missed write on a single key is a stale read, unless the checker of that key has ruled one out.
func (ch *Transactions) markOfAnomaly(a *txn.Anomaly, keepsSnapshots bool) string {
	if keepsSnapshots { // only write skew tells the two levels apart
		return txn.G2Item.String()
	}
	var keys []string
	for _, e := range a.Cycle {
		keys = append(keys, e.Key)
	}
	mayBeStale := ch.Plan.Weak() || !ch.Plan.Isolation.RealTime()
	if a.Type == txn.GSingle && mayBeStale && len(history.Distinct(keys)) == 1 {
		return a.Name()
	}
	return a.Type.String()
}

// AddEvidence demands a value from each kind that reads, since a weak level allows reads that are always empty.
func (ch *Transactions) AddEvidence(c *evidence.Counts) {
	ch.addListingEvidence(c)
	c.WithoutOrder = evidence.One(ch.lacksOrder)
	if ch.hasAnomaly {
		c.AddNeed(evidence.Need{
			Name: "shared-reads", Text: "further anomalies that share reads with a found one", Help: "fix that one", Optional: true,
		})
	}
	hasValue := func(s requests.Access) bool { return s.Value != "" }
	for _, v := range ch.Plan.Verbs {
		if !v.IsTransaction() || v.Weight == 0 {
			continue
		}
		var committed, observed uint64
		for _, o := range ch.History {
			if o.Is(v.Name) && o.Outcome == history.Answered {
				committed++
				observed += evidence.One(slices.ContainsFunc(o.FirstReads(), hasValue))
			}
		}
		c.Checked.Add("transaction", committed)
		need := evidence.Need{
			Name: "no-transaction", Text: "no " + v.Name + " read a value", Met: observed,
			Help: "check its request and the key json, or what the Go client returns",
		}
		if v.Name == workplan.PutBoth {
			need.Text, need.Met = "no put-both committed", committed
		}
		c.AddNeed(need)
	}
}

// HadWork reports whether the run could have broken its rules. Call it after Judge.
func (ch *Transactions) HadWork() bool {
	return slices.ContainsFunc(ch.History, func(o *history.Operation) bool { return o.Verb.IsTransaction() && o.Outcome == history.Answered })
}

// adviseOnLevel tells the violations of single keys from those of the level, which may order writes against real time.
func (ch *Transactions) adviseOnLevel(violations []checker.Violation) {
	if len(violations) == 0 || ch.Plan.Isolation.RealTime() {
		return
	}
	result, allows := ch.checkLevel(ch.transactions(nil), ch.Plan.Isolation, adviceSteps), "would allow"
	if result.Anomalies != nil {
		return
	}
	if !result.Exact {
		allows = "may allow"
	}
	for i := range violations {
		violations[i].Detail += history.WithAdvice(fmt.Sprintf("The level %s alone %s this. But at each level, the writes of a key "+
			"must be linearizable", ch.Plan.Isolation, allows))
	}
}
