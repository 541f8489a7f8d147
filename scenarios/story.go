package scenarios

import (
	"embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/run/counters"
	"raftsim/sim"
)

// A story is a scenario with the same case for every seed: a calm world and a few disturbances that
// cause one situation. People read it to see how a cluster behaves. Each story is a file in the
// folder stories with the name of its scenario:
//
//	One sentence: what the scenario shows.
//
//	More text for people.
//	-- case.toml --
//	the options that differ from storyOptions
//	-- overrides --
//	the disturbances, one a line, as in seed files
//	-- situations --
//	the situations that must occur in its run, one a line
//
// RunOptions.Narrator tells the events of the run.

//go:embed stories
var storyFiles embed.FS

const (
	storyFolder       = "stories"
	storyEnding       = ".story"
	sectionSituations = "situations"
)

// Story is the content of a story's file.
type Story struct {
	Text       string // for people; the first line is the Doc of the scenario
	Case       *Case
	Situations []counters.Situation // must occur in the run of the case
}

// storyOptions returns the defaults for stories: three servers, with the first one as leader from
// the start, and one client on one key. Until the faults end, the client does only the operations
// in the overrides.
func storyOptions() Options {
	o := Defaults()
	o.Cluster.InitialLeader = 1
	o.Workload.Clients, o.Workload.Keys = 1, 1
	o.Workload.Pause = time.Hour
	return o
}

// stories returns the scenarios in the folder, sorted by name.
func stories() (all []Scenario) {
	files, err := storyFiles.ReadDir(storyFolder)
	if err != nil {
		panic("scenarios: the stories are part of the program: " + err.Error())
	}
	for _, f := range files {
		name, ok := strings.CutSuffix(f.Name(), storyEnding)
		if !ok {
			continue
		}
		sentence, _, _ := strings.Cut(storyText(name), "\n")
		all = append(all, Scenario{Name: name, Doc: sentence, Story: true, Make: func(uint64) *Case {
			s, err := ReadStory(name)
			if err != nil {
				panic("scenarios: " + err.Error())
			}
			return s.Case
		}})
	}
	return all
}

func storyText(name string) string {
	text, err := storyFiles.ReadFile(storyFolder + "/" + name + storyEnding)
	if err != nil {
		return ""
	}
	return string(text)
}

// ReadStory returns a built-in story by name.
func ReadStory(name string) (*Story, error) {
	text := storyText(name)
	if text == "" {
		return nil, fmt.Errorf("unknown story %q", name)
	}
	return parseStory(name, []byte(text))
}

// parseStory parses a story strictly, like a seed file.
func parseStory(name string, data []byte) (*Story, error) {
	p := &fileParser{name: storyFolder + "/" + name + storyEnding, kind: "story", needs: []string{sectionCase, sectionOverrides, sectionSituations}}
	if err := p.read(data); err != nil {
		return nil, err
	}
	s := &Story{Text: p.human, Case: &Case{Scenario: name, Options: storyOptions()}}
	if err := p.decode(sectionCase, &s.Case.Options); err != nil {
		return nil, err
	}
	if err := s.Case.Options.Validate(); err != nil {
		key := ""
		if oe, ok := err.(*OptionError); ok {
			key = oe.Key
		}
		return nil, p.fail(p.lineOf(sectionCase, key), "%v", err)
	}
	raft := new(Scenario)
	v, err := raft.newVocabulary()
	if err != nil {
		return nil, err
	}
	if err := p.parseOverrides(v, raft, s.Case); err != nil {
		return nil, err
	}
	sim.SortDisturbances(s.Case.Overrides)
	s.Situations, err = p.parseSituations()
	return s, err
}

func (p *fileParser) parseSituations() (found []counters.Situation, err error) {
	all := counters.Situations()
	var names []string
	for i := range all {
		names = append(names, all[i].Name)
	}
	for i, line := range strings.Split(p.text[sectionSituations], "\n") {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		at := slices.Index(names, line)
		if at < 0 {
			return nil, p.fail(p.first[sectionSituations]+i, "unknown situation %q: did you mean %q?", line, sim.Nearest(line, names))
		}
		found = append(found, counters.Situation(at))
	}
	return found, nil
}
