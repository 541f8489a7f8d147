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

// methodsOfMutex are for package raftstate, which finds them with a type assertion. A lock has its report in a field, so that
// nothing else keeps a Raft alive.
const methodsOfMutex = `
func (m *Mutex) SimWatch(report func())    { m.mu.SimReport = &report }
func (rw *RWMutex) SimWatch(report func()) { rw.simReport = &report }
func (*Mutex) SimAside(f func())           { simRunAside(f) }
func (*Mutex) SimSend(message []byte)      { simSendState(message) }
func (*Mutex) SimNumber() int              { return simNextNumber() }
func (*Mutex) SimUse(cluster int)          { simUseCluster(cluster) }
`

// addStates lets Unlock report the state of a Raft. Other programs do not get these changes, which would move their code.
func (l *library) addStates(isTest bool) {
	const mutex, readWrite, random = "internal/sync/mutex.go", "sync/rwmutex.go", "runtime/simrandom.go"
	const atUnlock = "simAtUnlock(report *func())"
	l.files["runtime/simstates.go"] = textOf("states.go") + fmt.Sprintf("\nconst simStateCallers, simState = %d, %d\n", abi.SimStateCallers, abi.SimState)
	if !isTest {
		l.replace(change{"runtime/simstates.go", "uintptr(s.owner)", "0"})
	}
	l.declare("simstates.go", []string{"internal/sync"}, atUnlock)
	l.declare("simstates.go", []string{"sync"}, atUnlock, "simRunAside(f func())", "simSendState(message []byte)", "simNextNumber() int", "simUseCluster(cluster int)")
	l.files["sync/simstates.go"] += methodsOfMutex
	l.replace(
		change{mutex, " m.unlock(); ", " simAtUnlock(m.SimReport); m.unlock(); "},
		after(mutex, "\tsema  uint32", "; SimReport *func()"),
		after(readWrite, "\treaderWait  atomic.Int32", "; simReport *func()"),
		after(readWrite, "func (rw *RWMutex) Unlock() {", " simAtUnlock(rw.simReport)"),
	)
	l.insert(
		change{random, "type simGoroutine struct ", "cluster int"},
		change{random, "func simBorn(", "child.sim.cluster = parent.sim.cluster"},
		change{"runtime/simpredict.go", "func simPredict(", "if c.Number == SimReport && (c.Args[2] == simStateCallers || c.Args[2] == simState) { return true }"},
	)
}
