package overlay

import (
	"fmt"
	"path"
	"slices"

	"raftsim/internal/engine/abi"
)

// IsRaftState reports whether a package is raftstate, or a copy.
func IsRaftState(importPath string, files []string) bool {
	return path.Base(importPath) == "raftstate" && slices.Contains(files, "raftstate.go")
}

// methodsOfMutex are for package raftstate, which finds them with a type assertion. A lock has its reports in a field, so that
// nothing else keeps a Raft alive. Several Rafts can share a lock.
const methodsOfMutex = `
func (m *Mutex) SimWatch(report func())    { simAddReport(&m.mu.SimReports, report) }
func (rw *RWMutex) SimWatch(report func()) { simAddReport(&rw.simReports, report) }
func (*Mutex) SimAside(f func())           { simRunAside(f) }
func (*Mutex) SimSend(message []byte)      { simSendState(message) }
func (*Mutex) SimNumber() int              { return simNextNumber() }
func (*Mutex) SimUse(cluster int)          { simUseCluster(cluster) }

func simAddReport(field **[]func(), report func()) {
	if *field == nil {
		*field = new([]func())
	}
	**field = append(**field, report)
}
`

// addStates lets Unlock report the state of a Raft. Other programs do not get these changes, which would move their code.
func (l *library) addStates(isTest bool) {
	const mutex, readWrite, random = "internal/sync/mutex.go", "sync/rwmutex.go", "runtime/simrandom.go"
	const atUnlock = "simAtUnlock(reports *[]func())"
	l.files["runtime/simstates.go"] = textOf("states.go") + fmt.Sprintf("\nconst simStateCallers, simState = %d, %d\n", abi.SimStateCallers, abi.SimState)
	if isTest {
		l.passClusterToTimers()
	} else {
		l.replace(change{"runtime/simstates.go", "uintptr(s.owner)", "0"})
	}
	l.declare("simstates.go", []string{"internal/sync"}, atUnlock)
	l.declare("simstates.go", []string{"sync"}, atUnlock, "simRunAside(f func())", "simSendState(message []byte)", "simNextNumber() int", "simUseCluster(cluster int)")
	l.files["sync/simstates.go"] += methodsOfMutex
	l.replace(
		change{mutex, " m.unlock(); ", " simAtUnlock(m.SimReports); m.unlock(); "},
		after(mutex, "\tsema  uint32", "; SimReports *[]func()"),
		after(readWrite, "\treaderWait  atomic.Int32", "; simReports *[]func()"),
		after(readWrite, "func (rw *RWMutex) Unlock() {", " simAtUnlock(rw.simReports)"),
	)
	l.insert(
		change{random, "type simGoroutine struct ", "cluster int"},
		change{random, "func simBorn(", "child.sim.cluster = parent.sim.cluster"},
		change{"runtime/simpredict.go", "func simPredict(", "if c.Number == SimReport && (c.Args[2] == simStateCallers || c.Args[2] == simState) { return true }"},
	)
}

// passClusterToTimers gives the function of a timer the cluster of the goroutine that has set it.
func (l *library) passClusterToTimers() {
	l.files["runtime/simstates.go"] += "\nvar simFiringCluster int\n"
	l.insert(
		change{"runtime/simlocks.go", "// of the goroutine that has set it", "cluster int"},
		change{"runtime/time.go", "func (t *timer) unlockAndRun(", "simFiringCluster = t.sim.cluster"},
	)
	l.replace(
		change{"runtime/simclock.go", "owner: getg()", "cluster: getg().sim.cluster, owner: getg()"},
		after("runtime/simdeadlocks.go", "= simFiringTest, simFiringOwner", "; child.sim.cluster = simFiringCluster"),
	)
}
