package native

// This file reads from a binary which functions can write to the disk. It follows only direct calls, so it misses the callers
// of interfaces and function values. Each of these functions is on the stack when its write runs: see written.go.

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/symbols"
)

const packageUnix = "golang.org/x/sys/unix"

// diskWrites has the functions that count as writes, by package. Their system calls must pass noteWrite. File.Write is
// left out: it also serves the standard output, and its stack is gone when the host sees the predicted call.
var diskWrites = map[string][]string{
	"os": {
		"Create", "CreateTemp", "OpenFile", "WriteFile", "Rename", "Remove", "RemoveAll", "Truncate",
		"(*File).Sync", "(*File).Truncate",
		"(*Root).Create", "(*Root).OpenFile", "(*Root).WriteFile", "(*Root).Rename", "(*Root).Remove", "(*Root).RemoveAll",
	},
	"io/ioutil": {"TempFile", "WriteFile"},
	"syscall":   {"Fsync", "Fdatasync", "Ftruncate", "Rename", "Unlink"},
	packageUnix: {"Fsync", "Fdatasync", "Ftruncate", "Rename", "Unlink"},
}

// fileLoggers create their files by direct calls, so each function with a log line would count as a writer.
var fileLoggers = []string{"k8s.io/klog", "k8s.io/klog/v2", "github.com/golang/glog"}

// mostWriters bounds the writers of a program, because checkpoints list them.
const mostWriters = 200

// Writer is a function of the main module, or of the module under test, with a call that leads to a write to the disk.
type Writer struct {
	Name    string
	Direct  int      // how many functions of other modules or of the standard library it calls for that
	Callees []string // the writers that it calls
	all     []string // the functions of both kinds
}

// HasMostlyRun reports whether a writer has written through more than half of its callees, given its entry in Config.Written.
// So a loop does not count as run if it has only prepared its work. Removals count only if there is nothing else, because
// most of them clean up after an error or a crash.
func (w Writer) HasMostlyRun(called []string) bool {
	isRemoval := func(callee string) bool {
		return diskWrites[symbols.PackageOf(callee)] != nil && (strings.Contains(callee, ".Remove") || strings.HasSuffix(callee, ".Unlink"))
	}
	wanted := slices.DeleteFunc(slices.Clone(w.all), isRemoval)
	count := len(wanted)
	missing := slices.DeleteFunc(wanted, func(callee string) bool { return slices.Contains(called, callee) })
	return len(called) > 0 && (count == 0 || 2*len(missing) < count)
}

// HasWhollyRun reports whether a writer has written through all its callees. No further write can then change HasMostlyRun.
func (w Writer) HasWhollyRun(called []string) bool {
	return !slices.ContainsFunc(w.all, func(callee string) bool { return !slices.Contains(called, callee) })
}

// Writers returns the writers that are the fewest calls away from the disk. The caller must not change them.
func (b *Binary) Writers() []Writer {
	ps := placesOf(b)
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known == nil && ps.read(b) != nil {
		return nil
	}
	if ps.writers == nil {
		ps.writers = ps.readWrites().nearest()
	}
	return ps.writers
}

// writeGraph has the callees through which each writer writes. Those of other modules are not among its keys.
type writeGraph map[string][]string

// readWrites follows the calls from diskWrites outwards.
func (ps *places) readWrites() writeGraph {
	graph, callers, visited := writeGraph{}, ps.symbols.Callers(), map[string]bool{}
	framesAt := func(address uint64) []symbols.Frame { return ps.symbols.Frames([]uint64{address})[0] }
	var climb func(callee string, inlined []symbols.Frame)
	climb = func(callee string, inlined []symbols.Frame) {
		for _, f := range inlined {
			if ps.isSystem(f) || slices.Contains(fileLoggers, symbols.PackageOf(f.Function)) {
				return
			}
			name := ps.writerName(f)
			if name != "" && !slices.Contains(graph[name], callee) {
				graph[name] = append(graph[name], callee)
			}
			callee = cmp.Or(name, f.Function)
		}
		if outermost := inlined[len(inlined)-1].Function; !visited[outermost] {
			visited[outermost] = true
			for _, address := range callers[outermost] {
				climb(callee, framesAt(address))
			}
		}
	}
	for _, function := range slices.Sorted(maps.Keys(callers)) {
		if diskWrites[symbols.PackageOf(function)] == nil { // an inlined write also calls one of these packages
			continue
		}
		for _, address := range callers[function] {
			if above := ps.aboveWrite(framesAt(address)); above != nil {
				climb(above[0].Callee(), above)
			}
		}
	}
	return graph
}

// aboveWrite returns a stack from the first frame of the program on, if that frame calls one of diskWrites, or else nil.
func (ps *places) aboveWrite(stack []symbols.Frame) []symbols.Frame {
	first := slices.IndexFunc(stack, func(f symbols.Frame) bool { return !ps.isSystem(f) })
	if first < 0 {
		return nil
	}
	callee := stack[first].Callee()
	if pkg := symbols.PackageOf(callee); !slices.Contains(diskWrites[pkg], strings.TrimPrefix(callee, pkg+".")) {
		return nil
	}
	return stack[first:]
}

// isSystem reports whether a frame is in the standard library or in package unix. It asks the file, because an inlined
// closure has the package of its new caller.
func (ps *places) isSystem(f symbols.Frame) bool {
	const generated = "<autogenerated>"
	pkg := symbols.PackageOf(f.Function)
	return pkg == packageUnix || !ps.inModule(pkg) || f.File != generated && !hasFile(ps.modules, f.File)
}

// hasFile reports whether a path, as -trimpath writes it, is in one of the modules.
func hasFile(modules []string, file string) bool {
	return slices.ContainsFunc(modules, func(module string) bool {
		rest, ok := strings.CutPrefix(file, module)
		return ok && strings.IndexAny(rest, "/@") == 0
	})
}

// writerName returns Writer.Name, or "" for another module and for a wrapper. All inlined copies of a function have one name.
func (ps *places) writerName(f symbols.Frame) string {
	switch {
	case !hasFile(ps.ownModules, f.File), symbols.IsGoWrapper(f.Function), symbols.IsDeferWrapper(f.Function):
		return ""
	case symbols.IsClosure(f.Function):
		return fmt.Sprintf("the closure at %s:%d", path.Base(f.File), f.FirstLine())
	}
	return symbols.ShortName(f.Function)
}

// nearest returns the direct writers, then their callers, and so on. The result is not nil.
func (g writeGraph) nearest() []Writer {
	writers, taken := []Writer{}, map[string]bool{}
	isForeign := func(callee string) bool { return g[callee] == nil }
	isNearer := func(callee string) bool { return isForeign(callee) || taken[callee] }
	for len(writers) < mostWriters {
		var level []Writer
		for name, callees := range g {
			if !taken[name] && slices.ContainsFunc(callees, isNearer) {
				own := slices.DeleteFunc(slices.Clone(callees), isForeign)
				level = append(level, Writer{Name: name, Direct: len(callees) - len(own), Callees: own, all: callees})
			}
		}
		if level == nil {
			break
		}
		slices.SortFunc(level, func(a, b Writer) int { return cmp.Or(len(g[b.Name])-len(g[a.Name]), strings.Compare(a.Name, b.Name)) })
		for _, w := range level {
			taken[w.Name] = true
		}
		writers = append(writers, level...)
	}
	return writers[:min(len(writers), mostWriters)]
}
