// Package overlay changes the Go standard library for programs that run in the simulator. The
// changes are for `go build -overlay`, which replaces files of the library in one build. The
// installed library stays as it is.
//
// They are small:
//
//   - A goroutine that becomes ready takes a random place in the queue of those that wait to run, if
//     the run asks for it. In such runs, a goroutine that locks a mutex or reads the clock sometimes
//     stands still there, as if the operating system had taken its thread away.
//   - TCP connections and UDP sockets are those of the simulated network. The library has only a
//     network inside one process for GOOS=wasip1.
//   - A sync of a file stops the goroutine that called it, and not the whole process.
//   - A write to a file with O_SYNC or O_DSYNC waits for a sync.
//   - There are pipes, and the machine has a name.
//   - signal.Notify waits without looking at the clock.
//   - The program leaves its main function while it waits, and reads its clock from memory.
//   - Atomic operations are ordinary ones, because WebAssembly has one thread. A goroutine that spins on them sleeps.
package overlay

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/engine/cache"
	"raftsim/internal/run/realfile"
)

//go:embed streams.go.txt
var streams string

//go:embed datagrams.go.txt
var datagrams string

//go:embed calls.go.txt
var calls string

//go:embed pause.s.txt
var pause string

//go:embed clock.go.txt
var clock string

// change inserts text before the only place in a file where anchor stands.
type change struct{ file, anchor, text string }

