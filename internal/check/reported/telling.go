package reported

// The record gets the events and the states that a core has, so explain and the viewer show them in the same way.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// The servers of a test are processes of the record. s2 has the ID 2, and s102 is in a second cluster at the same time.
const firstProc, procsOfCluster, clustersAtOnce = stage.FrontBase + 1, 100, 19

// ProcName names these processes.
func ProcName() sim.ProcName {
	return sim.ProcName{Prefix: "s", Base: firstProc, First: firstProc, Last: firstProc + procsOfCluster*clustersAtOnce - 1}
}

// freeProcs returns the first process of a new cluster. If all are in use, several clusters share the last ones.
func (c *Checker) freeProcs() (first sim.ProcID) {
	for slot := range sim.ProcID(clustersAtOnce) {
		first = firstProc + slot*procsOfCluster
		if !slices.ContainsFunc(c.groups, func(g *group) bool { return !g.isOver && g.firstProc == first }) {
			break
		}
	}
	return first
}

// takeProc gives a server that starts its process in the record.
func (s *server) takeProc() {
	g, c := s.group, s.group.owner
	if s.proc = s.instance.process.machine.Proc; s.proc == 0 {
		number, err := strconv.ParseUint(s.id, 10, 16)
		if err != nil || number >= procsOfCluster {
			number = s.node % procsOfCluster
		}
		s.proc = g.firstProc + sim.ProcID(number)
		if e := c.config.Run.Events; e != nil && c.drawn[s.proc] == nil {
			e.AddProcess(s.proc, "server")
		}
	}
	if shown := c.drawn[s.proc]; shown == nil || shown.group == g || shown.group.isOver {
		c.drawn[s.proc] = s
	}
}

// name is that of the process, with the ID if the name does not tell it.
func (s *server) name() string {
	if s.proc == 0 {
		return strconv.Quote(s.id)
	}
	name := s.procName()
	if s.proc >= firstProc && strconv.Itoa(int(s.proc-s.group.firstProc)) == s.id {
		return name
	}
	sharesMachine := func(other *server) bool { return other != s && other.proc == s.proc }
	if s.proc >= firstProc || slices.ContainsFunc(s.group.servers, sharesMachine) {
		return fmt.Sprintf("%s (%q)", name, s.id)
	}
	return name
}

func (s *server) procName() string {
	return string(s.group.owner.config.Run.Vocabulary.AppendProc(nil, s.proc))
}

// told is the state that the record has of a server.
type told struct {
	ballot ballot
	log    shape
	leads  uint64
	commit uint64
	kept   uint64 // its log is the same up to here

	isCandidate, isFirstToCommit bool // at its last unlock
}

func copyOf(node, index uint64) checker.Evidence {
	return checker.Evidence{Kind: kind.Appended + " " + kind.Stored + " " + kind.Installed, Node: node, Index: index}
}

// note adds an event. A milestone also goes into the story.
func (s *server) note(isMilestone bool, of, text string, values ...any) {
	g, config := s.group, &s.group.owner.config
	if g.name != "" && text != "" {
		text += fmt.Sprintf(" in the group %q", g.name)
	}
	if isMilestone && config.Tell != nil {
		config.Tell(s.procName(), text)
	}
	if e := config.Run.Events; e != nil {
		e.Add(s.proc, of, text, append(values, "mark", isMilestone, kind.OfReport, slices.Index(g.owner.groups, g)+1)...)
	}
}

// tell adds the events for the changes since its last call.
func (s *server) tell(r *Report, isStart bool) {
	config, old := &s.group.owner.config, s.told
	if config.Tell == nil && config.Run.Events == nil {
		return
	}
	s.told.ballot, s.told.log, s.told.leads = s.ballot, s.log.shape, s.leads
	s.told.commit, s.told.kept = s.group.cluster.CommitIndex(s.node), s.log.last
	if isStart {
		s.told.isCandidate = false
		s.tellStart()
	} else {
		s.tellBallot(&old, r)
		s.tellLog(&old, r)
	}
	s.draw("up")
}

func (s *server) tellStart() {
	vote := "no vote"
	if s.ballot.field != 0 {
		vote = "a vote for " + s.group.servers[s.ballot.field-1].name()
	}
	s.note(s.ballot.term > 0, kind.Told, fmt.Sprintf("begins with term %d, %s and %s", s.ballot.term, vote, s.log.words()), "term", s.ballot.term)
}

func (s *shape) words() string {
	if s.last == 0 {
		return "an empty log"
	}
	return fmt.Sprint("a log up to ", s.end())
}

func inLine(r *Report) string {
	line, _ := r.Where()
	return " (" + line + ")"
}

