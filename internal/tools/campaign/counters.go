package campaign

import (
	"slices"
	"strings"
	"time"

	"raftsim/faults"
	"raftsim/internal/cores/world"
	"raftsim/internal/report/faultname"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/counters"
	"raftsim/internal/run/kind"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Counter is one number of a report. Its name never changes.
type Counter struct {
	Group string // "cluster"
	Name  string // "step_downs"
	Count uint64
	Doc   string // what is counted, in one short sentence
}

// These are the groups of counters, in the order of a report.
const (
	GroupRuns     = "runs"
	GroupAsked    = "asked" // operations of clients, as the clients see them
	GroupCluster  = "cluster"
	GroupClients  = "clients" // work of servers and sessions for clients
	GroupServers  = "servers"
	GroupFeatures = "features" // memberships, transfers, snapshots
	GroupPractice = "practice" // optimisations
	GroupLocks    = "locks"    // the lock service
	GroupRouting  = "routing"  // the ways of requests
	GroupCases    = "cases"    // situations that users of Raft should understand
	GroupMoments  = "moments"  // moments at which a server may crash
	GroupMessages = "messages"
	GroupSent     = "sent"
	GroupDisks    = "disks"
	GroupJudges   = "judges"
	GroupFaults   = "faults"
)

// longestQueue is the only counter that is a maximum and not a sum.
const longestQueue = "messages_longest_queue"

// Counters returns all counters of t. v is the vocabulary of its runs.
func (t *Totals) Counters(v *sim.Vocabulary) []Counter {
	c := &t.Counts
	n, d, s := &c.Network, &c.Disk, &t.Stages
	all := []Counter{
		{GroupRuns, "runs", t.Runs, "runs that were made"},
		{GroupRuns, "steps", t.Steps, "events of all runs"},
		{GroupRuns, "virtual_ns", t.Virtual, "nanoseconds of virtual time of all runs"},

		{GroupAsked, "operations", c.Operations.Invoked, "operations that clients began"},
		{GroupAsked, "completed", c.Operations.Completed, "operations that were answered"},
		{GroupAsked, "unknown_outcomes", c.Operations.Abandoned, "operations that clients gave up without knowing whether they took effect"},
	}
	for _, n := range c.Numbers() {
		if t.Own == nil || n.Group == GroupServers {
			all = append(all, Counter{n.Group, n.Name, *n.Count, n.Doc})
		}
	}
	if t.Own == nil {
		for i, s := range counters.Situations() {
			all = append(all, Counter{GroupCases, "case_" + underscored(s.Name), c.Situations[i], s.Doc})
		}
	}
	all = append(all, []Counter{
		{GroupMessages, "messages_sent", n.Sent, "messages that were sent"},
		{GroupMessages, "messages_delivered", n.Delivered, "messages that arrived, copies included"},
		{GroupMessages, "messages_lost", n.Lost, "messages that were lost"},
		{GroupMessages, "messages_doubled", n.Doubled, "messages that were duplicated"},
		{GroupMessages, "messages_late", n.Late, "messages that were delayed"},
		{GroupMessages, "messages_reordered", n.Reordered, "messages that arrived after one that was sent later on the same link"},
		{GroupMessages, "messages_cut", n.CutAtSend + n.CutAtArrival, "messages that were lost on a cut link"},
		{GroupMessages, "messages_held", n.Held, "messages that a cut link kept until it worked again"},
		{GroupMessages, "messages_detained", n.Detained, "messages that a fault held back for a long time"},
		{GroupMessages, "messages_refused", n.Refused, "messages with changed bytes that the receiver refused"},
		{GroupMessages, "messages_unheard", n.Unheard, "messages that arrived at a process that was down"},
		{GroupMessages, "messages_queued", n.Queued, "messages that waited for a busy link"},
		{GroupMessages, "messages_queue_full", n.QueueDrops, "messages that were dropped because too many waited for the link"},
		{GroupMessages, "messages_replaced", n.Replaced, "messages that waited for a link and were replaced by a newer one"},
		{GroupMessages, longestQueue, uint64(n.LongestQueue), "most messages that waited for one link at a time"},
	}...)
	all = append(all, t.ownCounters()...)
	all = append(all,
		Counter{GroupDisks, "syncs", d.Syncs, "syncs that servers submitted"},
		Counter{GroupDisks, "syncs_slow", d.SlowSyncs, "syncs that a fault made slow"},
		Counter{GroupDisks, "syncs_lost", d.SyncsLost, "syncs under way at a power loss that had no effect"},
		Counter{GroupDisks, "bytes_written", d.BytesWritten, "bytes that servers wrote"},
		Counter{GroupDisks, "bytes_lost", d.BytesLost, "unsynced bytes that a power loss took"},
		Counter{GroupDisks, "bytes_kept", d.BytesKept, "unsynced bytes that survived a power loss"},
		Counter{GroupDisks, "torn_sectors", d.TornSectors, "sectors that a power loss left half written"},
		Counter{GroupDisks, "holes", d.Holes, "files in which a later sector survived a power loss and an earlier one did not"},
		Counter{GroupDisks, "sizes_apart", d.SizesApart, "files of which either the size or the data survived a power loss, and not both"},
		Counter{GroupDisks, "names_lost", d.NamesLost, "unsynced changes of file names that a power loss took"},
		Counter{GroupDisks, "names_kept", d.NamesKept, "unsynced changes of file names that survived a power loss"},
		Counter{GroupDisks, "syncs_landed", d.SyncsLanded, "syncs under way at a power loss that had their effect"},
		Counter{GroupDisks, "syncs_failed", d.SyncsFailed, "syncs that completed with an error"},
		Counter{GroupDisks, "stalls", d.Stalls, "times that a disk hung"},
		Counter{GroupDisks, "stalled_syncs", d.StalledSyncs, "syncs that were delayed because the disk hung"},
		Counter{GroupDisks, "no_space", d.NoSpace, "writes and new files that a full disk refused, in whole or in part"},
		Counter{GroupDisks, "short_writes", d.ShortWrites, "writes among them that were made in part"},
		Counter{GroupDisks, "places_rotted", d.Rotted, "places on disks whose bytes were changed"},
		Counter{GroupDisks, "sectors_made_unreadable", d.Unreadable, "sectors that were made unreadable"},
		Counter{GroupDisks, "sectors_not_written", d.LostWrites, "sectors with an acknowledged write that was not made"},
		Counter{GroupDisks, "sectors_misdirected", d.Misdirected, "sectors that were written to the wrong place"},
		Counter{GroupDisks, "disks_emptied", d.Wipes, "disks that were emptied, by faults and by operators for new members"},
		Counter{GroupDisks, "damaged_reads", d.DamagedReads, "reads of disks that returned wrong bytes"},
		Counter{GroupDisks, "unreadable_reads", d.UnreadableReads, "reads of disks that failed"},
		Counter{GroupDisks, "read_errors", d.ReadErrors, "reads of disks that failed, and would have succeeded later"},

		Counter{GroupJudges, "parts", s.Parts, "parts of client histories that were checked (keys, for the map)"},
		Counter{GroupJudges, "witness_yes", s.WitnessYes, "parts for which the committed order was a legal one"},
		Counter{GroupJudges, "witness_no", s.WitnessNo, "parts for which the committed order was not legal"},
		Counter{GroupJudges, "porcupine_yes", s.PorcupineYes, "parts for which Porcupine found a legal order"},
		Counter{GroupJudges, "porcupine_no", s.PorcupineNo, "parts for which Porcupine found no legal order"},
		Counter{GroupJudges, "porcupine_unknown", s.PorcupineUnknown, "parts for which Porcupine's search was too long"},
		Counter{GroupJudges, "porcupine_steps", s.PorcupineSteps, "steps of the model in Porcupine's searches"},
		Counter{GroupJudges, "operations_judged", s.OperationsJudged, "operations in the histories that were checked"},
		Counter{GroupJudges, "operations_unnoticed", s.OperationsDroppedAsUnnoticed, "operations without a response or a visible effect, which were left out"},
		Counter{GroupJudges, "current_reads", s.CurrentReads, "reads outside the log that had to return the current state"},
		Counter{GroupJudges, "stale_reads", s.StaleReads, "reads that were allowed to return an old state"},
		Counter{GroupJudges, "sequential_reads", s.SequentialReads, "reads that had to return a state at least as new as their client had seen"},
		Counter{GroupJudges, "out_of_contract_reads", s.OutOfContractReads, "lease reads without a guarantee, because clocks exceeded the error that leases allow"},
	)
	for _, k := range t.FaultKinds(v) {
		all = append(all, Counter{GroupFaults, faultname.Counter(k.Name), k.Fired, k.Doc})
	}
	return all
}

// ownCounters returns the counters of the protocol: the moments and messages of Raft, or all
// counters of another protocol.
func (t *Totals) ownCounters() (all []Counter) {
	c := &t.Counts
	if t.Own != nil {
		for _, n := range t.Own {
			if !kind.HasOwnNames(n.Group) {
				n.Name = underscored(n.Name)
			}
			all = append(all, Counter{n.Group, n.Name, n.Count, n.Doc})
		}
		return all
	}
	moments, messages := server.MomentDocs(), raft.MessageTypeDocs()
	for i, name := range server.MomentNames() {
		all = append(all, Counter{GroupMoments, "moment_" + underscored(name), c.Moments[i], moments[i]})
	}
	for i, name := range raft.MessageTypeNames() {
		all = append(all, Counter{GroupSent, "sent_" + underscored(name), c.Messages[i], messages[i]})
	}
	return all
}

// FaultKind counts the faults of one kind.
type FaultKind struct {
	Name  string // name of the disturbance
	Doc   string // description of the disturbance
	Asked uint64 // how often the fault could have struck; 0: it was switched off
	Fired uint64
}

// FaultKinds returns the kinds of faults in the vocabulary. It leaves out kinds that did not occur
// and that only a case can name, because other kinds count their effects in campaigns. For faults
// of servers and links, Fired counts the faults that took effect. For others, it counts answers
// that were not calm.
func (t *Totals) FaultKinds(v *sim.Vocabulary) []FaultKind {
	var kinds []FaultKind
	for _, s := range v.Specs() {
		if !s.Fault {
			continue
		}
		k := FaultKind{Name: s.Name, Doc: s.Doc, Asked: t.Fates[s.Purpose].Asked, Fired: t.Fates[s.Purpose].Departed}
		if k.Asked == 0 && world.OnlyNamed(s.Purpose) {
			continue
		}
		if faults.Counted(s.Purpose) {
			k.Fired = t.Counts.Faults.Of(s.Purpose)
		}
		kinds = append(kinds, k)
	}
	return kinds
}

func underscored(name string) string { return strings.ReplaceAll(name, "-", "_") }

// Counters returns the sums of all counters over all scenarios.
func (s *Summary) Counters() []Counter {
	var sums sums
	for i := range s.Totals {
		sums.add(s.Totals[i].Counters(s.vocabulary(i)))
	}
	return sums.sorted()
}

// ListCounters returns all counters that reports on the scenarios of cat may have, with the value
// 0.
func ListCounters(cat *scenarios.Catalogue) ([]Counter, error) {
	var sums sums
	for _, s := range cat.Scenarios() {
		v, err := cat.Vocabulary(s.Name)
		if err != nil {
			return nil, err
		}
		var t Totals
		if s.Protocol != nil {
			t.Own = s.Protocol.Counters()
		}
		for i := range t.Fates {
			t.Fates[i].Asked = 1 // a case may name faults that campaigns do not draw
		}
		sums.add(t.Counters(v))
	}
	return sums.sorted(), nil
}

// sums adds counters by name, because scenarios may have different vocabularies and protocols.
type sums struct {
	all    []Counter
	at     map[string]int // by name
	groups []string       // in the order of the report
}

func (s *sums) add(counters []Counter) {
	if s.at == nil {
		s.at = make(map[string]int)
	}
	for _, c := range counters {
		if !slices.Contains(s.groups, c.Group) {
			s.groups = append(s.groups, c.Group)
		}
		k, known := s.at[c.Name]
		switch {
		case !known:
			s.at[c.Name] = len(s.all)
			s.all = append(s.all, c)
		case c.Name == longestQueue:
			s.all[k].Count = max(s.all[k].Count, c.Count)
		default:
			s.all[k].Count += c.Count
		}
	}
}

// sorted returns the sums, sorted by group.
func (s *sums) sorted() []Counter {
	slices.SortStableFunc(s.all, func(a, b Counter) int { return slices.Index(s.groups, a.Group) - slices.Index(s.groups, b.Group) })
	return s.all
}

// Silent returns the kinds of faults that never struck in the campaign. idle could have struck, and
// off were switched off in every run.
func (s *Summary) Silent() (idle, off []string) {
	var names []string
	kinds := make(map[string]FaultKind)
	for i := range s.Totals {
		for _, k := range s.Totals[i].FaultKinds(s.vocabulary(i)) {
			sum, known := kinds[k.Name]
			if !known {
				names = append(names, k.Name)
			}
			kinds[k.Name] = FaultKind{Name: k.Name, Asked: sum.Asked + k.Asked, Fired: sum.Fired + k.Fired}
		}
	}
	for _, name := range names {
		switch k := kinds[name]; {
		case k.Fired > 0:
		case k.Asked > 0:
			idle = append(idle, name)
		default:
			off = append(off, name)
		}
	}
	return idle, off
}

func (s *Summary) vocabulary(i int) *sim.Vocabulary {
	v, err := s.catalogue.Vocabulary(s.Scenarios[i])
	if err != nil {
		panic("campaign: a scenario that ran is not in the catalogue: " + err.Error())
	}
	return v
}

// Work returns the number of simulated steps and the simulated time.
func (s *Summary) Work() (steps uint64, virtual time.Duration) {
	for i := range s.Totals {
		steps += s.Totals[i].Steps
		virtual += time.Duration(s.Totals[i].Virtual)
	}
	return steps, virtual
}

// Untried returns what runs left out because their consensus core cannot do it.
func (s *Summary) Untried() (left contract.Untried) {
	for i := range s.Totals {
		left |= s.Totals[i].Untried
	}
	return left
}
