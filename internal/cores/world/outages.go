package world

import (
	"raftsim/internal/check/evidence"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// outageSession is the session that the clients call. It measures their outages.
type outageSession struct {
	workload.Session
	kernel *sim.Kernel
	meter  evidence.OutageMeter
}

// Invoke implements workload.Session.
func (s *outageSession) Invoke(client, seq uint64, choice int64, step uint64, dst []byte) ([]byte, error) {
	s.meter.Begin(int64(s.kernel.Now()))
	return s.Session.Invoke(client, seq, choice, step, dst)
}

// Complete implements workload.Session.
func (s *outageSession) Complete(client, seq, step, index uint64, result []byte) error {
	s.meter.End(int64(s.kernel.Now()), true)
	return s.Session.Complete(client, seq, step, index, result)
}

// Abandon implements workload.Session.
func (s *outageSession) Abandon(client, seq, step uint64) {
	s.meter.End(int64(s.kernel.Now()), false)
	s.Session.Abandon(client, seq, step)
}

// Interpret implements workload.Interpreter.
func (s *outageSession) Interpret(dst []byte, client, seq uint64, result []byte) []byte {
	if interpreter, ok := s.Session.(workload.Interpreter); ok {
		return interpreter.Interpret(dst, client, seq, result)
	}
	return dst
}
