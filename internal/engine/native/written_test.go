//go:build linux && (amd64 || arm64)

package native

import (
	"bytes"
	"reflect"
	"testing"

	"golang.org/x/sys/unix"

	"raftsim/internal/engine/linux/files"
)

func TestLookReadsWhatPeekReads(t *testing.T) {
	w, compared := newWorld(t, 1), 0
	w.n1.moment = func(files.Op) bool {
		p := w.n1.process
		if !p.serving || p.call.Caller == 0 {
			return true
		}
		h := p.guest.header
		local, remote := []unix.Iovec{{Base: new(byte), Len: 1}}, []unix.RemoteIovec{{Base: uintptr(h.Frame), Len: 1}}
		if _, err := unix.ProcessVMReadv(p.guest.pid, local, remote, 0); err != nil {
			t.Skip("this kernel does not let the host read a guest: ", err)
		}
		for _, at := range []int64{p.call.Caller, h.Frame} {
			const size = 128
			turns := w.worker.pin.turns
			got := bytes.Clone(p.look(at, size))
			if w.worker.pin.turns != turns {
				t.Fatal("look has made a switch")
			}
			if want := p.peek(at, size); !bytes.Equal(got, want) {
				t.Fatalf("look reads %x, and peek reads %x", got, want)
			}
			compared++
		}
		return true
	}
	w.n1.start("journal").finish(Exit{})
	if compared == 0 {
		t.Error("nothing was compared")
	}
}

func TestAllWrittenChangesNoOpenAndNoDigest(t *testing.T) {
	type result struct {
		opens  []string
		digest uint64
	}
	run := func(allWritten bool) (r result) {
		w := newWorld(t, 1)
		w.n1.config.Written = map[string][]string{}
		w.n1.config.AllWritten = func() bool { return allWritten }
		w.n1.config.OpensToWrite = func(_ uint64, calls *Stack) { r.opens = append(r.opens, calls.Frames()) }
		w.n1.start("journal").finish(Exit{})
		r.digest = w.run.Kernel.Digest().Sum()
		return r
	}
	if with, without := run(true), run(false); !reflect.DeepEqual(with, without) || with.opens[0] == "" {
		t.Errorf("got %v, want %v", with, without)
	}
}

func TestNoWriteChangesAWriterThatHasWhollyRun(t *testing.T) {
	callees := []string{"os.Remove", "os.Create", "os.Rename", "os.Truncate"}
	subset := func(bits int) (some []string) {
		for i, callee := range callees {
			if bits>>i&1 != 0 {
				some = append(some, callee)
			}
		}
		return some
	}
	for all := 1; all < 1<<len(callees); all++ {
		for called := range 1 << len(callees) {
			w := Writer{all: subset(all)}
			isWhole := w.HasWhollyRun(subset(called))
			if isWhole != (called&all == all) || isWhole && w.HasMostlyRun(subset(called)) != w.HasMostlyRun(callees) {
				t.Errorf("%v has called %v, and HasWhollyRun is %t", w.all, subset(called), isWhole)
			}
		}
	}
}