var changes = []change{
	{"runtime/proc.go", "		atomic.StoreRel(&pp.runqtail, t+1) // store-release, makes the item available for consumption\n		return\n	}\n	if runqputslow(", `		if n := t - h + 1; n > 1 && simShuffles() {
			i, j := t%uint32(len(pp.runq)), (h+randn(n))%uint32(len(pp.runq))
			pp.runq[i], pp.runq[j] = pp.runq[j], pp.runq[i]
		}
`},
	{"runtime/lock_wasip1.go", "	deadline := nanotime() + ns\n", `	if ns < 0 {
		for n.key == 0 {
			timeSleep(3600e9)
		}
		return true
	}
`},
	{"runtime/lock_wasip1.go", "//go:wasmimport wasi_snapshot_preview1 sched_yield\n", `// simShuffle is 0 before the first question, then 1 for no, 2 for yes, and 3 if goroutines also stand still.
var simShuffle uint8

// simShuffles reports whether goroutines take turns in a random order.
func simShuffles() bool {
	if simShuffle == 0 {
		var yes timestamp
		clock_time_get(77, 0, &yes)
		simShuffle = 1 + uint8(yes)
	}
	return simShuffle >= 2
}

`},
	{"runtime/rt0_wasip1_wasm.s", "	MOVD $runtime·wasmStack+(m0Stack__size-16)(SB), SP\n", `	// Go on where simPause has left the program.
	I32Const $0
	I32Load $16
	If
		I32Const $0
		I32Load $24
		Set SP
		I32Const $0
		I64Load $32
		Set g
		I32Const $0
		I32Const $0
		I32Store $16
		Call wasm_pc_f_loop(SB)
		Return
	End

`},
	{"runtime/rt0_wasip1_wasm.s", "TEXT _rt0_wasm_wasip1_lib(SB),NOSPLIT,$0\n", pause},
	{"runtime/netpoll_wasip1.go", "const disarmed = 0xFFFF\n", "func simPause()\n\n"},
	{"runtime/netpoll_wasip1.go", "	if errno != 0 {\n", `	if errno == 6 {
		simPause()
		goto retry
	}
`},
	{"runtime/os_wasip1.go", "func usleep(usec uint32) {\n", clock},
	{"runtime/os_wasip1.go", "	var in subscription\n", `	if c := simulated(); c.step > 0 {
		c.now += 1000 * int64(usec)
		return
	}
`},
	{"runtime/os_wasip1.go", "	var time timestamp\n	if clock_time_get(clockRealtime,", `	if t := simLook(); t != 0 {
		t += simulated().epoch
		return t / 1000000000, int32(t % 1000000000)
	}
`},
	{"runtime/os_wasip1.go", "	var time timestamp\n	if clock_time_get(clockMonotonic,", `	if t := simLook(); t != 0 {
		return t
	}
`},
	// The first of two questions whether something is ready. The second one follows at once.
	{"runtime/proc.go", "netpollinited() && netpollAnyWaiters() && sched.lastpoll.Load() != 0 && sched.pollingNet.Swap(1) == 0", "false && "},
	{"runtime/proc.go", "// Active spinning for sync.Mutex.\n//\n//go:linkname internal_sync_runtime_canSpin internal/sync.runtime_canSpin\n", `// simStall makes the goroutine stand still for up to 16 ms, once in many calls.
func simStall() {
	gp := getg()
	if simShuffle != 3 || gp.m.curg != gp || gp.m.locks != 0 || gp.bubble != nil || cheaprandn(2048) != 0 {
		return
	}
	timeSleep(1 << (10 + cheaprandn(15)))
}

//go:linkname simStallAtLock internal/sync.simStall
func simStallAtLock() { simStall() }

//go:linkname simStallAtClock time.simStall
func simStallAtClock() { simStall() }

`},
	{"internal/sync/mutex.go", "	// Fast path: grab unlocked mutex.\n", "	simStall()\n"},
	{"internal/sync/runtime.go", "//go:linkname runtime_nanotime\n", "//go:linkname simStall\nfunc simStall()\n\n"},
	{"time/time.go", "	sec, nsec, mono := runtimeNow()\n	if mono == 0 {\n", "	simStall()\n"},
	{"time/time.go", "// Now returns the current local time.\n", "//go:linkname simStall\nfunc simStall()\n\n"},
	{"net/net_fake.go", "	fd := &netFD{\n		family: family,\n", `	if fd, err, ok := simSocket(ctx, net, family, sotype, laddr, raddr); ok {
		return fd, err
	}

`},
	{"net/fd_fake.go", "	n, err = fd.pfd.Read(p)\n", `	if fd.sotype == syscall.SOCK_DGRAM {
		n, _, err = fd.simReceive(p)
		return n, err
	}
`},
	{"net/fd_fake.go", "	nn, err = fd.pfd.Write(p)\n", `	if fd.sotype == syscall.SOCK_DGRAM {
		return fd.simSend(p, simConnected)
	}
`},
	{"net/fd_fake.go", "	\"runtime\"\n	\"time\"\n", "	\"syscall\"\n"},
	{"net/fd_fake.go", "	if err = netfd.init(); err != nil {\n", "	netfd.family, netfd.sotype = fd.family, fd.sotype\n	netfd.simAddresses(true)\n"},
	option("sockopt_fake.go", "setReadBuffer(fd *netFD, bytes int)", "fd.simOption(simReceiveBuffer, bytes)"),
	option("sockopt_fake.go", "setWriteBuffer(fd *netFD, bytes int)", "fd.simOption(simSendBuffer, bytes)"),
	option("sockopt_fake.go", "setKeepAlive(fd *netFD, keepalive bool)", "fd.simOption(simKeepAlive, simNumber(keepalive))"),
	option("sockopt_fake.go", "setLinger(fd *netFD, sec int)", `fd.simCall("setsockopt", syscall.SimLinger, int64(sec))`),
	option("tcpsockopt_stub.go", "setNoDelay(fd *netFD, noDelay bool)", "fd.simOption(simNoDelay, simNumber(noDelay))"),
	option("tcpsockopt_stub.go", "setKeepAliveIdle(fd *netFD, d time.Duration)", "fd.simSeconds(simKeepIdle, d, defaultTCPKeepAliveIdle)"),
	option("tcpsockopt_stub.go", "setKeepAliveInterval(fd *netFD, d time.Duration)", "fd.simSeconds(simKeepInterval, d, defaultTCPKeepAliveInterval)"),
	option("tcpsockopt_stub.go", "setKeepAliveCount(fd *netFD, n int)", "fd.simKeep(simKeepCount, n, defaultTCPKeepAliveCount)"),
	{"syscall/net_wasip1.go", "	errno := sock_shutdown(", "	_, err := SimControl(fd, SimShutdown, int64(how-SHUT_RD))\n	return err\n"},
	{"syscall/syscall_wasip1.go", "		return \"wasip1\", nil\n", "		return simHostname(), nil\n"},
	{"syscall/fs_wasip1.go", "	var lflags lookupflags\n", "	fdflags &^= FDFLAG_SYNC\n"},
	{"syscall/fs_wasip1.go", "	return int(fd), errnoErr(errno)\n", "	if errno == 0 && openmode&O_SYNC != 0 {\n		simFileOf(int(fd)).synchronous = true\n	}\n"},
	{"syscall/fs_wasip1.go", "	errno := fd_close(int32(fd))\n", "	simClosed(fd)\n"},
	{"syscall/fs_wasip1.go", "	errno := fd_sync(int32(fd))\n", "	return simSync(fd)\n"},
	{"syscall/fs_wasip1.go", "	return int(nwritten), errnoErr(errno)\n}\n\nfunc Pread(", syncsWrite},
	{"syscall/fs_wasip1.go", "	return int(nwritten), errnoErr(errno)\n}\n\nfunc Seek(", syncsWrite},
	{"os/pipe_wasm.go", "	// Neither GOOS=js nor", `	if read, write, err := syscall.SimPipe(); err == nil {
		return newFile(read, "|0", kindPipe, false), newFile(write, "|1", kindPipe, false), nil
	}
`},
	{"runtime/netpoll_wasip1.go", "func netpollIsPollDescriptor(", `// simAwait makes the goroutine wait until a descriptor is ready for a write.
// The descriptor may have a pollDesc already. So this one stays out of pds, where netpollclose looks by descriptor.
//
//go:linkname simAwait syscall.simAwait
func simAwait(fd uintptr) {
	netpollGenericInit()
	pd, _ := poll_runtime_pollOpen(fd)
	pds = pds[:len(pds)-1]
	poll_runtime_pollWait(pd, 'w')
	pd.fd = ^uintptr(0)
	poll_runtime_pollUnblock(pd)
	poll_runtime_pollClose(pd)
}

`},
}

