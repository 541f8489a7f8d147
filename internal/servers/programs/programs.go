// Package programs builds the programs of a cluster.toml, or takes them from a bundle. It also names them: by hashes for seed files and
// stores, by their origin, and by the flags that select them. It makes no runs.
package programs

import (
	"context"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/check/names"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
	"raftsim/internal/run/origin"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/defects"
)

// Set is a cluster.toml with its flags and its programs.
type Set struct {
	// Progress is called during a long build, with the name of its table. It may be nil.
	Progress func(name string, p build.Progress)

	File       *clusterfile.File
	ServerArgs []string // follow the own arguments of each server

	supplier     supplier                               // nil without a bundle
	pathFlag     []string                               // see RememberPath
	selected     string                                 // the subject that a variable has selected, or ""
	binaries     map[*clusterfile.Role][]*native.Binary // nil before Compile
	uncovered    map[*native.Binary]string              // see hashUncovered
	bulkBinary   *native.Binary                         // nil if each bulk client is a process
	stepBinaries map[*clusterfile.Step]*native.Binary
	types        map[*clusterfile.Types]string // the files for the clients of gRPC
	build        string
	origin       origin.Origin
	stop         *native.Stop // nil without a debugger

	outerGodebug bool           // of binaries; see variants.go
	twoGodebugs  bool           // some program depends on outerGodebug
	hasHooks     bool           // some program has hooks in a Raft library
	others       *otherVariants // nil before Compile

	deferred func() (*Set, error) // if not nil, binaries lacks the upgrades; see DeferUpgrades
}

// New returns the set of a file. Each server gets serverArgs after its own arguments. They may
// have placeholders.
func New(f *clusterfile.File, serverArgs ...string) (*Set, error) {
	for _, argument := range serverArgs {
		trial := f.TrialPlace()
		trial.Servers, trial.AnyKind = f.Servers, false
		if _, err := trial.Expand(argument); err != nil {
			return nil, err
		}
	}
	return &Set{File: f, ServerArgs: serverArgs}, nil
}

// Compile builds all programs. Only runs need them.
func (s *Set) Compile(ctx context.Context) error {
	if err := native.Supported(); err != nil {
		return err
	}
	if err := s.describeTypes(ctx); err != nil {
		return err
	}
	if err := s.moveCover(ctx); err != nil {
		return err
	}
	if err := s.compilePrograms(ctx); err != nil {
		return err
	}
	if err := s.hashUncovered(ctx); err != nil {
		return err
	}
	s.settleVersions()
	s.readOrigin()
	s.others = new(otherVariants)
	return nil
}

func (s *Set) compilePrograms(ctx context.Context) error {
	f, binaries := s.File, make(map[*clusterfile.Role][]*native.Binary)
	// Clients come first, so that a mistake in one shows before the long build of a server.
	clients := slices.IndexFunc(f.Roles, func(r *clusterfile.Role) bool { return r == f.Clients[0] })
	for _, r := range slices.Concat(f.Roles[clients:], f.Roles[:clients]) {
		if r.Requests != nil {
			if err := s.setModule(&r.Builds[0], r.Requests); err != nil {
				return err
			}
		}
		for _, source := range r.Builds {
			source.Debug = s.mayStop(r)
			source.Unoptimized = source.Debug && s.stop.WantsVariables()
			b, err := s.compile(ctx, r.Name, withHooks(f, r, source))
			if err != nil {
				return fmt.Errorf("%s:%d: %s: %w", f.Path, r.Line, r.Name, err)
			}
			binaries[r] = append(binaries[r], b)
			if s.deferred != nil {
				break
			}
		}
	}
	ofSteps, err := s.compileSteps(ctx)
	if err != nil {
		return err
	}
	if err := s.compileBulk(ctx); err != nil {
		return err
	}
	s.Adopt(binaries, ofSteps)
	return nil
}

func (s *Set) hashOfBuild() string {
	f, all := s.File, sha256.New()
	s.hashCommands(all)
	for _, types := range slices.Sorted(maps.Values(s.types)) {
		fmt.Fprint(all, types)
	}
	for _, r := range f.Roles {
		for _, b := range s.binaries[r] {
			fmt.Fprintln(all, b.Hash)
		}
		fmt.Fprintf(all, "%q %q %q %q %d %q %q %v %v %q\n", r.Name, r.Args, r.Env, r.Files, r.ReadyPort, r.ReadyLog, r.LeadsLog, r.Restart, r.MayExit.Always, r.GivesUp)
		for _, part := range r.MayExit.Parts {
			fmt.Fprintln(all, part)
		}
	}
	fmt.Fprintf(all, "%q %v %v %v %v %v", s.ServerArgs, f.Settings, f.Disk, f.Timeout, f.Recovery, f.Work)
	fmt.Fprint(all, f.Choices[clusterfile.FlagFaults])
	// Earlier seed files and stores have only the first part, so what it hashes must not change.
	return hex.EncodeToString(all.Sum(nil)[:8]) + "+" + s.Configuration()[:8]
}

// Adopt takes compiled programs: for each role, its builds in the order of the file.
func (s *Set) Adopt(binaries map[*clusterfile.Role][]*native.Binary, ofSteps map[*clusterfile.Step]*native.Binary) {
	s.binaries, s.stepBinaries = binaries, ofSteps
	s.build = s.hashOfBuild()
}

// Build returns the hash that seed files have, or "" before Compile. It lacks the upgrades that DeferUpgrades has left out.
func (s *Set) Build() string { return s.build }

// Of returns the builds of a role.
func (s *Set) Of(r *clusterfile.Role) []*native.Binary { return s.binaries[r] }

// OfStep returns the program of a step, or nil if that is the server's own.
func (s *Set) OfStep(step *clusterfile.Step) *native.Binary { return s.stepBinaries[step] }

// ForBulkWrites returns the one program for all bulk clients, or nil if each is a process.
func (s *Set) ForBulkWrites() *native.Binary { return s.bulkBinary }

// TypesFile returns the file with the types for a client of gRPC.
func (s *Set) TypesFile(t *clusterfile.Types) string { return s.types[t] }

// LacksHooks reports whether it is certain that no server has a known Raft library.
func (s *Set) LacksHooks() bool {
	return s.binaries != nil && s.deferred == nil && !s.hasHooks
}

// ServerPrograms returns the builds of the servers, so that known entries can follow their functions.
func (s *Set) ServerPrograms() (all []names.Program) {
	for _, r := range s.File.Roles {
		for _, b := range s.binaries[r] {
			if !slices.Contains(s.File.Clients, r) {
				all = append(all, b)
			}
		}
	}
	return all
}

// LibrariesOf returns the known Raft libraries in all builds of a kind of server.
func (s *Set) LibrariesOf(r *clusterfile.Role) (all []program.RaftLibrary) {
	for _, b := range s.binaries[r] {
		all = append(all, b.Raft...)
	}
	return all
}

// AddCode adds the libraries and modules of a kind of server.
func (s *Set) AddCode(f *defects.Finding, r *clusterfile.Role) {
	f.Libraries = append(f.Libraries, s.LibrariesOf(r)...)
	if len(f.Libraries) == 0 {
		return
	}
	info, err := buildinfo.ReadFile(s.binaries[r][0].Path)
	if err != nil {
		return
	}
	for _, module := range info.Deps {
		f.Modules = append(f.Modules, module.Path)
	}
}
