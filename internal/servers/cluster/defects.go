package cluster

import (
	"debug/buildinfo"

	"raftsim/checker"
	"raftsim/internal/engine/program"
	"raftsim/internal/run/contract"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/defects"
)

// pointToDefects adds a note to each violation that looks like a listed defect of the servers' Raft library. The detail stays
// the same, because lists of known violations match it.
func (w *world) pointToDefects(o *contract.Outcome) {
	for i := range o.Violations {
		v := &o.Violations[i]
		f := defects.Finding{Violation: *v, Servers: len(w.servers()), LostPower: o.Counts.PowerLosses > 0, RanInOldRead: w.ranInOldRead(v)}
		for _, n := range w.servers() {
			if isAbout(v, n.Proc) {
				w.programs.addCode(&f, n.role)
				f.Ran = append(f.Ran, n.raft.ranIn(0, v.Step)...)
			}
		}
		f.Logged = w.logged.TemplatesUntil(v.Step)
		if hint := f.Hint(); hint != "" {
			v.Limitations += hint + "\n"
		}
	}
}

// ranInOldRead returns defects.Finding.RanInOldRead. The server must not have led again during the read.
func (w *world) ranInOldRead(v *checker.Violation) []string {
	read, found := w.workload.WrongRead(v)
	if !found || !w.leaders.WasDeposed(read.Server, read.Began, read.Ended) {
		return nil
	}
	return w.node(read.Server).raft.ranIn(read.Began, read.Ended)
}

// addCode adds the libraries and modules of a kind of server. The programs of older cases do not list their libraries, so there
// each module may be one.
func (s *System) addCode(f *defects.Finding, r *clusterfile.Role) {
	f.Libraries = append(f.Libraries, s.librariesOf(r)...)
	if len(f.Libraries) == 0 && !s.runtime1 {
		return
	}
	info, err := buildinfo.ReadFile(s.binaries[r][0].Path)
	if err != nil {
		return
	}
	for _, module := range info.Deps {
		f.Modules = append(f.Modules, module.Path)
		if s.runtime1 {
			f.Libraries = append(f.Libraries, program.RaftLibrary{Path: module.Path, Version: module.Version})
		}
	}
}
