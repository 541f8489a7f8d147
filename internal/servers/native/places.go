package native

import (
	"cmp"
	"debug/buildinfo"
	"debug/elf"
	"debug/gosym"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"path"
	"strings"
	"sync"

	"raftsim/internal/servers/native/abi"
)

// Place is where a goroutine is about to take a lock, use a channel or call the disk. It consists of the two
// innermost callers outside the standard library.
type Place struct {
	// ID is a hash of the functions, and of the lines within them. So it outlasts changes of other functions.
	ID      uint64
	Name    string // "backend.(*batchTx).Lock (batch_tx.go:57), called by mvcc.(*store).Write (kvstore_txn.go:80)"
	Package string // of the inner caller; "" if all callers are in the standard library
	Disk    bool
	// These are for tests. Path is like ID, but of all callers and the operation. Library is the package of the innermost
	// caller, if that is in the standard library.
	Operation Operation
	Path      uint64
	Library   string
}

// Watch says whether the process calls Config.AtPlace. Call it between two turns.
func (p *Process) Watch(on bool) {
	if !p.alive() {
		return
	}
	// A call of the disk passes more functions of the standard library than a lock does.
	if p.guest.header.Depths = [2]int64{}; on && (p.config.AtPlace != nil || p.config.Scheduler != nil) {
		p.guest.header.Depths = [2]int64{abi.SimAtLock: 3, abi.SimAtDisk: 8}
	}
}

// atPlace answers a goroutine that has come to a place.
func (p *Process) atPlace(c *call) int64 {
	if p.config.Scheduler != nil {
		return p.inTest(c)
	}
	at := frames{disk: c.Args[1] == abi.SimAtDisk}
	for i := range len(c.in[0]) / 8 {
		at.callers[i] = uint64(word(c.in[0], i))
	}
	place := p.placeAt(at)
	if place == nil {
		return p.putWords(c.Args[2], never)
	}
	stall, again := p.config.AtPlace(place)
	p.putWords(c.Args[2], min(again, never-uptime)+uptime)
	return int64(stall)
}

// placeAt returns nil for a place at which no goroutine may stand still, and if it has ended the process.
func (p *Process) placeAt(at frames) *Place {
	place, err := placesOf(p.binary).find(p.binary.Path, at)
	if err != nil {
		p.end(Exit{Err: fmt.Errorf("the symbols of %s cannot be read: %w", p.binary.Path, err)})
	}
	return place
}

// frames are the return addresses of a goroutine, from the innermost one on. Those that it lacks are 0.
type frames struct {
	callers   [abi.SimFrames]uint64
	disk      bool
	operation Operation
}

// places names the places of one binary. All workers share it.
type places struct {
	mu      sync.Mutex
	symbols *gosym.Table
	modules []string
	known   map[frames]*Place
}

// allPlaces has a *places for each Binary.
var allPlaces sync.Map

func placesOf(b *Binary) *places {
	ps, ok := allPlaces.Load(b.Path)
	if !ok {
		ps, _ = allPlaces.LoadOrStore(b.Path, new(places))
	}
	return ps.(*places)
}

// find returns nil for the goroutines of the runtime, which must not stand still.
func (ps *places) find(binary string, at frames) (*Place, error) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known == nil {
		if err := ps.read(binary); err != nil {
			return nil, err
		}
	}
	place, ok := ps.known[at]
	if !ok {
		place = ps.name(at)
		ps.known[at] = place
	}
	return place, nil
}

func (ps *places) read(binary string) error {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return err
	}
	ps.modules = []string{"main", cmp.Or(info.Main.Path, "main")}
	for _, m := range info.Deps {
		ps.modules = append(ps.modules, m.Path)
	}
	f, err := elf.Open(binary)
	if err != nil {
		return err
	}
	defer f.Close()
	lines, text := f.Section(".gopclntab"), f.Section(".text")
	if lines == nil || text == nil {
		return errors.New("it has no table of lines")
	}
	table, err := lines.Data()
	if err == nil {
		ps.symbols, err = gosym.NewTable(nil, gosym.NewLineTable(table, text.Addr))
	}
	if err == nil {
		ps.known = make(map[frames]*Place)
	}
	return err
}

func (ps *places) name(at frames) *Place {
	var own, standard []uint64
	place, hash := &Place{Disk: at.disk, Operation: at.operation}, fnv.New64a()
	for _, pc := range at.callers {
		switch f := ps.symbols.PCToFunc(pc - 1); {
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
		place.Package = ps.symbols.PCToFunc(own[0]).PackageName()
	} else if own = standard; len(own) == 0 {
		return nil
	}
	var callers []string
	for _, pc := range own[:min(len(own), 2)] {
		callers = append(callers, ps.caller(pc, hash))
	}
	place.ID, place.Name = hash.Sum64(), strings.Join(callers, ", called by ")
	return place
}

// caller returns the name of a caller, and adds it to a hash.
func (ps *places) caller(pc uint64, hash io.Writer) string {
	file, line, f := ps.symbols.PCToLine(pc)
	home, first, _ := ps.symbols.PCToLine(f.Entry)
	// Inlined code, such as that of Mutex.Lock, has its own lines. An instruction before it has the line of the call.
	for ; file != home && pc > f.Entry; file, line, _ = ps.symbols.PCToLine(pc) {
		pc--
	}
	name := shortName(f)
	fmt.Fprintln(hash, name, line-first)
	return fmt.Sprintf("%s (%s:%d)", name, path.Base(file), line)
}

// shortName returns the name of a function without the folders of its package, and without type arguments.
func shortName(f *gosym.Func) string {
	name := f.Name[strings.LastIndexByte(f.PackageName(), '/')+1:]
	if before, _, generic := strings.Cut(name, "["); generic {
		name = before + "[...]" + name[strings.LastIndexByte(name, ']')+1:]
	}
	return name
}

func (ps *places) inModule(pkg string) bool {
	pkg = strings.ReplaceAll(pkg, "%2e", ".") // as the linker writes the last dot of a path
	for _, m := range ps.modules {
		if rest, ok := strings.CutPrefix(pkg, m); ok && (rest == "" || rest == "_test" || rest[0] == '/') {
			return true
		}
	}
	return false
}
