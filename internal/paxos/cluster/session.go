package cluster

import (
	"fmt"

	"raftsim/internal/check/evidence"
	"raftsim/internal/cores/story"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/raft/statemachine"
	"raftsim/scenarios/workload"
	"raftsim/sim"
)

// session is the key-value workload with its own last phase, and with events for the record.
//
// After the faults, each client writes to key 0 once, and then again and again. They stop only when the servers have shown
// progress under this load. Then each client reads some keys.
type session struct {
	workload.Session
	world   *World
	clients []progress // by id
	put     int64
	gets    []int64 // by key
	outages evidence.OutageMeter
}

type progress struct {
	choice   int64 // of its last operation
	final    bool  // the referee waits for that operation
	answers  int   // to operations of the last phase
	writes   int   // operations of the last phase that are writes; 0 while the load continues
	versions []uint32
}

func (s *session) reset(w *World) error {
	if s.Session == nil {
		s.Session, s.put = workload.KV{}.NewSession(), choiceOf("put k0")
	}
	s.world, s.outages = w, evidence.OutageMeter{}
	for key := len(s.gets); key < w.config.Plan.Keys; key++ {
		s.gets = append(s.gets, choiceOf(fmt.Sprint("get k", key)))
	}
	at(&s.clients, w.config.Plan.Clients)
	for i := range s.clients {
		s.clients[i] = progress{versions: s.clients[i].versions[:0]}
	}
	return s.Reset(w.config.Plan)
}

func choiceOf(text string) int64 {
	choice, err := workload.KV{}.ParseChoice(text)
	if err != nil {
		panic("cluster: " + err.Error())
	}
	return choice
}

// Final implements workload.Session.
func (s *session) Final(client, k uint64) (int64, bool) {
	p := &s.clients[client]
	if p.final = true; p.writes == 0 && s.world.referee.progressed {
		p.writes = int(k)
	}
	if p.writes == 0 {
		return s.put, k == 0 || s.world.referee.loaded
	}
	read := int(k) - p.writes
	return s.gets[(int(client-1)*maxReads+read)%s.world.config.Plan.Keys], read < s.reads()
}

// maxReads is the highest number of keys that a client reads at the end.
const maxReads = 8

func (s *session) reads() int { return min(s.world.config.Plan.Keys, maxReads) }

// steps counts the answers that the referee waits for.
func (s *session) steps() (sum int) {
	for _, p := range s.clients {
		if sum += min(p.answers, 2); p.writes > 0 {
			sum += max(0, p.answers-p.writes)
		}
	}
	return sum
}

// Finals implements workload.Session.
func (s *session) Finals() (owed, brisk uint64) { return 1, 1 }

// finished reports whether a client has done its last reads.
func (s *session) finished(client uint64) bool {
	p := &s.clients[client]
	return p.writes > 0 && p.answers == p.writes+s.reads()
}

// Invoke implements workload.Session.
func (s *session) Invoke(client, seq uint64, choice int64, step uint64, dst []byte) ([]byte, error) {
	s.clients[client].choice = choice
	s.outages.Begin(int64(s.world.stage.Kernel.Now()))
	if w := s.world; w.told() {
		what, key := s.what(client), s.Session.(interface{ KeyName(int64) string }).KeyName(choice)
		w.tell(procOf(client), kind.Invoked, fmt.Sprintf("begins c%d#%d %s", client, seq, what), "number", seq, "what", what, "key", key)
	}
	return s.Session.Invoke(client, seq, choice, step, dst)
}

// Complete implements workload.Session. version is that of the key which a read has seen.
func (s *session) Complete(client, seq, step, version uint64, result []byte) error {
	p := &s.clients[client]
	if *at(&p.versions, int(seq)) = uint32(version) + 1; p.final {
		p.answers++
	}
	s.outages.End(int64(s.world.stage.Kernel.Now()), true)
	err := s.Session.Complete(client, seq, step, 0, result)
	if w := s.world; w.told() {
		answer := string(s.Session.(story.Answerer).Answer(nil, client, seq))
		values := []any{"number", seq, "answer", answer}
		if events := w.stage.Events; events != nil && events.Current() != nil {
			values = append(values, "server", events.Current().Str("from"))
		}
		w.tell(procOf(client), kind.Completed, fmt.Sprintf("has its response: c%d#%d %s -> %s", client, seq, s.what(client), answer), values...)
	}
	return err
}

// Abandon implements workload.Session.
func (s *session) Abandon(client, seq, step uint64) {
	if w := s.world; w.told() {
		w.tell(procOf(client), kind.Abandoned, fmt.Sprintf("gives up c%d#%d %s: the outcome is unknown", client, seq, s.what(client)), "number", seq)
	}
	s.outages.End(int64(s.world.stage.Kernel.Now()), false)
	s.Session.Abandon(client, seq, step)
}

// Interpret implements workload.Interpreter.
func (s *session) Interpret(dst []byte, client, seq uint64, result []byte) []byte {
	if r, err := statemachine.DecodeResult(result); err == nil {
		return r.AppendText(dst)
	}
	return dst
}

// takeRead reports whether a read was answered from a version of its key. It does so only once.
func (s *session) takeRead(client, seq uint64, version uint32) bool {
	seen := at(&s.clients[client].versions, int(seq))
	if *seen != version+1 {
		return false
	}
	*seen = 0
	return true
}

func (s *session) what(client uint64) string {
	return string(workload.KV{}.AppendChoice(nil, s.clients[client].choice))
}

func procOf(client uint64) sim.ProcID { return stage.ClientBase + sim.ProcID(client) }
