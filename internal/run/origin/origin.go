// Package origin names the source and the tools from which a system under test was built. No binary, run or build identity
// depends on it. A replay calls no bug fixed while the origin shows the same source.
package origin

import (
	"strings"

	"raftsim/scenarios"
	"raftsim/sim"
)

// Origin says how to build the same programs again. Each unknown text is "".
type Origin struct {
	Commit  string `json:"commit,omitempty"`
	Changed bool   `json:"changed"`          // the source differs from that commit
	Module  string `json:"module,omitempty"` // PATH@VERSION of a downloaded server; Commit is then that of its cluster.toml
	Go      string `json:"go,omitempty"`
	Raftsim string `json:"raftsim,omitempty"`
	// Checkouts has the commits of the local modules outside that repository.
	Checkouts string `json:"checkouts,omitempty"`
	Native
}

const (
	withChanges = " with changes"
	unknown     = "unknown"
	shortCommit = 12
)

// String returns a line like "commit 0e44acb8… with changes, go1.26.1, raftsim v1.2.0", or "" for the zero value.
func (o Origin) String() string {
	if o == (Origin{}) {
		return ""
	}
	var parts []string
	if o.Module != "" {
		parts = append(parts, "module "+o.Module)
	}
	switch {
	case o.Commit == "":
		parts = append(parts, "commit "+unknown)
	case o.Changed:
		parts = append(parts, "commit "+o.Commit+withChanges)
	default:
		parts = append(parts, "commit "+o.Commit)
	}
	if o.Checkouts != "" {
		parts = append(parts, "checkouts "+o.Checkouts)
	}
	if o.Go != "" {
		parts = append(parts, o.Go)
	}
	if o.Raftsim != "" {
		parts = append(parts, "raftsim "+o.Raftsim)
	}
	for _, f := range o.fields() {
		if *f.value != "" {
			parts = append(parts, f.word+" "+*f.value)
		}
	}
	return sim.Printable(strings.Join(parts, ", "))
}

// Short is String with the start of the commit.
func (o Origin) Short() string {
	o.Commit = o.Commit[:min(shortCommit, len(o.Commit))]
	return o.String()
}

// Parse reads the result of String. It ignores the parts that a later version may add.
func Parse(line string) (o Origin) {
	for part := range strings.SplitSeq(line, ", ") {
		switch word, rest, _ := strings.Cut(part, " "); {
		case word == "module":
			o.Module = rest
		case word == "commit" && rest != unknown:
			o.Commit, o.Changed = strings.CutSuffix(rest, withChanges)
		case word == "checkouts":
			o.Checkouts = rest
		case word == "raftsim":
			o.Raftsim = rest
		case strings.HasPrefix(word, "go"):
			o.Go = part
		default:
			o.set(word, rest)
		}
	}
	return o
}

// NamesSource reports whether the origin has more than the versions of tools.
func (o Origin) NamesSource() bool { return o.Commit != "" || o.Module != "" }

// HasSourceOf reports whether two origins certainly name the same source.
func (o Origin) HasSourceOf(other Origin) bool {
	o.Go, o.Raftsim = other.Go, other.Raftsim
	return o.NamesSource() && !o.Changed && !strings.Contains(o.Checkouts, unknown) && o == other
}

// Title begins the line of a seed file. That line is in the part for people, so a commit does not make another case.
const Title = "Origin: "

// OfSeedFile returns the recorded origin. It is zero for a file of an older program.
func OfSeedFile(f *scenarios.SeedFile) (o Origin) {
	for line := range strings.Lines(f.Human) {
		if rest, ok := strings.CutPrefix(line, Title); ok {
			o = Parse(strings.TrimSpace(rest))
		}
	}
	return o
}

// compiler is a protocol that builds its programs. Their origin is zero before that.
type compiler interface{ Origin() Origin }

// OfScenarios returns the origin of the code that scenarios test: that of the first one that is built.
func OfScenarios(cat *scenarios.Catalogue, names ...string) Origin {
	for _, name := range names {
		s, err := cat.Lookup(name)
		if err != nil {
			continue
		}
		switch system, compiles := s.Protocol.(compiler); {
		case Bundled != nil:
			return Bundled.onThisMachine()
		case !compiles && cat.Build(name) != "": // it hosts a program, whose commit is not that of this one
			return Origin{Raftsim: raftsimVersion()}
		case !compiles:
			return OfProgram()
		case system.Origin() != Origin{}:
			return system.Origin()
		}
	}
	return Origin{}
}
