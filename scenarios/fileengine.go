package scenarios

import (
	"slices"
	"strings"

	"raftsim/internal/past/webassembly"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/run/tomlfile"
)

// checkEngine refuses a file that is for another command, and names that command.
func (p *fileParser) checkEngine(cat *Catalogue, c *Case) error {
	application := c.Options.Workload.Application
	runs := func(list []Scenario) bool {
		return slices.ContainsFunc(list, func(s Scenario) bool { return s.replicated() == application })
	}
	own := cat.scenarios[0].replicated()
	hasPrograms := own == seedflags.RealServers || own == seedflags.GoTest
	line := p.lineOf(sectionCase, "workload.application")
	switch {
	case runs(cat.scenarios):
	case application == seedflags.RealServers:
		return &seedflags.NeedsCluster{Err: p.fail(line, "the file is for the real servers of a cluster.toml: use simrun --cluster cluster.toml")}
	case application == seedflags.GoTest:
		return &seedflags.NeedsCluster{Err: p.fail(line, "the file is for the Go tests of a package: use simrun")}
	case application == webassembly.Application:
		return p.readWebAssembly(c)
	case hasPrograms && runs(Builtin()) && tomlfile.KeysOf(p.text[sectionCase]).Lines("workload.application", tomlfile.Value) != nil:
		return p.fail(line, "the file is for the built-in application %q: use simrun without --cluster", application)
	}
	return nil
}

// readWebAssembly returns a *webassembly.SeedFile, unless the file is corrupted.
func (p *fileParser) readWebAssembly(c *Case) error {
	f := &webassembly.SeedFile{Err: p.fail(0, "%s", webassembly.Problem), Text: printableLines(p.whole), Scenario: c.Scenario, Seed: FormatSeed(c.Seed)}
	if _, expects := p.text[sectionExpect]; !expects {
		return f
	}
	e, err := p.parseExpect()
	if err != nil {
		return err
	}
	f.Verdict, f.Signature, f.Identity, f.Digest = e.Verdict.String(), e.Signature, e.Identity, FormatDigest(e.Digest)
	return f
}

// FormatSeedFile is like SeedFile.Format, but leaves out the options that the system of the case does not use.
// They have their defaults. A case without random faults, such as a shrunk one, has only its application and the options
// that differ from Defaults.
func (c *Catalogue) FormatSeedFile(f *SeedFile) ([]byte, error) {
	s, err := c.Lookup(f.Case.Scenario)
	if err != nil {
		return nil, err
	}
	var keys []string
	switch {
	case !f.Case.Base.Noisy:
		keys = []string{"workload.application"} // checkEngine names the right command by it
	case s.Protocol != nil: // Raft takes all options
		d, _ := c.Describe(s.Name)
		for _, o := range d.Options {
			keys = append(keys, o.Key)
		}
	}
	if keys != nil {
		for _, d := range f.Case.Options.Differences() {
			keys = append(keys, d.Key)
		}
	}
	v, err := c.Vocabulary(s.Name)
	if err != nil {
		return nil, err
	}
	named := *f
	named.Core = s.core()
	named.Abilities, named.Undeclared = s.declaration()
	return named.format(v, keys, stated(s.protocol()).Flags)
}

// withOptions returns a case.toml with only these options, and without the tables that become empty.
func withOptions(text string, keys []string) []byte {
	tables := strings.Split(text, "\n[")
	kept := []byte(tables[0])
	for _, table := range tables[1:] {
		name, lines, _ := strings.Cut(table, "]\n")
		head := "\n[" + name + "]\n"
		for line := range strings.Lines(lines) {
			if key, _, _ := strings.Cut(line, " = "); slices.Contains(keys, name+"."+key) {
				kept, head = append(kept, head+line...), ""
			}
		}
	}
	return kept
}

// hasRealServers is for code that has a case and no catalogue; other code asks for [Traits]. Real servers have their own
// heartbeats and elections, and their fault window waits for the cluster.
func (o *Options) hasRealServers() bool { return o.Workload.Application == seedflags.RealServers }
