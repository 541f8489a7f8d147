package build

import (
	"bytes"
	"errors"
	"os"
	"path"
	"slices"
	"strings"

	"raftsim/internal/engine/overlay"
	"raftsim/internal/engine/program"
)

// raftPackage is a known Raft library among the dependencies.
type raftPackage struct {
	Dependency
	*overlay.HookedRaft
}

// buildWithHooks builds a program with the hooks of its Raft libraries. A library whose hooks do not compile stays unchanged.
func (b *builder) buildWithHooks() (*program.Executable, error) {
	var libraries []raftPackage
	for _, d := range b.listed.dependencies() {
		if hooked := overlay.Raft(d.Dir, d.GoFiles); hooked != nil {
			libraries = append(libraries, raftPackage{d, hooked})
		}
	}
	for {
		hooked := slices.DeleteFunc(slices.Clone(libraries), func(l raftPackage) bool { return l.Files == nil })
		var changes []changedPackage
		for _, l := range hooked {
			changes = append(changes, changedPackage{l.Dependency, l.Files})
		}
		attempt := *b
		built, err := attempt.buildWith(changes)
		if err == nil {
			built.Hooked = len(hooked) > 0
			return built, listRaft(built, libraries)
		}
		if len(hooked) == 0 || b.ctx.Err() != nil || isOfMachine(err) {
			return nil, err
		}
		named := slices.IndexFunc(hooked, func(l raftPackage) bool { return strings.Contains(err.Error(), "# "+l.ImportPath+"\n") })
		l := hooked[max(named, 0)]
		l.Files, l.Frequent, l.Misfit = nil, false, errors.New("it does not compile with raftsim's changes")
	}
}

// isOfMachine reports whether a build has lacked memory or space. That must not decide which program a source gives.
func isOfMachine(err error) bool {
	return slices.ContainsFunc([]string{"signal: ", "no space left", "out of memory", "cannot allocate"}, func(words string) bool {
		return strings.Contains(err.Error(), words)
	})
}

// listRaft lists the libraries with which a program can create a node. The linker keeps only the names of functions that are called.
func listRaft(built *program.Executable, libraries []raftPackage) error {
	if len(libraries) == 0 {
		return nil
	}
	code, err := os.ReadFile(built.Path)
	for _, l := range libraries {
		above, last := path.Split(l.ImportPath)
		has := func(function string) bool {
			return bytes.Contains(code, []byte("\x00"+above+strings.ReplaceAll(last, ".", "%2e")+"."+function+"\x00"))
		}
		if !has(l.Constructor) {
			continue
		}
		listed := program.RaftLibrary{Path: l.ImportPath, Reports: l.Files != nil, Frequent: l.Frequent}
		if l.ImportPath == l.Module.Path || path.Base(l.Module.Path) == "etcd" {
			listed.Version = l.Module.release()
		}
		if l.Misfit != nil {
			listed.Misfit = l.Misfit.Error()
		}
		built.Raft = append(built.Raft, listed)
	}
	return err
}
