package native

// The places of runtime 1 are named by their lines, counted from the start of their functions.

import (
	"cmp"
	"debug/elf"
	"debug/gosym"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"path"
	"strings"
)

func readLines(binary string) (*gosym.Table, error) {
	f, err := elf.Open(binary)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	lines, text := f.Section(".gopclntab"), f.Section(".text")
	if lines == nil || text == nil {
		return nil, errors.New("it has no table of lines")
	}
	table, err := lines.Data()
	if err != nil {
		return nil, err
	}
	return gosym.NewTable(nil, gosym.NewLineTable(table, text.Addr))
}

func (ps *places) nameByLines(at frames) *Place {
	var own, standard []uint64
	place, hash := &Place{Disk: at.disk, Operation: at.operation, from: ps, frames: at}, fnv.New64a()
	for _, pc := range at.callers {
		switch f := ps.lines.PCToFunc(pc - 1); {
		case f == nil:
			continue
		case len(own)+len(standard) == 0 && f.PackageName() == "runtime":
			return nil
		case ps.inModule(f.PackageName()):
			own = append(own, pc-1)
		default:
			if standard = append(standard, pc-1); len(own) == 0 {
				place.Library = cmp.Or(place.Library, f.PackageName())
			}
		}
		ps.caller(pc-1, hash)
	}
	place.Path = hash.Sum64() + uint64(at.operation)
	hash.Reset()
	if len(own) > 0 {
		place.Package, place.Direct = ps.lines.PCToFunc(own[0]).PackageName(), true
	} else if own = standard; len(own) == 0 {
		return nil
	}
	var callers []string
	for _, pc := range own[:min(len(own), 2)] {
		name, position := ps.caller(pc, hash)
		callers = append(callers, name)
		place.Position = cmp.Or(place.Position, position)
	}
	place.ID, place.Name = hash.Sum64(), strings.Join(callers, ", called by ")
	return place
}

// caller returns the name and the position of a caller, and adds it to a hash.
func (ps *places) caller(pc uint64, hash io.Writer) (name, position string) {
	file, line, f := ps.lines.PCToLine(pc)
	home, first, _ := ps.lines.PCToLine(f.Entry)
	// Inlined code, such as that of Mutex.Lock, has its own lines. An instruction before it has the line of the call.
	for ; file != home && pc > f.Entry; file, line, _ = ps.lines.PCToLine(pc) {
		pc--
	}
	name = shortName(f.Name)
	fmt.Fprintln(hash, name, line-first)
	return fmt.Sprintf("%s (%s:%d)", name, path.Base(file), line), fmt.Sprintf("%s:%d", file, line)
}
