package evidence

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Verdict says whether counts are enough for a pass.
type Verdict struct {
	Sentence string `json:"sentence"`          // the counts, for people
	Missing  []Gap  `json:"missing,omitempty"` // checks that had nothing to judge; with one, runs without a violation are inconclusive
	Thin     []Gap  `json:"thin,omitempty"`    // what a pass says little about
	// Off has the checks that a key of cluster.toml would turn on. Not every system can have them, so they are not in Thin,
	// which a release gate may demand to be empty.
	Off    []Gap  `json:"off,omitempty"`
	Counts Counts `json:"counts"`
}

// Gap is something that the runs have not tested.
type Gap struct {
	Name string `json:"name"`           // does not change: "no-fault"
	Text string `json:"text"`           // what is lacking
	Help string `json:"help,omitempty"` // what usually helps
	// Short replaces Text and Help in a summary, if it is set. JSON and JUnit keep their words.
	Short string `json:"-"`
}

// Brief returns the gap for a summary.
func (g Gap) Brief() string {
	if g.Short != "" || g.Help == "" {
		return cmp.Or(g.Short, g.Text)
	}
	return g.Text + " (" + g.Help + ")"
}

func (g Gap) String() string {
	if g.Help == "" {
		return g.Text
	}
	return g.Text + ": " + g.Help
}

// enoughRuns is the number of runs with faults in which a sound setup gets each kind of evidence. In fewer, the seeds may
// just have drawn no fault.
const enoughRuns = 10

// manyErrors is the fraction of operations without an answer, as one in so many, that a cluster without faults should stay below.
const manyErrors = 10

// Judge returns nil if the counts have no runs of real servers or of Go tests, and no faulty model.
func Judge(c *Counts) *Verdict {
	v := &Verdict{Counts: *c}
	switch {
	case len(c.Tests) > 0:
		v.judgeTests(c)
		v.judgeStates(c)
	case c.Runs > 0:
		v.Sentence = sentenceOfServers(c)
		v.judgeSnapshots(c)
		v.judgeFaults(c)
		v.judgeAnswers(c)
		v.judgeLeaders(c)
		v.judgeTerms(c)
		v.judgeSetups(c)
		v.judgeMembers(c)
		v.judgeReplicas(c)
		v.judgeNeeds(c)
		v.judgeTrial(c)
		v.Off = append(v.Off, checksThatAreOff(c)...)
		v.judgeStates(c)
		v.judgeUnreached(c)
		v.judgeRefusals(c)
	case len(c.Needs) > 0:
		v.Sentence = "the model was tried with false responses"
		v.judgeNeeds(c)
	default:
		return nil
	}
	return v
}

// Lacks reports whether a check had nothing to judge. v may be nil.
func (v *Verdict) Lacks() bool { return v != nil && len(v.Missing) > 0 }

// add adds a gap that is missing evidence if it is certain, and thin evidence otherwise.
func (v *Verdict) add(certain bool, g Gap) {
	if certain {
		v.Missing = append(v.Missing, g)
	} else {
		v.thin(g)
	}
}

func (v *Verdict) missing(g Gap) { v.Missing = append(v.Missing, g) }

func (v *Verdict) thin(g Gap) { v.Thin = append(v.Thin, g) }

func (v *Verdict) judgeFaults(c *Counts) {
	never, _ := c.Faults.names()
	switch {
	case c.WithFaults == 0:
	case len(c.Faults) == 0:
		v.missing(Gap{
			Name: "no-fault", Text: "none of the permitted faults can be injected into this cluster", Help: "permit others with survives and except under [faults], or run only the scenario calm",
			Short: "no permitted fault can be injected (permit others with --faults, or with survives and except under [faults])",
		})
	case c.Formed == 0:
		v.add(c.WithFaults >= enoughRuns, Gap{Name: "no-fault", Text: "the cluster never formed in time", Help: "check the key formed, or raise recovery under [faults]"})
	case c.Struck == 0:
		v.add(c.WithFaults >= enoughRuns, Gap{
			Name: "no-fault", Text: "no fault took effect in the formed cluster", Help: "run more seeds, raise window, or permit other faults with survives under [faults]",
			Short: "no fault took effect (run more seeds, or change window or survives under [faults])",
		})
	case len(never) > 0:
		v.thin(Gap{
			Name: "never-struck", Text: "never took effect: " + list(never),
			Short: "faults that never took effect: " + list(never) + " (more seeds, --faults)",
		})
	}
	_, unable := c.Unable.names()
	unable = slices.DeleteFunc(unable, func(text string) bool {
		fault, _, _ := strings.Cut(text, " (")
		return c.Faults.Of(fault) > 0 // with --set
	})
	if len(unable) > 0 {
		v.thin(Gap{
			Name: "cannot-strike", Text: "cannot be injected into this cluster: " + list(unable),
			Short: "faults that cannot be injected: " + list(unable),
		})
	}
	if c.SameBuilds != "" {
		v.missing(Gap{Name: "no-upgrade", Text: "both builds of the upgrade are the same program", Help: c.SameBuilds})
	} else if c.WithUpgrade > 0 && c.Upgraded == 0 {
		v.add(c.WithUpgrade >= enoughRuns, Gap{Name: "no-upgrade", Text: "no run started the new build", Help: "run more seeds, or raise window under [faults]"})
	}
}

