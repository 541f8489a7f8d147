package campaigncmd

// This file says in plain words what a passing campaign of Raft has done.

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/cli/document"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/summary"
	"raftsim/internal/run/contract"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// faultFamilies has the words for faults, and the counters that show that one has taken effect.
var faultFamilies = []struct {
	words    string
	counters []string
}{
	{"crashes", []string{"fault_crash", "fault_crash_at", "fault_aim_crash", "fault_crash_loop"}},
	{"power losses", []string{"fault_power", "fault_power_at", "fault_aim_power", "fault_blackout"}},
	{"pauses", []string{"fault_pause", "fault_aim_pause", "fault_suspend", "fault_freeze"}},
	{"partitions", []string{"messages_cut", "messages_held"}},
	{"message loss", []string{"fault_lost", "fault_corrupt"}},
	{"delays", []string{"fault_late", "fault_hold", "fault_slow"}},
	{"duplicates", []string{"fault_doubled"}},
	{"slow disks", []string{"syncs_slow", "stalled_syncs"}},
	{"disk errors", []string{"syncs_failed", "no_space", "read_errors", "unreadable_reads"}},
	{"disk corruption", []string{"fault_damage", "fault_wipe", "fault_rot", "fault_lost_write", "fault_misdirected"}},
	{"clock skew", []string{"fault_clock", "fault_clock_step", "fault_clock_rate"}},
	{"member changes", []string{"fault_members", "fault_aim_members"}},
}

// addPlainPass adds the faults and the checks of the runs of Raft to the summary, unless no run has passed.
func (a *app) addPlainPass(sum *summary.Summary, s *campaign.Summary) {
	ofRaft := *s
	ofRaft.Totals = make([]campaign.Totals, len(s.Totals))
	for i, name := range s.Scenarios {
		scenario, err := a.Catalogue().Lookup(name)
		if err == nil && scenario.Protocol == nil {
			ofRaft.Totals[i] = s.Totals[i]
		}
	}
	counts := document.CountMap(ofRaft.Counters())
	if counts["runs"] == 0 || s.Verdicts[scenarios.Pass] == 0 {
		return
	}
	for _, family := range faultFamilies {
		if slices.ContainsFunc(family.counters, func(name string) bool { return counts[name] > 0 }) {
			sum.Faults = append(sum.Faults, family.words)
		}
	}
	sum.Checked = fmt.Sprintf("Raft's safety rules at each step, durability, progress, and the linearizability of %s",
		layout.Counted(counts["operations_judged"], "operation"))
	if !a.Verbose() { // campaignNotes has it
		sum.Notes = append(sum.Notes, requestNotes(s)...)
	}
}

// requestNotes names the kinds of requests that the abilities of a core allow, and that no run has made.
func requestNotes(s *campaign.Summary) []string {
	var use contract.RequestUse
	for i := range s.Totals {
		use.Add(s.Totals[i].Requests)
	}
	names := use.NeverMade()
	if names == nil {
		return nil
	}
	return []string{"not tried: no run asked the core to " + strings.Join(names, "; to ")}
}