const syncsWrite = "	if nwritten > 0 && simSynchronous(fd) {\n		return int(nwritten), simSync(fd)\n	}\n"

// option makes a function of package net call the simulator, unless the socket is inside the process. The function
// of the library gets the prefix "fake".
func option(file, function, call string) change {
	name, parameters, _ := strings.Cut(function, "(")
	value := strings.Fields(parameters)[2]
	return change{"net/" + file, function, fmt.Sprintf(`%s error {
	if fd.fakeNetFD != nil {
		return fake%s(fd, %s)
	}
	return %s
}

func fake`, function, name, value, call)}
}

// Write writes the changed files to a folder below a directory, and returns the file for `go build
// -overlay`. goroot is that of the Go version that builds the program. Its error names the version if
// the library looks different from what the changes expect.
//
// The name of the folder has a hash of the files. So builds with other changes, which can run at the
// same time, have other folders. Builds with the same changes share one, because the build cache
// compares the names. Write deletes folders that were not used for some days.
func Write(dir, goroot, version string) (string, error) {
	source := filepath.Join(goroot, "src")
	changed, err := changedFiles(source, version)
	if err != nil {
		return "", err
	}
	const prefix = "overlay-"
	dir, err = cache.Use(dir, prefix, prefix+version+"-"+hashOf(source, changed))
	if err != nil {
		return "", err
	}
	replace := make(map[string]string)
	for name, text := range changed {
		to := filepath.Join(dir, strings.ReplaceAll(name, "/", "_"))
		if err := replaceFile(to, []byte(text)); err != nil {
			return "", err
		}
		replace[filepath.Join(source, name)] = to
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "overlay.json")
	return file, replaceFile(file, list)
}

// hashOf returns a short hash of the changed files and of the directory of the library.
func hashOf(source string, changed map[string]string) string {
	h := sha256.New()
	fmt.Fprintf(h, "%q", source)
	for _, name := range slices.Sorted(maps.Keys(changed)) {
		fmt.Fprintf(h, "%q%q", name, changed[name])
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
}

// changedFiles returns the changed files of a library, by their names in its directory.
func changedFiles(source, version string) (map[string]string, error) {
	changed := make(map[string]string)
	for _, c := range slices.Concat(changes, spinChanges) {
		text, ok := changed[c.file]
		if !ok {
			original, err := os.ReadFile(filepath.Join(source, c.file))
			if err != nil {
				return nil, fmt.Errorf("the standard library of %s: %w", version, err)
			}
			text = string(original)
		}
		if strings.Count(text, c.anchor) != 1 {
			return nil, fmt.Errorf("%s is not supported: %s differs from that of Go 1.26", version, c.file)
		}
		changed[c.file] = strings.Replace(text, c.anchor, c.text+c.anchor, 1)
	}
	for name, change := range atomicFiles {
		original, err := os.ReadFile(filepath.Join(source, name))
		if err != nil {
			return nil, fmt.Errorf("the standard library of %s: %w", version, err)
		}
		if changed[name], err = change(string(original)); err != nil {
			return nil, fmt.Errorf("%s is not supported: %w", version, err)
		}
	}
	changed["net/sim_wasip1.go"], changed["net/simudp_wasip1.go"], changed["syscall/sim_wasip1.go"] = streams, datagrams, calls
	return changed, nil
}

// replaceFile writes a file in one step, because another build may be reading it.
func replaceFile(name string, content []byte) error {
	if old, err := os.ReadFile(name); err == nil && bytes.Equal(old, content) {
		return nil
	}
	return realfile.Replace(name, content)
}
