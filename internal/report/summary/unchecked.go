package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/sim"
)

// gaps returns what the runs say nothing about. Brackets have the flag or the key that changes that.
func (s *Summary) gaps() (all []gap) {
	addIf := func(applies bool, r rank, texts ...string) {
		for _, text := range texts {
			if applies {
				all = append(all, gap{rank: r, text: text})
			}
		}
	}
	if v := s.Evidence; v.HasRuns() {
		c := &v.Counts
		addIf(c.Runs > 0 && c.WithFaults+c.Disturbed == 0, neverRan, "any fault (scenario mixed)")
		addIf(c.WithC > 0, ofEachSystem, uncheckedInC(c)...)
		addIf(c.WithC == 0 && c.WithRace == 0, ofEachSystem, "data races (--race)")
		addIf(s.Exemptions.Has(checker.ExemptOnlyAfterFaults), ofLiveness, "availability during faults (set progress in cluster.toml)")
		addIf(c.ManyServers > 0 && c.WithOperator == 0, ofEachSystem, "member replacement (add [operator])")
		addIf(c.WithoutFind > 0, checkIsOff, "that the member list changes (add find to [operator])")
		addIf(c.WithUnwatchedEnd > 0, checkIsOff, "accesses past the end of a mapped file (set cgo = true, or the kernel's shmem_enabled to never)")
		addIf(c.WithoutOrder > 0, checkIsOff, "in "+evidence.Counted(c.WithoutOrder, "run")+", anomalies that only the exact search finds (it gave up: raise pause)")
		for _, g := range v.Off {
			addIf(true, rankOf(g), g.Brief())
		}
		for _, g := range v.Thin {
			addIf(!s.Failed, rankOf(g), g.Brief())
			addIf(s.Failed && g.Name == evidence.NoSnapshot, neverRan, g.Text) // a failure may have ended that code
		}
		all = append(all, s.TestFlags.gaps(c)...)
		addIf(true, ofThisSystem, uncheckedInTests(c)...)
	}
	addIf(true, ofThisSystem, s.Unchecked...)
	return append(all, s.exempt()...)
}

// TestFlags has the flags that limit what Go tests can show.
type TestFlags struct {
	Leaks    bool
	MaxDelay time.Duration
	Selects  bool // -run or -skip is set
}

func (f *TestFlags) gaps(c *evidence.Counts) (all []gap) {
	switch {
	case f == nil:
		return nil
	case f.Leaks:
	case len(c.Leaked) > 0:
		all = append(all, gap{rank: checkIsOff, text: "goroutine leaks, although there are some (--leaks)"})
	default:
		all = append(all, gap{rank: ofLiveness, text: "goroutine leaks (--leaks)"})
	}
	delays := fmt.Sprint("goroutine delays above ", f.MaxDelay)
	if c.States.WithLongDelays > 0 {
		delays += ", except for Raft's rules"
	}
	all = append(all, gap{rank: ofEachSystem, text: delays + " (--max-delay)"})
	if f.Selects {
		all = append(all, gap{rank: ofEachSystem, text: "the tests that -run or -skip leaves out"})
	}
	return all
}

// uncheckedInTests names the Go tests that may not have run.
func uncheckedInTests(c *evidence.Counts) (items []string) {
	if c.WholeSuites > 0 {
		items = append(items, "whether each spec of Ginkgo ran (a suite is one test)")
	}
	if idle := c.IdlePackages(); len(idle) > 0 {
		items = append(items, "packages in which no test ran: "+sim.Printable(strings.Join(idle, ", ")))
	}
	switch skipped := evidence.Counted(c.SkippedTests(), "skipped test"); {
	case len(c.Skipped) >= evidence.MostSkipped:
		items = append(items, "at least "+skipped)
	case len(c.Skipped) > 0:
		items = append(items, skipped)
	}
	return items
}

// uncheckedInC returns what the simulator does not search or see in code that is not Go.
func uncheckedInC(c *evidence.Counts) []string {
	items := []string{"data races", "thread switches at atomics and between system calls"}
	if c.Runs > 0 && c.WithBinary > 0 {
		items = append(items, "threads that end without a trace, and failed tasks whose thread goes on (set gives_up)")
	} else if c.Runs > 0 {
		items = append(items, "threads that die without a standard trace (set gives_up)")
	}
	if c.WithBinary > 0 {
		items = append(items, "each crash point of interpreted code")
	}
	return items
}

