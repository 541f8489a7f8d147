// Package coverage collects Go's coverage from the memory of processes, and reports the gaps. A program that is built
// with -cover writes its counters only at a regular exit, and most simulated servers are killed.
//
// The layouts are those of the packages internal/coverage and internal/coverage/rtcov of Go 1.26 and 1.27.
package coverage

import (
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
)

// Program has the counters of all processes of one program. It is safe for concurrent use.
type Program struct {
	// Generated has the paths of the generated source files, after Detach. It may be nil.
	Generated map[string]bool

	folders              map[string]string // of the packages, by import path
	first, end, listedAt int64             // addresses of the counters, and of the list of packages

	mutex    sync.Mutex
	counters []byte   // the bits of all processes
	packages [][]byte // their descriptions, in the order in which a process registers them
	err      error
}

// Open reads the symbols of a program that was built with -cover -covermode=set.
func Open(name string, folders map[string]string) (*Program, error) {
	f, err := elf.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	symbols, err := f.Symbols()
	if err != nil {
		return nil, err
	}
	p := &Program{folders: folders}
	wanted := map[string]*int64{"runtime.covctrs": &p.first, "runtime.ecovctrs": &p.end, "internal/coverage/rtcov.Meta": &p.listedAt}
	for _, s := range symbols {
		if at := wanted[s.Name]; at != nil {
			*at = int64(s.Value)
		}
	}
	if p.end <= p.first || p.listedAt == 0 {
		return nil, errors.New("the program has no code of the packages whose coverage is wanted; name packages that it imports")
	}
	p.counters = make([]byte, p.end-p.first)
	return p, nil
}

// Collect adds the counters of a child process that stands still. It does nothing for a nil program. A process that
// has died does not count.
func (p *Program) Collect(pid int) {
	if p == nil {
		return
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	memory, err := os.Open(fmt.Sprintf("/proc/%d/mem", pid))
	if err == nil {
		defer memory.Close()
		err = p.read(memory)
	}
	if err != nil && p.err == nil {
		p.err = err
	}
}

var le = binary.LittleEndian

func (p *Program) read(memory io.ReaderAt) (err error) {
	bytesAt := func(at uint64, n int) []byte {
		b := make([]byte, n)
		if err == nil {
			_, err = memory.ReadAt(b, int64(at))
		}
		return b
	}
	for i, b := range bytesAt(uint64(p.first), len(p.counters)) {
		p.counters[i] |= b
	}
	const entrySize = 64 // of rtcov.CovMetaBlob, which begins with an address and a length
	list := bytesAt(uint64(p.listedAt), 16)
	for i := uint64(len(p.packages)); i < le.Uint64(list[8:]) && err == nil; i++ {
		entry := bytesAt(le.Uint64(list)+i*entrySize, 12)
		if description := bytesAt(le.Uint64(entry), int(le.Uint32(entry[8:]))); err == nil {
			p.packages = append(p.packages, description)
		}
	}
	return err
}

// function is a function of the source, with the function literals in it.
type function struct {
	pkg, file, name string // file is the import path and the name of the file
	blocks          []block
}

type block struct {
	line, column, endLine, endColumn, statements int
	reached                                      bool
}

// functions returns all functions of the covered packages.
func (p *Program) functions() (all []function, err error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.packages == nil && p.err != nil {
		return nil, fmt.Errorf("the memory of the servers cannot be read: %w", p.err)
	}
	defer func() {
		if recover() != nil { // an index is out of range
			err = errors.New("this version of Go has an unknown format of coverage")
		}
	}()
	var packages [][]function
	for _, description := range p.packages {
		packages = append(packages, decode(description))
	}
	// A function that has run has the number of its counters, its package from 1, its own number, and the counters.
	word := func(i int) int { return int(le.Uint32(p.counters[4*i:])) }
	for i := 0; i < len(p.counters)/4; i++ {
		if n := word(i); n > 0 {
			blocks := packages[word(i+1)-1][word(i+2)].blocks
			for k := range n {
				blocks[k].reached = word(i+3+k) != 0
			}
			i += 2 + n
		}
	}
	for _, functions := range packages {
		all = append(all, functions...)
	}
	isHook := func(f function) bool { return strings.HasPrefix(path.Base(f.file), "raftsim_") } // see overlay.Raft
	return slices.DeleteFunc(all, isHook), nil
}

// decode reads the description of a package: a header, the offsets of the functions, the strings, and the functions.
func decode(description []byte) []function {
	const pathAt, countAt, headerSize = 8, 40, 44
	functions := make([]function, le.Uint32(description[countAt:]))
	rest := description[headerSize+4*len(functions):]
	number := func() int {
		n, size := binary.Uvarint(rest)
		rest = rest[size:]
		return int(n)
	}
	texts := make([]string, number())
	for i := range texts {
		n := number()
		texts[i], rest = string(rest[:n]), rest[n:]
	}
	for i := range functions {
		rest = description[le.Uint32(description[headerSize+4*i:]):]
		f := &functions[i]
		f.pkg, f.blocks = texts[le.Uint32(description[pathAt:])], make([]block, number())
		f.name, f.file = texts[number()], texts[number()]
		for k := range f.blocks {
			f.blocks[k] = block{line: number(), column: number(), endLine: number(), endColumn: number(), statements: number()}
		}
	}
	return functions
}
