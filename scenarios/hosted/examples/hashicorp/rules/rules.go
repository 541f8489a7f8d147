// Package rules checks the rules of Raft inside a server. It stands between hashicorp/raft and the library's own
// interfaces: the log store, the stable store, the snapshot store and the transport. It changes no call and no result.
//
// A broken rule shows here at once. A client sees it only after more bad luck, or never. The sections are those of
// Ongaro's thesis, "Consensus: Bridging Theory and Practice".
//
// Outside the simulator, the package only passes calls on.
package rules

import (
	"fmt"
	"sync"

	"github.com/hashicorp/raft"

	"raftsim/scenarios/hosted/simclient"
)

// The names of the rules.
const (
	oneLeader      = "a term has one leader"                         // §3.4
	elected        = "a server leads only in a term that it has won" // §3.4
	oneVote        = "a server has one vote in a term"               // §3.4
	savedVote      = "a server reads back the vote that it saved"    // §3.8
	risingTerm     = "the term of a server never goes back"          // §3.3
	upToDate       = "a vote goes to a log that is up to date"       // §3.6.1
	logsMatch      = "an index and a term name one entry"            // §3.5
	acceptsStored  = "a follower has the entries that it accepts"    // §3.5
	keepsCommitted = "committed entries stay in the log"             // §3.6
	majorityHas    = "a majority has each committed entry"           // §3.6.2, §4.1
	latestMembers  = "a server uses its latest configuration"        // §4.1
	dropsConflict  = "a snapshot replaces a log that contradicts it" // §5.1
	sameEntry      = "replicas apply the same entry at an index"     // §3.6.3
	noGap          = "a replica skips no entry"                      // §3.6.3
	sameState      = "replicas have the same state at an index"      // §2.1
	freshAnswers   = "only requests after a read confirm it"         // §6.4
	votersConfirm  = "only voters confirm a read"                    // §6.4
)

// Judge watches one server. A nil Judge watches nothing.
type Judge struct {
	id      raft.ServerID
	address raft.ServerAddress // votes name their candidate by it
	assert  func(ok bool, rule string, details ...any)
	agree   func(rule, subject, value string)

	logs    raft.LogStore
	node    node
	started chan struct{} // closed when node is set

	mutex    sync.Mutex
	snapshot position                          // of the latest complete snapshot
	serving  any                               // the request of another server that the library has now
	votes    map[uint64]map[raft.ServerID]bool // granted to this server, by term
	offices  map[uint64]*office                // by term
	clock    uint64                            // counts the requests of this server as a leader
}

// node is what the judge asks of a raft.Raft. None of these calls waits for the library.
type node interface {
	CurrentTerm() uint64
	CommitIndex() uint64
	LastIndex() uint64
	GetConfiguration() raft.ConfigurationFuture
}

// position names an entry.
type position struct{ index, term uint64 }

func (p position) String() string { return fmt.Sprintf("index %d of term %d", p.index, p.term) }

// New returns the judge of a server in the simulator, and nil elsewhere.
func New(id raft.ServerID) *Judge {
	if simclient.Servers() == nil {
		return nil
	}
	return newJudge(id, simclient.Assert, simclient.Agree)
}

func newJudge(id raft.ServerID, assert func(bool, string, ...any), agree func(rule, subject, value string)) *Judge {
	return &Judge{id: id, assert: assert, agree: agree, started: make(chan struct{}), votes: map[uint64]map[raft.ServerID]bool{}, offices: map[uint64]*office{}}
}

// NewRaft is raft.NewRaft with the judge around the stores and the transport.
func (j *Judge) NewRaft(c *raft.Config, fsm raft.FSM, logs raft.LogStore, stable raft.StableStore, snapshots raft.SnapshotStore, t *raft.NetworkTransport) (*raft.Raft, error) {
	if j == nil {
		return raft.NewRaft(c, fsm, logs, stable, snapshots, t)
	}
	j.logs, j.address = logs, t.LocalAddr()
	watched := &transport{NetworkTransport: t, judge: j, requests: make(chan raft.RPC)}
	r, err := raft.NewRaft(c, fsm, logStore{logs, j}, newStableStore(stable, j), snapshotStore{snapshots, j}, watched)
	if err == nil {
		j.node = r
		close(j.started)
		go watched.receive()
	}
	return r, err
}

// Applied takes each command and each configuration that the state machine applies, with the index of the one
// before it, and the state after it.
func (j *Judge) Applied(before, index uint64, entry []byte, state any) {
	if j == nil {
		return
	}
	subject := fmt.Sprint("index ", index)
	j.agree(sameEntry, subject, string(entry))
	j.agree(noGap, subject, fmt.Sprint("after index ", before))
	j.agree(sameState, subject, fmt.Sprint(state))
	j.committed(index)
}

// locked calls f with the mutex of the judge.
func (j *Judge) locked(f func()) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	f()
}

// configuration returns the configuration that the library uses.
func (j *Judge) configuration() raft.Configuration { return j.node.GetConfiguration().Configuration() }

// majority reports whether something holds for a majority of the voters.
func majority(c raft.Configuration, holds func(raft.ServerID) bool) bool {
	lead := 0
	for _, s := range c.Servers {
		if s.Suffrage == raft.Voter && holds(s.ID) {
			lead++
		} else if s.Suffrage == raft.Voter {
			lead--
		}
	}
	return lead > 0
}