// exempt puts the exemptions into plain words. Verbose reports and JSON have their names.
func (s *Summary) exempt() (all []gap) {
	add := func(r rank, text string) { all = append(all, gap{rank: r, text: text}) }
	var byDesign []string
	hasLiveness, rankOfDesign := false, ofLiveness
	for e := range s.Exemptions.All() {
		switch {
		case e == checker.ExemptOnlyAfterFaults && s.Evidence.HasRuns():
		case excuses[e] != "":
			byDesign = append(byDesign, excuses[e])
			if e != checker.ExemptExitOnFullDisk && e != checker.ExemptExitOnDiskError {
				rankOfDesign = ofEachSystem
			}
		case s.Evidence.HasRuns():
			add(ofThisSystem, "in some runs, "+e.Subject()+" ("+e.Reason()+")")
		case slices.Contains(liveness, e):
			hasLiveness = true
		case e == checker.ExemptBrokenClocks:
			add(ofEachSystem, "rules about time in runs with extreme clock skew")
		case e == checker.ExemptVoidLeases:
			add(ofEachSystem, "lease reads in runs with extreme clock skew or a stopped clock")
		default:
			add(ofThisSystem, e.Subject()+" ("+e.Reason()+")")
		}
	}
	if hasLiveness {
		add(ofLiveness, "progress in parts of some runs (-v says why)")
	}
	if len(byDesign) > 0 {
		add(rankOfDesign, "exempt by design: "+strings.Join(byDesign, ", "))
	}
	return all
}

// liveness has the exemptions from rules about progress that the seeds of Raft cores choose. Most campaigns have several.
var liveness = []checker.Exemption{
	checker.ExemptNoPreVote, checker.ExemptShortFaults, checker.ExemptIdleClients, checker.ExemptChangingMembers,
	checker.ExemptSlowInFaults, checker.ExemptLossyLinks, checker.ExemptLossyForwarding, checker.ExemptSlowLeader,
	checker.ExemptSlowAnswers, checker.ExemptSlowSnapshots, checker.ExemptSlowCatchUp, checker.ExemptFewPlaces,
	checker.ExemptOverload, checker.ExemptLostReads, checker.ExemptMajorityLost, checker.ExemptShortTimeout,
}

// excuses has the exemptions for what a correct server may do, and for what the user has permitted.
var excuses = map[checker.Exemption]string{
	checker.ExemptExitOnFullDisk:   "exits on a full disk",
	checker.ExemptExitOnDiskError:  "exits after a disk error",
	checker.ExemptDamagedServer:    "a server with corrupted data",
	checker.ExemptRetiredServer:    "a removed server",
	checker.ExemptLostVotes:        "terms after a wiped or corrupted disk",
	checker.ExemptExitAllowed:      "permitted exits (while joining, may_exit, may_recover)",
	checker.ExemptQuietRecovery:    "panics that a server recovered and did not log as such",
	checker.ExemptLeaseClocks:      "the time that clock faults took from a lease",
	checker.ExemptIgnoredAssertion: "ignored_assertions",
	checker.ExemptUnusedSnapshots:  "snapshot code declared as unused",
}

// problems returns what the user must change before a pass can be trusted.
func (s *Summary) problems() (lines []string) {
	switch c := s.SelfCheck; {
	case c == nil:
	case c.Result == evidence.Missed:
		lines = append(lines, "self-check FAILED: deliberate data loss was not detected: "+c.Why)
	case c.Result == evidence.CouldNotTell:
		lines = append(lines, "self-check: could not tell whether data loss is detected: "+c.Why)
	}
	if s.Evidence != nil && !s.Failed {
		if advice := s.Evidence.Counts.UnusedAdvice(); advice != "" && !s.Evidence.Lacks() {
			lines = append(lines, advice)
		}
		for _, gap := range s.Evidence.Missing {
			lines = append(lines, "inconclusive: "+cmp.Or(gap.Short, gap.String()))
		}
	}
	return lines
}
