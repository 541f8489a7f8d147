package leaders

// The key leads reads elections from the logs. With ${term}, at most one server may lead in a term (paper §5.2).
//
// One server may log a term twice: a lone voter can win before it has stored its term, crash, and win that term again.

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// RuleTwoLeaders is the rule of election safety that this package checks.
const RuleTwoLeaders = "two-leaders-in-term"

// Log reads the elections that one process has won.
type Log struct {
	leads, term clusterfile.Pattern
	earlier     map[string]clusterfile.Election // by group: the last line of leads.term that no election has used
	isLeader    bool
}

// NewLog takes leads.log and leads.term, with the placeholders of the process replaced.
func NewLog(leads, term string) Log {
	return Log{leads: clusterfile.NewPattern(leads), term: clusterfile.NewPattern(term), earlier: map[string]clusterfile.Election{}}
}

// Leads reports whether the process has written the line of Role.LeadsLog, and not yet that of Role.LeadsUntil.
func (l *Log) Leads() bool { return l.isLeader }

// read reports whether a line says that the server leads. A line that is not whole gives no term: "term 1" may be
// the beginning of "term 12".
func (l *Log) read(line []byte, whole bool) (e clusterfile.Election, leads bool) {
	if earlier, matches := l.term.Match(line); matches {
		l.earlier[earlier.Group] = earlier
	}
	e, leads = l.leads.Match(line)
	if !whole {
		clear(l.earlier)
		return clusterfile.Election{}, leads
	}
	if earlier, found := l.earlier[e.Group]; leads && found {
		delete(l.earlier, e.Group)
		return earlier, true
	}
	return e, leads
}

// elections has the terms of a run.
type elections struct {
	winners map[clusterTerm][]winner
	logged  uint64 // the number of all winners
	checked uint64 // terms
}

// clusterTerm identifies a term in a run.
type clusterTerm struct {
	cluster string // see Role.RaftCluster
	clusterfile.Election
}

// winner is a server that has logged that it leads in a term.
type winner struct {
	server sim.ProcID
	index  uint64 // with a group, it identifies the event: a server can win the same term in several groups
}

// Logged takes a line of any process. It may say that a server leads, or leads no more.
func (t *Tracker) Logged(server sim.ProcID, l *Log, line []byte, whole bool) {
	election, leads := l.read(line, whole)
	if !leads {
		if l.isLeader && clusterfile.LineHas(line, t.roleOf(server).LeadsUntil) {
			l.isLeader = false
			t.config.Journal.Note(server, kind.SteppedDown, "leads no more", "mark", 1)
		}
		return
	}
	changesRole := t.cluster.Leader() != server || !l.isLeader
	winners := t.elections.logged
	if election.HasTerm {
		t.noteTerm(server, election, changesRole)
	} else if changesRole {
		t.config.Journal.Note(server, kind.Led, "leads", "mark", 1)
	}
	if !election.HasTerm && t.comparesTerms(server) {
		t.config.Run.Exempt(checker.ExemptUnknownTerm)
	}
	l.isLeader = true
	if changesRole || t.elections.logged > winners { // a server may repeat its line
		t.win(server, election.Group)
	}
}

// noteTerm records that a server leads in a term, and checks that once.
func (t *Tracker) noteTerm(server sim.ProcID, e clusterfile.Election, changesRole bool) {
	term := clusterTerm{cluster: t.roleOf(server).RaftCluster(), Election: e}
	earlier := t.elections.winners[term]
	if at := slices.IndexFunc(earlier, func(won winner) bool { return won.server == server }); at >= 0 {
		if changesRole {
			t.noteWinner(earlier[at], e)
		}
		return
	}
	t.elections.logged++
	won := winner{server: server}
	if e.Group != "" {
		won.index = t.elections.logged
	}
	t.elections.winners[term] = append(earlier, won)
	t.noteWinner(won, e)
	voters := t.RaftCluster(server)
	mayVoteTwice := func(other sim.ProcID) bool { return voters.Has(other) && t.cluster.MayHaveLostVotes(other) }
	switch {
	case !t.comparesTerms(server), t.config.IsSelfCheck:
	case slices.ContainsFunc(t.config.Run.Servers, mayVoteTwice):
		t.config.Run.Exempt(checker.ExemptLostVotes)
	case len(earlier) == 0:
		t.elections.checked++
	default:
		t.findTwoLeaders(earlier[0], server, e)
	}
}

func (t *Tracker) noteWinner(won winner, e clusterfile.Election) {
	values := []any{"term", e.Term, "mark", 1}
	if e.Group != "" {
		values = append(values, "group", e.Group, "index", won.index)
	}
	t.config.Journal.Note(won.server, kind.Led, "leads in "+termWords(e), values...)
}

func (t *Tracker) findTwoLeaders(first winner, second sim.ProcID, e clusterfile.Election) {
	v := checker.Violation{Property: checker.ElectionSafety, Rule: RuleTwoLeaders, Node: uint64(second)}
	v.Against = checker.Evidence{Kind: kind.Led, Node: uint64(first.server), Term: e.Term, Index: first.index}
	v.Detail = fmt.Sprintf("%s and %s have both logged that they lead in %s", stage.NameOf(first.server), stage.NameOf(second), termWords(e))
	if t.cluster.FaultsSoFar() == 0 {
		v.Detail += ". No fault came before, so check the key leads: only the leader may log its line, " +
			"and several Raft groups need ${group}"
	}
	t.config.Journal.Add(v)
}

func termWords(e clusterfile.Election) string {
	if e.Group == "" {
		return fmt.Sprintf("term %d", e.Term)
	}
	return fmt.Sprintf("term %d of group %s", e.Term, sim.Printable(e.Group))
}

func (t *Tracker) comparesTerms(server sim.ProcID) bool {
	return t.roleOf(server).LogsTerm() && t.RaftCluster(server).Len() > 1
}

// CheckedTerms returns the number of terms that could have shown two leaders so far.
func (t *Tracker) CheckedTerms() uint64 { return t.elections.checked }

// concludeElections adds the evidence about terms. It names an exemption for each cluster that has logged no term.
func (t *Tracker) concludeElections(c *evidence.Counts) {
	logged := map[string]uint64{}
	for term := range t.elections.winners {
		logged[term.cluster]++
	}
	for _, server := range t.config.Run.Servers {
		if t.roleOf(server).LogsTerm() && !t.comparesTerms(server) {
			c.LoneTerms = c.ManyServers
		}
		if !t.comparesTerms(server) || t.RaftCluster(server).First() != server {
			continue
		}
		name := t.roleOf(server).RaftCluster()
		c.LoggedTerms.Add(name, logged[name])
		if logged[name] == 0 {
			t.config.Run.Exempt(checker.ExemptUnknownTerm)
		}
	}
	c.CheckedTerms = t.elections.checked
	c.Rules.Add("ES/"+RuleTwoLeaders, min(c.CheckedTerms, 1))
}