func (v *Verdict) judgeAnswers(c *Counts) {
	if c.Answered.Sum() == 0 {
		v.missing(Gap{Name: "no-answer", Text: "no operation was answered", Help: "run the scenario calm without known violations, to see why"})
		return
	}
	if c.Struck > 0 && c.ReadBack == 0 && c.Writes > 0 {
		isIdle := c.Struck >= enoughRuns && c.WithLoss == 0 // a check that finds the writes lost has had work
		v.add(isIdle, Gap{Name: "no-read-back", Text: "no write was read back after a fault", Help: "check the request for reads, and whether a known violation cuts the runs short"})
	}
	if c.Struck >= enoughRuns && c.InFaults == 0 {
		v.thin(Gap{
			Name: "no-answer-in-faults", Text: "no operation was answered during the faults", Help: "raise timeout or window under [faults]",
			Short: "responses during faults, as none came (raise timeout or window under [faults])",
		})
	}
	if failed := c.CalmAsked - c.CalmAnswered; failed > 1 && failed*manyErrors >= c.CalmAsked {
		v.thin(Gap{Name: "calm-errors", Text: fmt.Sprintf("%d of %d operations got no response before any fault", failed, c.CalmAsked), Help: c.CalmError.Text})
	}
	if never, _ := c.Answered.names(); len(never) > 0 {
		v.thin(Gap{
			Name: "operation-unanswered", Text: "operations without a response: " + list(never),
			Short: "operations that never got a response: " + list(never),
		})
	}
	if never, _ := c.AnsweredBy.names(); len(never) > 0 {
		v.thin(Gap{
			Name: "server-silent", Text: "never answered an operation itself: " + list(never),
			Short: "responses of " + list(never) + ", which only redirected or failed",
		})
	}
}

func (v *Verdict) judgeLeaders(c *Counts) {
	isCertain := c.ManyServers > 0 && c.WithFaults > 0 && c.Formed > 0
	expectsFailover := c.WatchedLeader > 0 && c.ManyServers > 0 && c.Struck > 0 && c.NoFailover == 0
	switch {
	case c.WithoutLeads > 0 && c.HadLeader == 0:
		v.add(isCertain, Gap{
			Name: "no-leader", Text: "no run found a leader, so no fault aimed at one",
			Help: `add a key like leads = { log = "became leader" } to [[server]], or leads = false if the servers have no leader`,
		})
	case c.WatchedLeader > 0 && c.HadLeader == 0:
		v.add(isCertain, Gap{
			Name: "no-leader", Text: "no server wrote the line of the key leads, so no fault aimed at a leader",
			Short: "failovers, as no server wrote the line of the key leads (correct that key)",
		})
	case expectsFailover && c.LeaderChanges == 0:
		v.thin(Gap{
			Name: "no-failover", Text: "the leader never changed, so no failover was tested", Help: "the faults may come too early (key formed), or be too short for an election (key timeout)",
			Short: "failovers, as the leader never changed (more seeds; keys formed and timeout)",
		})
	}
}

func (v *Verdict) judgeTerms(c *Counts) {
	never, logged := c.LoggedTerms.names()
	switch {
	case len(never) > 0:
		v.missing(Gap{
			Name: "no-term", Text: "${term} of the key leads never gave the term of a leader, for the kind " + list(never),
			Help: "run the scenario calm with --story, to see the log lines",
		})
	case len(logged) > 0 && c.CheckedTerms == 0:
		v.add(c.Runs >= enoughRuns, Gap{Name: "no-term", Text: "each term had the exemption lost-votes"})
	}
}

func checksThatAreOff(c *Counts) (off []Gap) {
	if c.ManyServers == 0 {
		return nil
	}
	switch {
	case c.Leaderless > 0:
		off = append(off, Gap{Name: "leads", Text: "faults at a leader", Help: "leads = false turns them off"})
	case c.WithoutLeads > 0 && c.States.Elections > 0: // the reports have the terms
	case c.WithoutLeads > 0:
		off = append(off, Gap{
			Name: "term", Text: "one leader in each term", Help: "add the key leads with ${term} to [[server]]",
			Short: "one leader in each term (set leads with ${term})",
		})
	case c.WatchedLeader == 0:
		off = append(off, Gap{
			Name: "leads", Text: "failovers and terms", Help: "add the key leads to [[server]]",
			Short: "failovers, terms and setups (set leads)",
		})
	case c.LoneTerms > 0:
		off = append(off, Gap{Name: "with", Text: "the terms of a kind with one server", Help: "add the key leads.with"})
	case len(c.LoggedTerms) == 0 && c.States.Elections == 0:
		off = append(off, Gap{
			Name: "term", Text: "one leader in each term", Help: "add ${term} to the key leads",
			Short: "one leader in each term (add ${term} to leads)",
		})
	}
	if len(c.Compared) == 0 {
		off = append(off, Gap{
			Name: "inspect", Text: "equal replicas", Help: "add the key inspect to [[client]]",
			Short: "equal replicas (set inspect)",
		})
	}
	return off
}

