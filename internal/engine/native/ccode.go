package native

// This file knows where a process has C code. The guest walks its stacks itself, and asks once about each return address.

import (
	"encoding/binary"
	"fmt"
	"io"
	"path"
	"slices"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/image"
	"raftsim/internal/engine/symbols"
)

// codeOfC is a part of each Process.
type codeOfC struct {
	mappings []codeMapping
	hooks    []abi.SimHook // that the guest has not yet asked for
	// These come with abi.SimStartsC.
	goroutineAt, threadOffset int64
}

type codeMapping struct {
	at, size uint64
	inTable  uint64 // the address at, for symbols.Table
}

// objectKey names a file of an image. All binaries have one loader, and so share their places.
type objectKey struct{ binary, path string }

// noteCode hears of each mmap of a file of the image.
func (p *Process) noteCode(c *call, n *image.Node) {
	const executable = 4
	if c.Args[2]&executable == 0 {
		return
	}
	o := placesOf(p.binary).object(p.binary, n)
	if o == nil {
		return
	}
	at, size := uint64(c.Args[0]), uint64(c.Args[1])
	inFile, ok := o.AddressOf(uint64(c.Args[5]), size)
	if !ok {
		return
	}
	p.code.mappings = append(p.code.mappings, codeMapping{at: at, size: size, inTable: o.Origin + inFile})
	for _, hook := range o.Hooks {
		hook.Base = at - inFile
		hook.Value += hook.Base
		p.code.hooks = append(p.code.hooks, hook)
	}
}

func (ps *places) object(b *Binary, n *image.Node) *symbols.Object {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known == nil && ps.read(b) != nil {
		return nil
	}
	key := objectKey{binary: b.Hash, path: n.Path}
	if ps.objects[key] == nil {
		ps.objects[key] = ps.symbols.Add(path.Base(n.Path), io.NewSectionReader(b.image.Archive, n.Offset, n.Size))
	}
	return ps.objects[key]
}

// inTable translates an address of the process for symbols.Table.
func (c *codeOfC) inTable(address uint64) uint64 {
	const addressBits = 47
	for _, m := range slices.Backward(c.mappings) {
		if address-m.at < m.size {
			return m.inTable + address - m.at
		}
	}
	if address>>addressBits != 0 { // a corrupt stack must not lead into another file
		return 0
	}
	return address
}

func (p *Process) frameOfC(address uint64) (f symbols.Frame, rule abi.SimRule, ok bool) {
	ps := placesOf(p.binary)
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known == nil && ps.read(p.binary) != nil {
		return f, rule, false
	}
	return ps.symbols.FrameOfC(p.code.inTable(address))
}

// outsideLibrary deletes the standard libraries from a result of callersInC.
func (ps *places) outsideLibrary(callers []uint64) []uint64 {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return slices.DeleteFunc(callers, func(address uint64) bool {
		_, rule, _ := ps.symbols.FrameOfC(address)
		return rule.IsLibrary
	})
}

func isAboutC(c *call) bool {
	hasKind := c.Args[2] >= abi.SimAsksForRule && c.Args[2] < kindOfNote
	return c.Number == abi.SimReport && hasKind && len(c.in[0]) == 8
}

// tellAboutC serves the calls for which isAboutC holds.
func (p *Process) tellAboutC(c *call) int64 {
	address, to := le.Uint64(c.in[0]), c.Args[3]
	switch c.Args[2] {
	case abi.SimStartsC:
		p.code.goroutineAt, p.code.threadOffset = int64(address), c.Args[3]
	case abi.SimAsksForRule:
		_, rule, _ := p.frameOfC(address)
		encoded, _ := binary.Append(nil, le, rule) // it has a fixed size
		p.put(to, encoded)
	case abi.SimAsksForFrame:
		if f, _, ok := p.frameOfC(address); ok {
			text := fmt.Appendf(nil, "%s(...)\n\t%s:%s\n", f.Function, f.File, f.Position())
			return p.put(to, text[:min(len(text), abi.SimMaxFrameText)])
		}
	case abi.SimAsksForHook:
		if len(p.code.hooks) > 0 {
			hook := p.code.hooks[0]
			p.code.hooks = p.code.hooks[1:]
			p.putWords(to, int64(hook.Kind), int64(hook.Value), int64(hook.Base), int64(hook.First))
			return 1
		}
	}
	return 0
}

// callersInC returns the return addresses of the thread that makes the current call, for symbols.Table. It returns nil for Go code.
func (p *Process) callersInC() []uint64 {
	read := p.peekWord
	goroutine := read(uint64(p.code.goroutineAt))
	if goroutine == 0 {
		return nil
	}
	thread := read(goroutine + uint64(p.code.threadOffset))
	if thread == 0 {
		return nil
	}
	return p.unwind(abi.SimUnwinding{PC: read(thread + 8*abi.SimWordPC), SP: read(thread + 8*abi.SimWordSP), BP: read(thread + 8*abi.SimWordBP)})
}

func (p *Process) peekWord(at uint64) uint64 { return le.Uint64(p.peek(int64(at), 8)) }

// unwind is callersInC for some registers.
func (p *Process) unwind(u abi.SimUnwinding) (addresses []uint64) {
	for range mostFrames / 2 {
		_, rule, ok := p.frameOfC(u.PC)
		if ok {
			addresses = append(addresses, p.code.inTable(u.PC))
		}
		if !u.Up(rule, p.peekWord) {
			break
		}
	}
	return addresses
}
