// Package steps decides when the steps of a cluster.toml run, and keeps the values that they capture.
//
// Steps set a cluster up. Each attempt is one process on a machine that no fault cuts off: a command, or the client of package
// requests with one request. They run one at a time, and each is repeated until it succeeds (attempt.go). firstdisk.go has the steps
// before a first start.
package steps

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/journal"
	"raftsim/internal/servers/output"
	"raftsim/sim"
)

// Cluster has the servers that the steps set up, and the machine of the attempts.
type Cluster interface {
	Now() sim.Time
	Servers() []sim.ProcID
	FaultsSoFar() uint64
	FaultsHaveEnded() bool

	Up(server sim.ProcID) bool
	// Starts returns how often the process of a server has started.
	Starts(server sim.ProcID) uint64
	// HasBegun reports whether the turn of a server to start has come.
	HasBegun(server sim.ProcID) bool
	// TakesSteps reports whether a server runs, and listens at the port of the key ready.
	TakesSteps(server sim.ProcID) bool
	Place(server sim.ProcID) clusterfile.Place

	// KillAttempt ends the process of the attempt.
	KillAttempt()
	// NoteStep puts a step into the bug report.
	NoteStep(server sim.ProcID, step *clusterfile.Step)
	// StepSucceeded starts what has waited for a step.
	StepSucceeded(server sim.ProcID)
}

// Schedule says how far the steps of one run are.
type Schedule struct {
	cluster Cluster
	file    *clusterfile.File
	journal *journal.Journal
	servers []progress // from n1 on

	attempt  *Attempt
	planned  bool // the next attempt is
	once     map[*clusterfile.Step]bool
	captured map[clusterfile.Capture]string // it is replaced, and never changed
}

// progress is how far one server is.
type progress struct {
	done        map[*clusterfile.Step]bool // in this life; those after a first start, on this disk
	due         sim.Time
	failures    int
	lastError   string
	lacked      string            // the first error of a capture; later attempts may only hear that the step is done
	interrupted *clusterfile.Step // a fault may have taken away the answer to it
	doubt       doubt             // of the last attempt
	inFaults    bool              // that one has overlapped the time of the faults
}

// New returns the schedule of a run with so many servers.
func New(cluster Cluster, f *clusterfile.File, servers int, j *journal.Journal) *Schedule {
	return &Schedule{cluster: cluster, file: f, journal: j, servers: make([]progress, servers), once: map[*clusterfile.Step]bool{}}
}

func (s *Schedule) of(server sim.ProcID) *progress { return &s.servers[server-1] }

// NewDisk lets a server owe its steps again.
func (s *Schedule) NewDisk(server sim.ProcID) { *s.of(server) = progress{} }

// Starts takes each start of a server.
func (s *Schedule) Starts(server sim.ProcID) {
	own := s.of(server)
	maps.DeleteFunc(own.done, func(step *clusterfile.Step, _ bool) bool { return step.When == clusterfile.AfterStart })
	own.due, own.failures = 0, 0
	if step := own.interrupted; step != nil && step.When == clusterfile.AfterStart { // its effect has ended with the process
		own.interrupted = nil
	}
	if step, _ := s.Next(server); step != nil && step.When == clusterfile.AfterStart {
		own.doubt = noDoubt
	}
}

// Next returns the first step that a server owes, or nil. It returns false while that must wait: for an earlier step for the
// cluster, or for a value of another server. A step for the cluster also waits for the earlier steps of all servers that have begun.
func (s *Schedule) Next(server sim.ProcID) (next *clusterfile.Step, mayRun bool) {
	for i, step := range s.file.Steps {
		if !s.owes(server, step) {
			continue
		}
		holdsUp := func(earlier *clusterfile.Step) bool {
			return s.isOpen(earlier) || step.When == clusterfile.Once && s.isOwed(earlier)
		}
		return step, !slices.ContainsFunc(s.file.Steps[:i], holdsUp) && s.cluster.Place(server).Lacks(step.Texts()) == nil
	}
	return nil, false
}

// owes reports whether a step has yet to succeed for a server that runs.
func (s *Schedule) owes(server sim.ProcID, step *clusterfile.Step) bool {
	switch step.When {
	case clusterfile.BeforeFirstStart:
		return false
	case clusterfile.Once:
		return !s.once[step] && s.file.FirstFor(step, len(s.servers)) == server
	}
	return step.RunsFor(server, s.file.RoleOf(server, len(s.servers))) && !s.of(server).done[step]
}

// isOpen reports whether a step for the cluster has yet to succeed.
func (s *Schedule) isOpen(step *clusterfile.Step) bool {
	return step.When == clusterfile.Once && !s.once[step] && s.file.FirstFor(step, len(s.servers)) != 0
}

func (s *Schedule) isOwed(step *clusterfile.Step) bool {
	return slices.ContainsFunc(s.cluster.Servers(), func(server sim.ProcID) bool { return s.cluster.HasBegun(server) && s.owes(server, step) })
}

// IsSetUp reports whether all steps for the cluster have succeeded.
func (s *Schedule) IsSetUp() bool { return !slices.ContainsFunc(s.file.Steps, s.isOpen) }

// OwesOwn reports whether a machine is a server that is not ready for lack of a step. Those for the cluster may need the servers
// that wait for it.
func (s *Schedule) OwesOwn(id sim.ProcID) bool {
	isOwn := func(step *clusterfile.Step) bool { return step.When != clusterfile.Once && s.owes(id, step) }
	return int(id) <= len(s.servers) && slices.ContainsFunc(s.file.Steps, isOwn)
}

// NameOf returns the words for a step.
func (s *Schedule) NameOf(step *clusterfile.Step) string {
	return fmt.Sprintf("the step in line %d of %s", step.Line, s.file.Name())
}

// Captured returns the values so far. Later ones do not change that map.
func (s *Schedule) Captured() map[clusterfile.Capture]string { return s.captured }

// capture keeps the values of a step, or returns which one its output lacks.
func (s *Schedule) capture(step *clusterfile.Step, server sim.ProcID, printed *output.Printed) error {
	all := map[clusterfile.Capture]string{}
	maps.Copy(all, s.captured)
	if step.When == clusterfile.Once {
		server = 0
	}
	for _, c := range step.Capture {
		value, found := printed.Field(c.Value)
		if !found {
			return fmt.Errorf("the key capture needs a value in the field %s, but the answer is %s", c.Value, printed)
		}
		all[clusterfile.Capture{Server: server, Name: c.Key}] = value
	}
	s.captured = all
	return nil
}

// HasFailed reports whether the last attempt for a server has failed.
func (s *Schedule) HasFailed(server sim.ProcID) bool { return s.of(server).lastError != "" }

// Overdue describes the next step of a server at the last deadline. lack says why the server is not ready. The server is not to blame if a fault may
// have taken away the response to a success.
func (s *Schedule) Overdue(server sim.ProcID, when, lack string) (text string, isToBlame bool) {
	own := s.of(server)
	step, _ := s.Next(server)
	text = fmt.Sprintf("%s has not finished %s %s. The last attempt ended with %.300q", stage.NameOf(server), s.NameOf(step), when,
		cmp.Or(own.lastError, "nothing, because the server "+lack))
	if own.lacked != "" && own.lacked != own.lastError {
		text += fmt.Sprintf(", and an earlier one with %.300q", own.lacked)
	}
	if own.interrupted == step && own.doubt != unanswered {
		return text + ". A fault may have taken away an earlier answer. If this one means that the step is done, list it under ok", false
	}
	return text, true
}
