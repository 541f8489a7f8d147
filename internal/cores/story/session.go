package story

import (
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// Answerer is a session that can describe the answer to an operation in words.
type Answerer interface {
	Answer(dst []byte, client, seq uint64) []byte
}

// session is a session that tells the story about the operations of clients.
type session struct {
	workload.Session
	story *Story
}

func (s *session) proc(id uint64) sim.ProcID { return stage.ClientBase + sim.ProcID(id) }

// Invoke implements workload.Session.
func (s *session) Invoke(id, seq uint64, choice int64, step uint64, dst []byte) ([]byte, error) {
	what := string(s.story.config.Application.AppendChoice(nil, choice))
	s.story.choices[operation{id, seq}] = what
	s.story.addClause(s.proc(id), s.invoked(seq, choice, what), "invokes %s (c%d#%d)", what, id, seq)
	return s.Session.Invoke(id, seq, choice, step, dst)
}

// Complete implements workload.Session.
func (s *session) Complete(id, seq, step, index uint64, result []byte) error {
	err := s.Session.Complete(id, seq, step, index, result)
	answer := "done"
	switch t := s.Session.(type) {
	case Answerer:
		answer = string(t.Answer(nil, id, seq))
	case workload.Interpreter:
		if text := t.Interpret(nil, id, seq, result); len(text) > 0 {
			answer = string(text)
		}
	}
	s.story.addClause(s.proc(id), s.completed(seq, answer), "has its response: c%d#%d %s -> %s", id, seq, s.story.choices[operation{id, seq}], answer)
	return err
}

// Abandon implements workload.Session.
func (s *session) Abandon(id, seq, step uint64) {
	s.Session.Abandon(id, seq, step)
	s.story.addClause(s.proc(id), as(kind.Abandoned, "number", seq), "gives up c%d#%d %s: the outcome is unknown", id, seq, s.story.choices[operation{id, seq}])
}

// invoked returns the fact that an operation begins.
func (s *session) invoked(seq uint64, choice int64, what string) fact {
	f := as(kind.Invoked, "number", seq, "what", what)
	if keyed, ok := s.Session.(interface{ KeyName(choice int64) string }); ok {
		if key := keyed.KeyName(choice); key != "" {
			return f.with("key", key)
		}
	}
	return f
}

// completed returns the fact that the message of this step has brought an answer.
func (s *session) completed(seq uint64, answer string) fact {
	f := as(kind.Completed, "number", seq, "answer", answer)
	if s.story.record != nil {
		if step := s.story.record.Current(); step != nil && step.Kind == kind.Delivered {
			return f.with("server", step.Str("from"))
		}
	}
	return f
}
