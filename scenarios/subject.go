package scenarios

// This file names the code that a scenario tests. All Raft cores share the names of their scenarios, so a seed file must name its core.

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/corename"
	"raftsim/raft"
	"raftsim/raft/server"
	"raftsim/sim"
)

// coreComment begins the line of case.toml that names the core.
const coreComment = "# core:"

// These are the names of cores without a package.
const builtinCore, unnamedCore = "built-in", "own"

// core returns the name of the function NewCore, or for a closure the type of its cores, or one of the two other names.
// It returns "" for another protocol.
func (s *Scenario) core() string {
	switch {
	case s.Protocol != nil:
		return ""
	case s.NewCore == nil, corename.Of(s.NewCore) == corename.Of(server.NewRaft):
		return builtinCore
	case corename.Of(s.NewCore) != "":
		return corename.Of(s.NewCore)
	}
	return cmp.Or(s.typeOfCore(), unnamedCore)
}

// typeOfCore returns the name of the type of the cores, or "".
func (s *Scenario) typeOfCore() string {
	if s.NewCore == nil || s.coreType == nil {
		return ""
	}
	return s.coreType()
}

// sampleType names the type of the cores, or that of their adapters. It makes a core that never runs.
func (s *Scenario) sampleType() (string, error) {
	cfg := raft.Config{ID: 1, ElectionTimeout: time.Second, HeartbeatInterval: time.Second / 10}
	core, err := s.NewCore(cfg.WithDefaults(), 0, raft.InitialState{ConfState: raft.ConfState{Voters: []uint64{1, 2, 3}}, Incarnation: 1})
	if driven, ok := core.(server.Driven); ok {
		return corename.OfType(driven.Adapter()), err
	}
	return corename.OfType(core), err
}

// Tested returns the subject and the promises of a scenario, for replays and stores. identity is that of a finding, or "".
func (s *Scenario) Tested(identity string) *evidence.Tested {
	if system, ok := s.Protocol.(evidence.System); ok {
		return system.Tested(identity)
	}
	t := evidence.OfAbilities(s.declaration())
	for _, name := range namesOf(s.core()) {
		t.AddSubject(name)
	}
	return t
}

// checkCore refuses the file of another core. It sets f.Core, f.Abilities and f.Undeclared.
func (p *fileParser) checkCore(s *Scenario, f *SeedFile) error {
	at := p.first[sectionCase] - 1
	for line := range strings.Lines(p.text[sectionCase]) {
		at++
		if names, ok := strings.CutPrefix(strings.TrimSpace(line), undeclaredComment); ok {
			f.Undeclared = strings.Fields(names)
		}
		if names, ok := strings.CutPrefix(strings.TrimSpace(line), abilitiesComment); ok {
			f.Abilities = strings.Fields(names)
			if name, isUnknown := unknownAbility(f.Abilities); isUnknown {
				return p.fail(at, "%.40q is not a field of server.Abilities: the line must be like %q", name, abilitiesComment+" Snapshots Transfer")
			}
		}
		name, isCore := strings.CutPrefix(strings.TrimSpace(line), coreComment)
		if !isCore || s.core() == "" {
			continue
		}
		f.Core = strings.TrimSpace(name)
		if s.mayHaveCore(f.Core) {
			continue
		}
		command := "simrun"
		if f.Core != builtinCore {
			command = f.Command()
		}
		return p.fail(at, "the file is for %s, but this program has %s: use %s, or write %q to run it here",
			coreWords(f.Core), coreWords(s.core()), sim.Printable(command), coreComment+" "+s.core())
	}
	return nil
}

// namesOf returns the name of a core, and the less exact ones that fit it too.
func namesOf(core string) []string {
	if pkg, _, hasType := strings.CutLast(core, "."); hasType {
		return []string{core, pkg, unnamedCore}
	}
	return strings.Fields(core)
}

func (s *Scenario) mayHaveCore(recorded string) bool {
	return slices.Contains(namesOf(s.core()), recorded) || recorded != "" && recorded == s.typeOfCore()
}

func coreWords(core string) string {
	switch core {
	case builtinCore:
		return "the built-in Raft"
	case unnamedCore:
		return "a Raft core of its own"
	}
	return "the Raft core " + sim.Printable(core)
}

// Command returns the command that the part for people gives for a replay, or a description if it gives none. It is only for messages.
func (f *SeedFile) Command() string {
	for _, title := range []string{"reproduce:", "go test:"} {
		if _, rest, found := strings.Cut(f.Human, "\n  "+title); found {
			line, _, _ := strings.Cut(rest, "\n")
			program, _, _ := strings.Cut(line, " replay ")
			return strings.TrimSpace(program)
		}
	}
	return "the program that has written the file"
}
