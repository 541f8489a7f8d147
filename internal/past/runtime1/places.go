package runtime1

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

	"raftsim/internal/engine/symbols"
)

// Lines is the table of lines of a program.
type Lines struct{ *gosym.Table }

// ReadLines reads it from a binary.
func ReadLines(binary string) (*Lines, error) {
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
	read, err := gosym.NewTable(nil, gosym.NewLineTable(table, text.Addr))
	return &Lines{read}, err
}

// Place has the fields of native.Place that follow from its callers.
type Place struct {
	ID, Path                         uint64
	Name, Position, Package, Library string
	Direct                           bool
}

// Place names the place with these return addresses. isPlace is false for the goroutines of the runtime.
func (l *Lines) Place(callers []uint64, inModule func(pkg string) bool) (place Place, isPlace bool) {
	var own, standard []uint64
	hash := fnv.New64a()
	for _, pc := range callers {
		switch f := l.PCToFunc(pc - 1); {
		case f == nil:
			continue
		case len(own)+len(standard) == 0 && f.PackageName() == "runtime":
			return place, false
		case inModule(f.PackageName()):
			own = append(own, pc-1)
		default:
			standard = append(standard, pc-1)
			if len(own) == 0 {
				place.Library = cmp.Or(place.Library, f.PackageName())
			}
		}
		l.caller(pc-1, hash)
	}
	place.Path = hash.Sum64()
	hash.Reset()
	if len(own) > 0 {
		place.Package, place.Direct = l.PCToFunc(own[0]).PackageName(), true
	} else {
		own = standard
	}
	var names []string
	for _, pc := range own[:min(len(own), 2)] {
		name, position := l.caller(pc, hash)
		names = append(names, name)
		place.Position = cmp.Or(place.Position, position)
	}
	place.ID, place.Name = hash.Sum64(), strings.Join(names, ", called by ")
	return place, len(own) > 0
}

// caller returns the name and the position of a caller, and adds it to a hash.
func (l *Lines) caller(pc uint64, hash io.Writer) (name, position string) {
	file, line, f := l.PCToLine(pc)
	home, first, _ := l.PCToLine(f.Entry)
	// Inlined code, such as that of Mutex.Lock, has its own lines. An instruction before it has the line of the call.
	for ; file != home && pc > f.Entry; file, line, _ = l.PCToLine(pc) {
		pc--
	}
	name = symbols.ShortName(f.Name)
	fmt.Fprintln(hash, name, line-first)
	return fmt.Sprintf("%s (%s:%d)", name, path.Base(file), line), fmt.Sprintf("%s:%d", file, line)
}
