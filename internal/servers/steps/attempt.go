package steps

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"raftsim/internal/crash/logs"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/output"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// Kind is the event of a server for which an attempt has ended. Values: line (of the step), error.
const Kind = "step"

// Attempt is one process that tries a step for a server.
type Attempt struct {
	Step   *clusterfile.Step
	Server sim.ProcID
	Output output.Printed

	starts uint64 // of the server
	early  bool   // it has begun before the faults ended
}

// doubt says how sure it is that a failed attempt has had no effect.
type doubt uint8

const (
	noDoubt    doubt = iota
	unclear          // it has an answer that no rule covers
	unanswered       // it has none
)

// CutIfOrphaned ends an attempt whose server has gone.
func (s *Schedule) CutIfOrphaned() {
	if a := s.attempt; a != nil && (!s.cluster.Up(a.Server) || s.cluster.Starts(a.Server) != a.starts) {
		s.Cut("its server has ended")
	}
}

// Plan reports whether the caller must call Begin, and after which time.
func (s *Schedule) Plan() (after time.Duration, isDue bool) {
	if len(s.file.Steps) == 0 || s.attempt != nil || s.planned {
		return 0, false
	}
	server := s.nextServer()
	if server == 0 {
		return 0, false
	}
	s.planned = true
	return max(0, s.of(server).due.Sub(s.cluster.Now())), true
}

// nextServer returns the one that has waited longest for a step, or 0.
func (s *Schedule) nextServer() (first sim.ProcID) {
	for _, server := range s.cluster.Servers() {
		if !s.cluster.TakesSteps(server) {
			continue
		}
		if _, mayRun := s.Next(server); mayRun && (first == 0 || s.of(server).due < s.of(first).due) {
			first = server
		}
	}
	return first
}

// Begin returns the attempt whose process the caller must start, or nil if no step is due any more.
func (s *Schedule) Begin() *Attempt {
	s.planned = false
	server := s.nextServer()
	if server == 0 {
		return nil
	}
	step, _ := s.Next(server)
	s.attempt = &Attempt{Step: step, Server: server, starts: s.cluster.Starts(server), early: !s.cluster.FaultsHaveEnded()}
	return s.attempt
}

// Exited takes the end of that process. An error is one of raftsim or of the file, with which the run cannot go on.
func (s *Schedule) Exited(exit native.Exit) (server sim.ProcID, err error) {
	a := s.attempt
	printed := a.Output.String()
	switch {
	case exit.Err != nil:
		return a.Server, fmt.Errorf("%s: %w", s.NameOf(a.Step), exit.Err)
	case exit.Code == requests.StepOwnError && a.Step.Client != nil:
		return a.Server, fmt.Errorf("raftsim's client cannot do %s: %s", s.NameOf(a.Step), printed)
	case exit != native.Exit{} && a.Step.Client != nil:
		s.end(errors.New(printed), map[int]doubt{requests.StepUnclear: unclear, requests.StepUnanswered: unanswered}[exit.Code])
	case !a.Step.Accepts(exit, printed):
		s.end(errors.New(failureOfCommand(exit, printed)), unclear)
	default:
		lack := s.capture(a.Step, a.Server, &a.Output)
		if own := s.of(a.Server); lack != nil && own.lacked == "" {
			own.lacked = lack.Error()
		}
		s.end(lack, noDoubt)
	}
	return a.Server, nil
}

func failureOfCommand(exit native.Exit, printed string) string {
	const lastLetters = 200
	signal, printed := logs.ReportedSignal(printed)
	how, letters := cmp.Or(signal, exits.How(exit)), []rune(printed)
	return fmt.Sprintf("%s after: %s", how, string(letters[max(0, len(letters)-lastLetters):]))
}

// Cut ends a process that has not come to its end.
func (s *Schedule) Cut(why string) { s.end(errors.New(why), unanswered) }

func (s *Schedule) end(err error, d doubt) {
	a := s.attempt
	s.attempt = nil
	s.cluster.KillAttempt()
	name := s.NameOf(a.Step)
	if a.Step.Client == nil {
		name += fmt.Sprintf(" (its command ran on %s, without the disk of %s)", stage.NameOf(clusterfile.StepMachine), stage.NameOf(a.Server))
	}
	if err != nil {
		s.fail(a, err, d)
		s.journal.Note(a.Server, Kind, fmt.Sprintf("has not finished %s: %.300v", name, err), "line", a.Step.Line, "error", err.Error(), "mark", -1)
		return
	}
	s.cluster.NoteStep(a.Server, a.Step)
	s.journal.Note(a.Server, Kind, "has finished "+name, "line", a.Step.Line)
	s.succeed(a)
	s.cluster.StepSucceeded(a.Server)
}

func (s *Schedule) fail(a *Attempt, err error, d doubt) {
	const mostDoublings = 3
	own, hadFaults := s.of(a.Server), s.cluster.FaultsSoFar() > 0
	own.due = s.cluster.Now().Add(s.file.Timeout >> (mostDoublings - min(own.failures, mostDoublings)))
	// An unclear answer may have been a success only if a later one differs.
	mayHaveWorked := d == unanswered && hadFaults || own.doubt == unclear && own.inFaults && !sameWords(own.lastError, err.Error())
	if mayHaveWorked && (a.Step.When != clusterfile.AfterStart || s.cluster.Up(a.Server)) {
		own.interrupted = a.Step
	}
	own.failures++
	own.lastError, own.doubt, own.inFaults = err.Error(), d, a.early && hadFaults
}

func (s *Schedule) succeed(a *Attempt) {
	own := s.of(a.Server)
	if own.done == nil {
		own.done = map[*clusterfile.Step]bool{}
	}
	own.done[a.Step], s.once[a.Step] = a.starts == s.cluster.Starts(a.Server), true
	if own.interrupted == a.Step { // or else a later step may still have lost its answer
		own.interrupted = nil
	}
	*own = progress{done: own.done, due: s.cluster.Now(), interrupted: own.interrupted}
}

// sameWords reports whether two texts differ only in their numbers, such as the time.
func sameWords(a, b string) bool {
	return slices.Equal(strings.FieldsFunc(a, unicode.IsDigit), strings.FieldsFunc(b, unicode.IsDigit))
}