// judgeRefusals names the calls without which the servers have gone on. They may have run other code than in production.
func (v *Verdict) judgeRefusals(c *Counts) {
	if _, names := c.Refused.names(); len(names) > 0 {
		v.Off = append(v.Off, Gap{Name: "refused-calls", Text: "code that needs these refused system calls: " + list(names)})
	}
}

func (v *Verdict) judgeReplicas(c *Counts) {
	never, _ := c.Compared.names()
	if len(never) == 0 {
		return
	}
	help := "the key inspect must give a position and a digest that change with the writes, and servers must reach the same position"
	if c.InspectionError.Text != "" {
		help += "; an inspection failed " + c.InspectionError.Text
	}
	v.missing(Gap{Name: "not-compared", Text: "the inspections never compared " + list(never), Help: help})
}

func (v *Verdict) judgeTrial(c *Counts) {
	untried, tried := c.Falsified.names()
	if len(tried) == 0 {
		return
	}
	_, reads := c.IgnoredReads.names()
	_, others := c.Ignored.names()
	if c.Objected == 0 {
		reads, others = tried, nil
	}
	const name, accepted = "judge-accepts-all", "the checker of the client program accepted all false responses to "
	if len(reads) > 0 {
		v.missing(Gap{Name: name, Text: accepted + list(reads), Help: "check that Client.Judge looks for these names and returns its errors; " +
			"if it is not meant to check them, move them from operations to unjudged under [workload]"})
	}
	if len(others) > 0 {
		v.thin(Gap{Name: name, Text: accepted + list(others)})
	}
	untried = slices.DeleteFunc(untried, func(operation string) bool { return c.Answered.Of(operation) == 0 })
	if len(untried) > 0 {
		v.thin(Gap{Name: "judge-not-tried", Text: "the trial of the checker had no response to " + list(untried)})
	}
}

// sentenceOfServers gives the counts that apply.
func sentenceOfServers(c *Counts) string {
	parts := []string{fmt.Sprintf("%d of %s were answered", c.Answered.Sum(), Counted(c.Asked.Sum(), "operation"))}
	runs := c.WithFaults
	if c.Disturbed > 0 { // --set applies to all runs
		runs = c.Runs
	}
	if runs == 0 {
		parts = slices.Insert(parts, 0, "no run had faults")
	} else {
		_, struck := c.Faults.names()
		faults := fmt.Sprintf("%s of faults took effect in the formed cluster in %d of %s", Counted(uint64(len(struck)), "kind"), c.Struck, Counted(runs, "run"))
		parts = []string{faults, parts[0], Counted(c.ReadBack, "write") + " read back after a fault"}
	}
	if _, struck := c.DiskCalls.names(); len(c.DiskCalls) > 0 && c.WithBinary > 0 { // the points of interpreted code merge
		parts = append(parts, Counted(uint64(len(struck)), "crash point")+" covered")
	} else if len(c.DiskCalls) > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s covered", len(struck), Counted(uint64(len(c.DiskCalls)), "crash point")))
	}
	if len(c.Holds) > 0 {
		parts = append(parts, c.HoldItem())
	}
	if c.WatchedLeader > 0 && c.ManyServers > 0 {
		parts = append(parts, Counted(c.LeaderChanges, "change")+" of the leader")
	}
	if len(c.LoggedTerms) > 0 {
		parts = append(parts, Counted(c.CheckedTerms, "term")+" checked")
	}
	if c.WithUpgrade > 0 {
		parts = append(parts, fmt.Sprintf("%d of %s started the new build", c.Upgraded, Counted(c.WithUpgrade, "run")))
	}
	if c.WithOperator > 0 {
		parts = append(parts, Counted(c.Replaced, "member")+" replaced")
	}
	if len(c.Compared) > 0 {
		parts = append(parts, Counted(c.Compared.Sum(), "state")+" of replicas compared")
	}
	return strings.Join(slices.Concat(parts, c.States.Items(), c.SetupItems(), c.Snapshots.Items(), c.CheckedItems()), "; ")
}

func list(names []string) string { return strings.Join(names, ", ") }

// Counted returns "1 run" or "3 runs".
func Counted[N int | uint64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
