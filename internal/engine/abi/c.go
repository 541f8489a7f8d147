package abi

// This file is also compiled into the runtime of guests with C code.

// These are further kinds of SimReport. The text is one word, and the host writes its response to the address in the argument.
const (
	SimAsksForRule  = SimLooksAfter + 1 + iota // the word is a return address, and the response is its SimRule
	SimAsksForFrame                            // the same, but the response is the frame as text; the result is its length
	SimAsksForHook                             // with the result 1, the response is the next SimHook
	SimStartsC                                 // the word is the address of m.curg, and the argument is the offset of the thread in a g
)

// SimMaxFrameText bounds the response to SimAsksForFrame.
const SimMaxFrameText = 512

// These are further operations at a place.
const (
	SimThreadWaits = SimWakes + 1 + iota
	SimThreadWakes
)

// These are the kinds of functions of the C library that are places.
const (
	SimHookMutex = iota
	SimHookReadWriteLock
	SimHookSpinLock // only of glibc
	SimHookWait
	SimHookWake
	SimHookKinds
)

// SimHook is such a function in a shared library. The guest changes its symbol before the dynamic linker reads that.
type SimHook struct {
	Kind  uint64
	Value uint64 // the address of the value of the symbol
	Base  uint64 // the dynamic linker adds it to that value
	// First is not 0 in a static program. It is the length of the first instruction, and Value is the address of that.
	First uint64
}

// These are the positions of the registers for SimUnwinding among the first words of a thread.
const SimWordPC, SimWordSP, SimWordBP = 1, 4, 5

// SimRule leads from a frame of C to that of its caller. The zero value ends a stack.
type SimRule struct {
	Size      int32 // the caller's SP, less SP or BP
	SavedBP   int16 // the address of the caller's BP, less the caller's SP; 0 if BP is unchanged
	FromBP    bool
	IsLibrary bool // the function belongs to the standard library of C, C++ or Rust
}

// SimUnwinding is a frame of C.
type SimUnwinding struct{ PC, SP, BP uint64 }

// Up moves to the caller. It returns false at the end of the stack, and in a corrupt one.
func (u *SimUnwinding) Up(r SimRule, read func(address uint64) uint64) bool {
	const largestFrame = 1 << 20
	above := u.SP + uint64(r.Size)
	if r.FromBP {
		above = u.BP + uint64(r.Size)
	}
	if above <= u.SP || above-u.SP > largestFrame {
		return false
	}
	if r.SavedBP != 0 {
		u.BP = read(above + uint64(r.SavedBP))
	}
	u.PC, u.SP = read(above-8), above
	return true
}
