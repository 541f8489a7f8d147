package overlay

// WebAssembly cannot preempt a goroutine, so a loop that waits for an atomic value would never end. These
// changes count the atomic operations that a goroutine makes in one turn. After about a million, it sleeps
// for a nanosecond for each. If it goes on spinning, the number doubles. So the time of an endless loop
// grows only until the loop reaches the limit of rounds.

// spun counts one atomic operation.
const spun = "if simLeft--; simLeft < 0 { simPreempt() }; "

var spinChanges = []change{
	{"sync/atomic/type.go", "// A Bool is an atomic boolean value.\n", `//go:linkname simLeft runtime.simLeft
var simLeft int64

//go:linkname simPreempt runtime.simPreempt
func simPreempt()

`},
	{"runtime/proc.go", "	// Assign gp.m before entering _Grunning so running Gs have an M.\n", "	simLeft = simTurn\n"},
	{"runtime/proc.go", "// Active spinning for sync.Mutex.\n//\n//go:linkname internal_sync_runtime_canSpin internal/sync.runtime_canSpin\n", `const simTurn = 1 << 20

// simLeft is the number of atomic operations that the running goroutine may still make.
//
//go:linkname simLeft
var simLeft int64

// simSpin has the number that the last preempted goroutine got, and the time at which it got it.
var simSpin struct{ turn, since int64 }

//go:linkname simPreempt
func simPreempt() {
	gp := getg()
	if gp.m.curg != gp || gp.m.locks != 0 || gp.bubble != nil {
		simLeft = 1001
		return
	}
	turn := int64(simTurn)
	if nanotime()-simSpin.since < 1e5 {
		turn = max(turn, simSpin.turn)
	}
	timeSleep(turn)
	simSpin.turn, simSpin.since, simLeft = 2*turn, nanotime(), 2*turn
}

`},
}
