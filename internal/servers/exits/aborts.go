package exits

// Many servers abort on purpose after a failed sync or write. The kernel knows which thread got the error, and which one sent
// SIGABRT, ran into a trap or panicked. If that is one thread, and it has only logged in between, the error is the cause. For any
// other abort, the user says with may_exit whether that is the plan.

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/crash/logs"
	"raftsim/internal/crash/panicstack"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/output"
)

// watchGoroutines is watchThreads for a server in Go. The kernel does not see a goroutine take other work from a channel, so its pause is short.
func (w *Watch) watchGoroutines(c *native.Config) {
	w.reactions = &threads{watch: w, living: map[int64]*thread{}, pause: int64(5 * time.Millisecond)}
	c.Threads = w.reactions
	c.Output = func(b []byte) {
		w.reactions.noteWriteInGo("", b)
		w.output.Written(b)
	}
	c.FileWritten = func(name string, b []byte) {
		w.reactions.noteWriteInGo(name, b)
		w.output.FileWritten(name, b)
	}
}

func (ts *threads) noteWriteInGo(file string, text []byte) {
	if !ts.watch.isUp() || len(text) == 0 || ts.errorUntil == 0 || ts.now() >= ts.errorUntil {
		return
	}
	ts.noteWrite(file, text)
	if ts.now() < ts.current().reactsUntil && len(ts.logged) < output.Kept {
		ts.logged = append(ts.logged, text...)
	}
}

// GetsDiskError implements native.ThreadWatcher.
func (ts *threads) GetsDiskError(id int64) {
	if !ts.watch.isUp() {
		return
	}
	if ts.now() >= ts.errorUntil {
		for _, t := range ts.living {
			t.sinceError = nil
		}
		ts.logged = nil
	}
	ts.errorUntil = ts.watch.limit()
	t := ts.withID(id)
	t.errorUntil, t.reactsUntil = ts.errorUntil, ts.now()+ts.pause
	if hasFailedRead := ts.watch.config.Machine.Disk.Stats().ReadErrors > ts.watch.trouble.seen.ReadErrors; hasFailedRead {
		t.reactsUntil = 0 // it may log that, go on without the data, and fail for the lack of it
	}
	t.goroutine = ts.watch.process().GoroutineID(id)
}

// noteWrite takes a write of the current thread to a file, or with "" to its output.
func (ts *threads) noteWrite(file string, text []byte) {
	t := ts.current()
	isLog := bytes.IndexByte(text, 0) < 0 && output.IsLog(file, text)
	if !isLog {
		t.reactsUntil = 0
	} else if ts.now() < t.reactsUntil {
		t.reactsUntil = ts.now() + ts.pause
	}
}

// Renames notes that the current thread renames a file. A logger may create, write and sync its file, but a new name is other work.
func (w *Watch) Renames() {
	if w.reactions != nil {
		w.reactions.current().reactsUntil = 0
	}
}

// abortsAtError reports whether the aborting thread has just got an error of the disk, and has only logged since.
func (w *Watch) abortsAtError(e ending) bool {
	ts := w.reactions
	if ts == nil || e.panic == nil {
		return false
	}
	if e.bySignal {
		return w.trapsAtError(e) || ts.aborter != nil && ts.aborter.abortsAtError && w.trouble.awake < ts.aborter.errorUntil
	}
	head, _, _ := panicstack.CutHead(e.stack)
	for _, t := range ts.living {
		if t.goroutine != 0 && ts.now() < t.reactsUntil && uint64(t.goroutine) == head.ID {
			return true
		}
	}
	return false
}

// recoversAtError returns the exemption for a recovered panic that would be accepted if it had ended the server.
func (w *Watch) recoversAtError(p logs.Panic) (checker.Exemption, bool) {
	t, exemption := &w.trouble, checker.ExemptExitOnDiskError
	if t.errorUntil < t.fullUntil {
		exemption = checker.ExemptExitOnFullDisk
	}
	ts := w.reactions
	if ts == nil || p.OfRuntime() {
		return 0, false
	}
	told, unclear := logs.Recovered(ts.watch.output.Masked(ts.logged))
	isReaction := slices.ContainsFunc(append(told, unclear...), func(own logs.Panic) bool { return own.Text == p.Text })
	return exemption, isReaction && t.awake < ts.errorUntil || t.isNamedBy(&p)
}

// trapsAtError is abortsAtError for __builtin_trap, which gives one of two signals. Anywhere else, those are runtime errors.
func (w *Watch) trapsAtError(e ending) bool {
	ts := w.reactions
	if ts == nil || !e.bySignal || e.panic.Root() != "SIGILL" && e.panic.Root() != "SIGTRAP" {
		return false
	}
	t := ts.living[e.ender]
	return t != nil && ts.now() < t.reactsUntil
}

// Aborts implements native.ThreadWatcher.
func (ts *threads) Aborts() {
	ts.aborter = ts.current()
	ts.aborter.abortsAtError = ts.now() < ts.aborter.reactsUntil
}

// mayAbortOnPurpose reports whether the program itself has ended with a panic or an abort, soon after an error of its disk.
func (w *Watch) mayAbortOnPurpose(e ending) bool {
	t := &w.trouble
	return e.panic != nil && !e.panic.OfRuntime() && t.awake < max(t.fullUntil, t.errorUntil)
}

// isDeclaredAbort reports whether may_exit covers such an end. A part must be in its name, its message, or the output of the
// aborting thread since the error. The value true covers only a thread that has got the error itself.
func (w *Watch) isDeclaredAbort(e ending) bool {
	if !w.mayAbortOnPurpose(e) {
		return false
	}
	text, gotError := e.mark+"\n"+e.panic.Root(), false
	if t := w.aborter(e); t != nil {
		text += "\n" + logs.WithoutColours(string(t.sinceError))
		gotError = w.trouble.awake < t.errorUntil
	}
	if w.config.Role.MayExit.Always {
		return gotError
	}
	return w.config.Role.MayExit.Covers(text)
}

// aborter returns the thread whose output can declare an abort, or nil. A failed assertion has a message of its own.
func (w *Watch) aborter(e ending) *thread {
	if w.threads == nil || e.panic.HasLine {
		return nil
	}
	return w.threads.aborter
}

// adviceOnAbort returns a line that says how to permit an end, or "".
func (w *Watch) adviceOnAbort(e ending) string {
	if !w.mayAbortOnPurpose(e) {
		return ""
	}
	part := e.mark
	if t := w.aborter(e); t != nil {
		if entries := logs.Entries(string(t.sinceError)); len(entries) > 0 {
			part = logs.SteadyMessage(entries[0].Line)
		}
	}
	return fmt.Sprintf("its disk had just returned an injected error. If the server then stops on purpose, add may_exit = [%q] to [[server]]\n", part)
}
