package cluster

import (
	"raftsim/internal/paxos"
	"raftsim/internal/run/counters"
)

// event is a row of the table: how reports count an event of a protocol, and how explanations tell it.
type event struct {
	name      string // of the counter; it never changes
	protocols Protocol
	recovery  bool // a step or a branch of a recovery
	doc       string
	kind      string // in the record; "": the name
	// text has these words in braces: id and ballot of the command; op, its operation; value, its state here;
	// proposal, of the round; quorum, voter, voted, unchanged, first, obstacles, of the round too; view, of the
	// server; and the fields of the note: other, peer, servers, report, executed (Value), from (First), last.
	text string
}

const both = EPaxos | SDPaxos

// These are the kinds of events that violations contradict. Their value "index" names the command or the slot.
const (
	kindCommitted   = "committed"
	kindExecuted    = "executed"
	kindOrdered     = "ordered"
	kindVoted       = "accepted"
	kindInstalled   = "installed"
	kindsOfAnswers  = "answered_early answered_with_two"
	kindsOfPromises = "accepted promised pre_accepted checked follows"
)

func eventOf(e paxos.Event) event {
	return [paxos.Events]event{
		paxos.Proposed:      {"proposed", both, false, "commands that servers began for clients", "", "proposes {op} as {id}"},
		paxos.ProposedAgain: {"proposed_again", both, true, "commands that a coordinator began again after a no-op", "", "proposes {op} again, as {id}"},
		paxos.Voted:         {"accepted", both, false, "votes for a value", "", "accepts {id} {value} in ballot {ballot}"},
		paxos.Decided:       {"decided", both, false, "commits in a ballot of the server", kindCommitted, "commits {id} {value} in ballot {ballot}"},
		paxos.Learned:       {"learned", both, false, "commits that a server learned from another one", kindCommitted, "learns that {id} is committed {value}"},
		paxos.Executed:      {"executed", both, false, "executions of commands", "", "executes {id}, {op}"},
		paxos.SentSnapshot:  {"snapshots_sent", both, false, "snapshots for servers that lacked pruned commands", "", "sends {peer} a snapshot up to {executed}"},
		paxos.Installed:     {"snapshots_installed", both, false, "snapshots that brought news", kindInstalled, "installs the snapshot of {peer} up to {executed}"},
		paxos.Recovers:      {"recoveries", both, true, "ballots that began because a command was overdue", "", "begins to recover {id} in ballot {ballot}"},
		paxos.Promised:      {"promised", both, true, "promises of a higher ballot", "", "promises ballot {promised} for {id}, and reports {report}"},
		paxos.GaveWay:       {"gave_way", both, true, "ballots that a higher one ended", "", "gives up its ballot {ballot} of {id} for ballot {promised}"},
		paxos.FoundCommit:   {"found_commit", both, true, "recoveries that learned of a commit", kindCommitted, "finds that {id} is committed {value}"},
		paxos.FoundVote: {"found_vote", both, true, "recoveries that proposed the newest vote", "",
			"has heard {quorum} about {id}; the newest vote is that of {voter} in ballot {voted}, so it proposes {id} {proposal}"},

		paxos.PreVoted: {"pre_accepted", EPaxos, false, "responses to PreAccept", "", "pre-accepts {id} {value}"},
		paxos.FastPath: {"fast_path", EPaxos, false, "commands on which a fast quorum agreed", "", "takes the fast path for {id} {proposal}, on which {unchanged} agree"},
		paxos.SlowPath: {"slow_path", EPaxos, false, "commands that needed a second round", "", "takes the slow path for {id} {proposal}"},
		paxos.Cycle:    {"cycles", EPaxos, false, "groups of commands that depended on each other", "", "finds a cycle of {last} commands, from {id} on"},
		paxos.FoundCoordinator: {"found_coordinator", EPaxos, true, "rule 2: the coordinator answered without a vote", "",
			"has heard {quorum} about {id}; the coordinator has no vote, so it proposes a no-op"},
		paxos.FoundTooFew: {"found_too_few", EPaxos, true, "rule 3: too few servers had agreed for a fast commit", "",
			"has heard {quorum} about {id}; too few have agreed for a fast commit, so it proposes a no-op"},
		paxos.Validates: {"validations", EPaxos, true, "rule 4: the fast path may have committed", "",
			"has heard {quorum} about {id}; the fast path may have committed it with {first}, so it asks them for obstacles"},
		paxos.Checked:         {"checked", EPaxos, true, "responses to Validate", "", "reports {other} for {id}"},
		paxos.FoundNoObstacle: {"found_no_obstacle", EPaxos, true, "rule 5: no obstacle", "", "has heard of no obstacle, so it proposes {id} {proposal}"},
		paxos.FoundCommittedObstacle: {"found_committed_obstacle", EPaxos, true, "rule 5: an obstacle was committed", "",
			"has heard of a committed obstacle, so it proposes a no-op for {id}"},
		paxos.FoundOutsideObstacle: {"found_outside_obstacle", EPaxos, true, "rule 5: the coordinator of an obstacle was needed for the fast path", "",
			"has heard of {obstacles}; a fast commit of {id} would have needed the coordinator of one, so it proposes a no-op"},
		paxos.Waits:         {"waits", EPaxos, true, "rule 6: recoveries that waited for obstacles", "", "waits with {id} for {obstacles}"},
		paxos.ObstaclesGone: {"obstacles_gone", EPaxos, true, "rule 6: all obstacles became no-ops or depended on the command", "", "has no obstacle left, so it proposes {id} {proposal}"},
		paxos.ObstacleCommitted: {"obstacle_committed", EPaxos, true, "rule 6: an obstacle committed without the command", "",
			"sees an obstacle commit without {id}, so it proposes a no-op"},
		paxos.ObstacleWaits: {"obstacle_waits", EPaxos, true, "rule 6: the recovery of an obstacle waited with too many pre-accepts", "",
			"hears that too many servers have agreed on an obstacle of {id}, so it proposes a no-op"},
		paxos.LateCommit: {"late_commit", EPaxos, true, "rule 6: a commit came during the validation", kindCommitted, "learns during its validation that {id} is committed {value}"},
		paxos.LateVote:   {"late_vote", EPaxos, true, "rule 6: a late response had a vote", "", "hears late of the vote of {voter} in ballot {voted}, so it proposes {id} {proposal}"},
		paxos.LateCoordinator: {"late_coordinator", EPaxos, true, "rule 6: the coordinator answered late, without a vote", "",
			"hears late that the coordinator of {id} has no vote, so it proposes a no-op"},

		paxos.Offers:       {"offered", SDPaxos, false, "first ballots of commands", "", ""},
		paxos.FoundNothing: {"found_nothing", SDPaxos, true, "recoveries that found no vote", "", "has heard {quorum} about {id}; none has a vote, so it proposes a no-op"},
		paxos.Assigned:     {"assigned", SDPaxos, false, "slots that sequencers gave to commands", "", "gives slot {last} to {id}"},
		paxos.Ordered:      {"ordered", SDPaxos, false, "commits of slots", "", "commits slot {last} for {peer}"},
		paxos.AnsweredWithMajority: {"answered_early", SDPaxos, false, "writes that were answered before their execution, with a committed slot", "",
			"answers {op}, because {id} and its slot {last} are committed"},
		paxos.AnsweredWithTwo: {"answered_with_two", SDPaxos, false, "writes that were answered with a slot that two of five servers held", "",
			"answers {op}, because {id} is committed, and it and the sequencer hold its slot {last}"},
		paxos.Stands:   {"stood", SDPaxos, true, "views that began because the sequencer was silent", "", "hears from no sequencer; stands for view {view}"},
		paxos.Supports: {"view_votes", SDPaxos, true, "votes for a new sequencer", "", "votes in view {view}, with {slots}"},
		paxos.KeptOwnLog: {"kept_own_slots", SDPaxos, true, "new sequencers that had the newest log", "",
			"becomes the sequencer of view {view} with the votes of {servers}, and keeps its {last} slots of view {from}"},
		paxos.TookOtherLog: {"took_other_slots", SDPaxos, true, "new sequencers that took the log of a voter", "",
			"becomes the sequencer of view {view} with the votes of {servers}, and takes the {last} slots of view {from} from {peer}"},
		paxos.HeardSequencer: {"heard_sequencer", SDPaxos, true, "five servers: the old sequencer voted", "", "has heard the old sequencer, so no slot is lost"},
		paxos.NoHoles:        {"no_holes", SDPaxos, true, "five servers: all commands of the silent server had slots", "", "has slots for all known commands of the silent {peer}"},
		paxos.FilledHoles: {"filled_holes", SDPaxos, true, "five servers: the silent server got the next slots", "",
			"gives the slots {from} to {last} to the silent {peer}, which may have answered clients with them"},
		paxos.Follows:      {"follows", SDPaxos, true, "logs of new sequencers that servers accepted", "", "follows the sequencer of view {view}, with {slots}"},
		paxos.DroppedSlots: {"dropped_slots", SDPaxos, true, "times that a new view replaced uncommitted slots", "", "drops its slots {from} to {last}"},
	}[e]
}

// counts counts the events of a run.
type counts struct {
	counters.Counts
	events [paxos.Events]uint64
	sent   [kindRequest]uint64
}

// Counters returns the counters that only a protocol has, all zero.
func Counters(p Protocol) []counters.OwnCount { return new(counts).own(p) }

// own returns the counters. Campaigns add them up by name, so each name begins with that of the protocol.
func (c *counts) own(p Protocol) (all []counters.OwnCount) {
	for _, recovery := range [...]bool{false, true} {
		group := p.String()
		if recovery {
			group = "recovery"
		}
		for e := range paxos.Events {
			if row := eventOf(e); row.protocols&p != 0 && row.recovery == recovery && row.text != "" {
				all = append(all, counters.OwnCount{Group: group, Name: p.String() + "_" + row.name, Count: c.events[e], Doc: row.doc})
			}
		}
	}
	for k, name := range p.KindNames()[:kindRequest] {
		if name != "" {
			all = append(all, counters.OwnCount{Group: "sent", Name: p.String() + "_sent_" + name, Count: c.sent[k], Doc: "messages of the kind " + name})
		}
	}
	return all
}