func (s *server) tellBallot(old *told, r *Report) {
	term, granted := s.ballot.term, s.ballot.granted
	isNewVote := granted != 0 && (granted != old.ballot.granted || term != old.ballot.term)
	if old.leads != 0 && s.leads != old.leads {
		s.note(true, kind.SteppedDown, fmt.Sprintf("steps down in term %d%s", term, inLine(r)), "term", term)
	} else if term != old.ballot.term && !isNewVote {
		s.note(false, kind.EnteredTerm, fmt.Sprintf("enters term %d%s", term, inLine(r)), "term", term)
	}
	if isNewVote && granted == s.node {
		s.note(false, kind.Stood, fmt.Sprintf("stands for election in term %d, with %s", term, s.log.words()), "term", term)
	} else if isNewVote {
		candidate := s.group.servers[granted-1]
		s.note(false, kind.Voted, fmt.Sprintf("votes for %s in term %d%s", candidate.name(), term, inLine(r)), "term", term, "peer", candidate.proc)
	}
	if s.leads != 0 && s.leads != old.leads && !s.instance.process.machine.LogsLeader {
		s.note(true, kind.Led, fmt.Sprintf("leads in term %d", term), "term", term)
	}
}

func (s *server) tellLog(old *told, r *Report) {
	log := &s.log.shape
	entries := func(of, verb string, in *shape, first, last uint64, suffix string) {
		s.note(of == kind.Removed, of, verb+" "+in.text(first, last)+suffix, "first", first, "last", last, "term", in.at(last).term)
	}
	if base := log.base; base != old.log.base && old.log.holds(base) && base.index > old.log.base.index {
		s.note(false, kind.TookSnapshot, fmt.Sprint("takes a snapshot up to ", base), "index", base.index, "term", base.term)
	} else if base != old.log.base {
		s.note(true, kind.Installed, fmt.Sprint("installs a snapshot up to ", base, inLine(r)), "index", base.index, "term", base.term)
	}
	from := max(old.kept, log.base.index) + 1
	if first := max(from, old.log.base.index+1); first <= old.log.last && (!log.holds(old.log.end()) || !log.holds(old.log.at(first))) {
		entries(kind.Removed, "removes", &old.log, first, old.log.last, inLine(r))
	}
	if from <= log.last && s.leads != 0 {
		entries(kind.Appended, "appends", log, from, log.last, "")
	} else if from <= log.last {
		entries(kind.Stored, "accepts", log, from, log.last, "")
	}
	first, last := max(old.commit+1, log.base.index), min(s.told.commit, log.last)
	if first <= last && s.told.isFirstToCommit {
		entries(kind.Committed, "commits", log, first, last, "")
	} else if first <= last {
		entries(kind.Learned, "learns of the commit of", log, first, last, "")
	}
}

// text returns some entries, like "3-5/t1, 6/t2".
func (s *shape) text(first, last uint64) string {
	var parts []string
	for first <= last {
		end := last
		if next := s.runsUpTo(first); first == s.base.index {
			end = first
		} else if next < len(s.runs) {
			end = min(last, s.runs[next].index-1)
		}
		part := s.at(end).String()
		if end > first {
			part = fmt.Sprint(first, "-", part)
		}
		parts, first = append(parts, part), end+1
	}
	return strings.Join(parts, ", ")
}

func (s *server) tellCrash() {
	s.note(true, kind.Ended, "is crashed", "how", "crash")
	s.draw("down")
}

// tellBreach marks the place of a violation among the events of its step.
func (s *server) tellBreach(detail string) {
	var names []string
	for _, other := range s.group.servers {
		if s.group.owner.drawn[other.proc] == other {
			names = append(names, other.procName())
		}
	}
	slices.Sort(names)
	s.note(false, kind.Breach, "", "detail", detail, "servers", names)
}

func (s *server) draw(status string) {
	if c := s.group.owner; c.config.Run.Events != nil && c.drawn[s.proc] == s {
		text, values := s.picture(status)
		c.config.Run.Events.Add(s.proc, kind.State, text, values...)
	}
}

// Draw adds the state of a real server to the record, after its status has changed. It reports false if that server has
// reported no state. c may be nil.
func (c *Checker) Draw(machine sim.ProcID, status string) bool {
	if c == nil || c.drawn[machine] == nil {
		return false
	}
	c.drawn[machine].draw(status)
	return true
}

// picture returns the text and the values of an event of the kind State.
func (s *server) picture(status string) (text string, values []any) {
	t := &s.told
	role, text := "follower", fmt.Sprint("follows in term ", t.ballot.term)
	switch {
	case s.instance.isCrashed:
		role, text = "", "recovers"
	case t.leads != 0:
		role, text = "leader", fmt.Sprint("leads term ", t.ballot.term)
	case t.isCandidate:
		role, text = "candidate", fmt.Sprint("stands for election in term ", t.ballot.term)
	}
	if status != "up" {
		text = status
	}
	var terms []uint64
	for _, run := range t.log.runs {
		terms = append(terms, max(run.index, t.log.base.index+1), run.term)
	}
	return text, []any{
		"status", status, "role", role, "term", t.ballot.term, "vote", sim.ProcID(s.group.procOf(t.ballot.field)), "commit", t.commit,
		"first", t.log.base.index + 1, "last", t.log.last, "terms", terms, "snapshot", t.log.base.index, "durable", s.stored,
	}
}
