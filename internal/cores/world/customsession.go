package world

import (
	"fmt"
	"time"

	"raftsim/checker"
	"raftsim/raft/client"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// customSession is the session of a user-defined application. It marks every panic of the session
// as an *workload.ApplicationError. Without the mark, the panic would look like one of the server
// that is on the stack.
type customSession struct {
	workload.Session
	application string
}

// guardSession returns a session whose panics are marked if the application is user-defined. A
// panic of a built-in application is an error of this project.
func guardSession(s workload.Session, app workload.Application) workload.Session {
	if !workload.IsOwn(app) {
		return s
	}
	own := &customSession{Session: s, application: app.Name()}
	if _, answers := s.(answerer); answers {
		return &customAnswerer{own}
	}
	return own
}

// guard marks a panic. Every method defers it.
func (s *customSession) guard(method string) {
	cause := recover()
	if cause == nil {
		return
	}
	if _, known := cause.(*workload.ApplicationError); known {
		panic(cause)
	}
	panic(&workload.ApplicationError{Application: s.application, Problem: fmt.Sprintf("%s of its session panicked: %v%s", method, cause, panicLocation())})
}

// Reset implements workload.Session.
func (s *customSession) Reset(p workload.Plan) error {
	defer s.guard("Reset")
	return s.Session.Reset(p)
}

// Draw implements workload.Session.
func (s *customSession) Draw(words *sim.Words) int64 {
	defer s.guard("Draw")
	return s.Session.Draw(words)
}

// Calm implements workload.Session.
func (s *customSession) Calm(client, k uint64) int64 {
	defer s.guard("Calm")
	return s.Session.Calm(client, k)
}

// Final implements workload.Session.
func (s *customSession) Final(client, k uint64) (choice int64, ok bool) {
	defer s.guard("Final")
	return s.Session.Final(client, k)
}

// Finals implements workload.Session.
func (s *customSession) Finals() (owed, brisk uint64) {
	defer s.guard("Finals")
	return s.Session.Finals()
}

// Lapse implements workload.Session.
func (s *customSession) Lapse(choice int64) time.Duration {
	defer s.guard("Lapse")
	return s.Session.Lapse(choice)
}

// Chosen implements workload.Session.
func (s *customSession) Chosen(client uint64, choice int64) {
	defer s.guard("Chosen")
	s.Session.Chosen(client, choice)
}

// Read implements workload.Session.
func (s *customSession) Read(choice int64) client.ReadKind {
	defer s.guard("Read")
	return s.Session.Read(choice)
}

// Invoke implements workload.Session.
func (s *customSession) Invoke(client, seq uint64, choice int64, step uint64, dst []byte) ([]byte, error) {
	defer s.guard("Invoke")
	return s.Session.Invoke(client, seq, choice, step, dst)
}

// Complete implements workload.Session.
func (s *customSession) Complete(client, seq, step, index uint64, result []byte) error {
	defer s.guard("Complete")
	return s.Session.Complete(client, seq, step, index, result)
}

// Asked implements workload.Session.
func (s *customSession) Asked(id, seq uint64) client.ReadKind {
	defer s.guard("Asked")
	return s.Session.Asked(id, seq)
}

// ClocksBroken implements workload.Session.
func (s *customSession) ClocksBroken() {
	defer s.guard("ClocksBroken")
	s.Session.ClocksBroken()
}

// Abandon implements workload.Session.
func (s *customSession) Abandon(client, seq, step uint64) {
	defer s.guard("Abandon")
	s.Session.Abandon(client, seq, step)
}

// Judge implements workload.Session.
func (s *customSession) Judge(order []checker.Execution, budget uint64) workload.Judgement {
	defer s.guard("Judge")
	return s.Session.Judge(order, budget)
}

// Operations implements workload.Session.
func (s *customSession) Operations() workload.Operations {
	defer s.guard("Operations")
	return s.Session.Operations()
}

// Describe implements workload.Session.
func (s *customSession) Describe(dst []byte, client, seq uint64) []byte {
	defer s.guard("Describe")
	return s.Session.Describe(dst, client, seq)
}

// Executed implements workload.Executor.
func (s *customSession) Executed(client, seq uint64, result []byte) {
	if executor, ok := s.Session.(workload.Executor); ok {
		defer s.guard("Executed")
		executor.Executed(client, seq, result)
	}
}

// Interpret implements workload.Interpreter.
func (s *customSession) Interpret(dst []byte, client, seq uint64, result []byte) []byte {
	if interpreter, ok := s.Session.(workload.Interpreter); ok {
		defer s.guard("Interpret")
		return interpreter.Interpret(dst, client, seq, result)
	}
	return dst
}

// DescribeCommand implements workload.CommandDescriber.
func (s *customSession) DescribeCommand(dst, command []byte) []byte {
	if d, ok := s.Session.(workload.CommandDescriber); ok {
		return d.DescribeCommand(dst, command)
	}
	return dst
}

// answerer is a session that can describe the answer to an operation in words.
type answerer interface {
	Answer(dst []byte, client, seq uint64) []byte
}

type customAnswerer struct{ *customSession }

// Answer implements answerer.
func (s *customAnswerer) Answer(dst []byte, client, seq uint64) []byte {
	defer s.guard("Answer")
	return s.Session.(answerer).Answer(dst, client, seq)
}
