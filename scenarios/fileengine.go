package scenarios

import (
	"slices"
	"strings"

	"raftsim/internal/run/seedflags"
	"raftsim/internal/run/tomlfile"
)

// engineOf returns what runs with a value of workload.application, and the command for its files. They are ""
// for a system that is compiled into the command.
func engineOf(application string) (servers, command string) {
	switch application {
	case seedflags.RealServers:
		return "the real servers of a cluster.toml", "simrun --cluster cluster.toml"
	case seedflags.GoTest:
		return "the Go tests of a package", "simrun"
	case "hosted":
		return "a WebAssembly program", "simrun-hosted --program FOLDER"
	}
	return "", ""
}

// checkEngine refuses a file that is for another command, and names that command.
func (p *fileParser) checkEngine(cat *Catalogue, application string) error {
	runs := func(list []Scenario) bool {
		return slices.ContainsFunc(list, func(s Scenario) bool { return s.replicated() == application })
	}
	servers, command := engineOf(application)
	hosted, _ := engineOf(cat.scenarios[0].replicated())
	line := p.lineOf(sectionCase, "workload.application")
	switch {
	case runs(cat.scenarios):
	case application == seedflags.RealServers, application == seedflags.GoTest:
		return &seedflags.NeedsCluster{Err: p.fail(line, "the file is for %s: use %s", servers, command)}
	case servers != "":
		return p.fail(line, "the file is for %s: use %s", servers, command)
	case hosted != "" && runs(Builtin()) && tomlfile.KeysOf(p.text[sectionCase]).Lines("workload.application", tomlfile.Value) != nil:
		return p.fail(line, "the file is for the built-in application %q: use simrun without --cluster", application)
	}
	return nil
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
	named.Core, named.Undeclared = s.core(), s.Undeclared()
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
