package scenarios

import (
	"slices"
	"strings"
)

// engines are the values of workload.application that need simrun-hosted, with the command that runs their files.
var engines = map[string]struct{ runs, command string }{
	"native": {"the native servers of a cluster.toml", "simrun-hosted --cluster cluster.toml"},
	"hosted": {"a WebAssembly program", "simrun-hosted --program FOLDER"},
}

// checkEngine refuses a file that is for another command, and names that command.
func (p *fileParser) checkEngine(cat *Catalogue, application string) error {
	runs := func(list []Scenario) bool {
		return slices.ContainsFunc(list, func(s Scenario) bool { return s.replicated() == application })
	}
	engine, known := engines[application]
	_, hosts := engines[cat.scenarios[0].replicated()]
	line := p.lineOf(sectionCase, "workload.application")
	switch {
	case runs(cat.scenarios):
	case known:
		return p.fail(line, "the file is for %s: use %s", engine.runs, engine.command)
	case hosts && runs(Builtin()) && slices.ContainsFunc(keyLines(p.text[sectionCase]), func(l keyLine) bool { return l.key == "workload.application" }):
		return p.fail(line, "the file is for the built-in application %q: use simrun", application)
	}
	return nil
}

// FormatSeedFile is like SeedFile.Format, but leaves out the options that the system of the case does not use.
// They have their defaults.
func (c *Catalogue) FormatSeedFile(f *SeedFile) ([]byte, error) {
	s, err := c.Lookup(f.Case.Scenario)
	if err != nil {
		return nil, err
	}
	var keys []string
	if s.Protocol != nil { // Raft takes all options
		d, _ := c.Describe(s.Name)
		for _, o := range d.Options {
			keys = append(keys, o.Key)
		}
		for _, d := range f.Case.Options.Differences() {
			keys = append(keys, d.Key)
		}
	}
	v, err := c.Vocabulary(s.Name)
	if err != nil {
		return nil, err
	}
	return f.format(v, keys)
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
