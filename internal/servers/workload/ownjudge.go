package workload

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/crash/logs"
	"raftsim/internal/run/kind"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// ownCheck gives the history to Client.Judge of the first client, and takes its verdict.
type ownCheck struct {
	idleCheck
	judging   judging
	unheard   sim.ProcID // a client with a judge that is not the first one
	verdict   []checker.Violation
	undecided []string // what the judge could not decide
	exempted  []string // what it has left out
	trial     trialRun
}

func newOwnCheck(base idleCheck, _ []check) check { return &ownCheck{idleCheck: base} }

// judging says how far the judge of the client program is.
type judging uint8

const (
	noJudge judging = iota
	judgeWaits
	judgeRuns
	judged
)

// Judges reports whether a process is in its Client.Judge.
func (ch *ownCheck) Judges(who sim.ProcID) bool {
	return ch.judging == judgeRuns && who == ch.clients[0].proc
}

func (ch *ownCheck) owesVerdict() bool { return ch.judging == judgeWaits || ch.judging == judgeRuns }

// takeStart takes a client whose process has called simclient.Run.
func (ch *ownCheck) takeStart(c *client, hasJudge bool) {
	if c.id == 1 && hasJudge && ch.judging != judged {
		ch.judging = judgeWaits
	} else if c.id > 1 && hasJudge {
		ch.unheard = c.proc
	}
	if ch.unheard != 0 && ch.clients[0].ran && ch.judging == noJudge {
		ch.misuse(ch.unheard, "has a Judge, but only that of c1 is called, and c1 has none: make this kind the first [[client]] of %s", ch.config.File)
	}
}

// beginJudging returns the history that the judge waits for, if any.
func (ch *ownCheck) beginJudging() (ops []messages.Record, isDue bool) {
	if ch.judging != judgeWaits {
		return nil, false
	}
	ops, isDue = ch.nextHistory()
	ch.judging = judged
	if isDue {
		ch.judging = judgeRuns
	}
	return ops, isDue
}

func (ch *ownCheck) judge(j *verdicts) {
	j.ofClient = ch.verdict
	if len(ch.undecided) > 0 {
		j.Inconclusive += uint64(len(ch.undecided))
		j.Undecided = fmt.Sprintf("the checker of the client program cannot decide: %.500s", sim.Printable(ch.undecided[0]))
	}
	if ch.owesVerdict() {
		j.Inconclusive++
		j.Undecided = "the run ended before the checker of the client program had a verdict"
	}
}

// JudgeExceeds says that the judge of the client program was ended, because it needed more than an amount of
// time or memory. The run is then inconclusive.
func (ch *ownCheck) JudgeExceeds(amount string) {
	open := 0
	for _, o := range ch.History {
		if o.Outcome == history.Unknown {
			open++
		}
	}
	ch.cutOff = fmt.Sprintf("Client.Judge needed more than %s for %d operations, %d of them with an unknown outcome. Each of those can double a search: "+
		"return simclient.NoEffect(err) for a refused connection and for a failed read, or raise pause under [workload]", amount, len(ch.records()), open)
}

// records returns the history for the judge of the client program.
func (ch *ownCheck) records() []messages.Record {
	var all []messages.Record
	for _, o := range ch.History {
		switch o.Outcome {
		case history.Answered:
			all = append(all, messages.Record{Op: o.Op, Call: o.Call, Return: o.Return, Answer: o.Answer, Began: o.Began, Ended: o.Ended})
		case history.Unknown:
			all = append(all, messages.Record{Op: o.Op, Call: o.Call, Return: ch.Events + 1, Unknown: true, Error: o.Reason, Attempt: o.Tried, Began: o.Began, Ended: cmp.Or(o.Ended, ch.Now())})
		}
	}
	for i, r := range all {
		all[i].Began, all[i].Ended = ch.WithJumps(r.Began), ch.WithJumps(r.Ended)
	}
	return all
}

// takeVerdict takes a part of the verdict of the client's own judge.
func (ch *ownCheck) takeVerdict(m *messages.Message) {
	switch {
	case ch.config.Trial != nil:
		ch.trial.verdict += fmt.Sprint(m.Is, m.Name, m.Text, m.Calls)
	case m.Is == "undecided":
		ch.undecided = append(ch.undecided, m.Text)
	case m.Is == "rejected":
		ch.reject(m.Name, m.Text, m.Calls)
	}
	switch {
	case m.More:
	case ch.config.Trial != nil:
		ch.judging = judgeWaits
	default:
		ch.judging = judged
	}
}

// plainName matches names that slug keeps whole, and that no longer name begins with.
var plainName = regexp.MustCompile(`^[a-zA-Z0-9]+([ _-][a-zA-Z0-9]+){0,10}$`)

// isPlain reports whether the slug of a name is enough for its finding.
func isPlain(name string) bool { return name == "" || plainName.MatchString(name) }

// reject takes an error of that judge, and the calls of the operations that it names. The name of the promise
// is the mark. It may be empty.
func (ch *ownCheck) reject(name, text string, calls []int64) {
	promise := workplan.Slug(name)
	var named []*history.Operation
	for _, call := range calls {
		if at := slices.IndexFunc(ch.History, func(o *history.Operation) bool { return o.Call == call }); at >= 0 {
			named = append(named, ch.History[at])
		}
	}
	says := "the judge of the client program says"
	if promise != "" {
		says += " that " + promise + " is broken"
	}
	v := judge.Contradiction(judge.OwnJudge, fmt.Sprintf("%s: %.500s", says, text), named)
	if v.Mark = cmp.Or(promise, v.Mark); len(named) == 0 || named[0].Outcome != history.Answered {
		v.Step, v.At = ch.config.Run.Kernel.Steps(), int64(ch.Now())
	}
	if promise != "" {
		v.Parts.Headline = fmt.Sprintf("%s is broken: %.500s", promise, text)
	}
	if !isPlain(name) {
		v.Mark = "the promise " + logs.Shortened(name)
	}
	same, last := 0, 0
	for i, other := range ch.verdict {
		if other.Mark == v.Mark {
			same, last = same+1, i
		}
	}
	const mostRepeatBytes = 128 << 10
	switch {
	case same < checker.MaxViolationsOfARule:
		ch.verdict = append(ch.verdict, v)
	case len(ch.verdict[last].Repeats) < mostRepeatBytes:
		ch.verdict[last].Repeats += v.Detail + "\x00"
	case !strings.HasSuffix(ch.verdict[last].Repeats, "\x00\x00"):
		ch.verdict[last].Repeats += "\x00"
	}
}

// takeMessage takes what a judge has left out.
func (ch *ownCheck) takeMessage(who sim.ProcID, m *messages.Message) bool {
	if m.Is != "exempt" {
		return false
	}
	ch.config.Run.Exempt(checker.ExemptLeftOutByJudge)
	if ch.listens() && !slices.Contains(ch.exempted, m.Text) {
		ch.exempted = append(ch.exempted, m.Text)
		ch.note(who, kind.Told, fmt.Sprintf("does not check this: %.500s", m.Text))
	}
	return true
}

func (ch *ownCheck) hadWork(c *evidence.Counts) bool {
	return ch.judging == judged && c.Answered.Sum() > 0
}
