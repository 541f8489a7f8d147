package clusterfile

// Steps capture values, and processes and later steps wait for them. This file refuses a value that would never come.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// sampleValue stands for a value that only a run knows. It is a number, and it is base64.
const sampleValue = "1234"

// Capture names a value that a step has captured. Server is 0 if that step runs once for the cluster.
type Capture struct {
	Server sim.ProcID
	Name   string
}

const wordCaptured = "captured"

// NotCaptured is the error for the name of a value that no step has captured so far.
type NotCaptured struct {
	name    string
	nearest string
}

func (e NotCaptured) Error() string {
	if e.nearest == e.name {
		return fmt.Sprintf("${captured %s}: each server has its own, so only servers can use it; capture it in a step with when = \"once\"", e.name)
	} else if e.nearest != "" {
		return fmt.Sprintf("${captured %s}: no earlier [[step]] captures that name; did you mean %s?", e.name, e.nearest)
	}
	return fmt.Sprintf(`${captured %s}: no earlier [[step]] has a key like capture = { %[1]s = "field" }`, e.name)
}

func (p Place) captured(name string) (string, error) {
	for _, server := range []sim.ProcID{p.Proc, 0} {
		if value, has := p.Captured[Capture{Server: server, Name: name}]; has {
			return value, nil
		}
	}
	var names []string
	for c := range p.Captured {
		names = append(names, c.Name)
	}
	slices.Sort(names)
	return "", NotCaptured{name: name, nearest: sim.Nearest(name, names)}
}

// Lacks returns the NotCaptured of the first text that has one, or nil.
func (p Place) Lacks(texts []string) error {
	for _, text := range texts {
		if _, err := p.Expand(text); errors.As(err, new(NotCaptured)) {
			return err
		}
	}
	return nil
}

// TextsOfStart returns the texts with placeholders that a process needs for its start.
func (r *Role) TextsOfStart() []string {
	return slices.Concat(r.Args, valuesOfPairs(r.Env), valuesOfPairs(r.Files), []string{r.LeadsLog, r.LeadsTerm})
}

// Texts returns those of a step that have placeholders.
func (s *Step) Texts() []string {
	texts := slices.Concat(s.Args, valuesOfPairs(s.Env))
	for _, name := range s.Request.Placeholders() {
		texts = append(texts, "${"+name+"}")
	}
	return texts
}

func valuesOfPairs(pairs []Pair) (values []string) {
	for _, p := range pairs {
		values = append(values, p.Value)
	}
	return values
}

// noteCaptures lets the placeholders of later tables use the values of some steps.
func (f *File) noteCaptures(steps []table) {
	f.captures = map[Capture]string{}
	for _, t := range steps {
		isOnce := strings.EqualFold(strings.TrimSpace(t.text(keyWhen.name, "")), string(Once))
		for _, name := range keyCapture.read(t).keys() {
			for server := range sim.ProcID(maxServers + 1) {
				if isOnce == (server == 0) {
					f.captures[Capture{Server: server, Name: strings.ToLower(name)}] = sampleValue
				}
			}
		}
	}
}

// hideOwnCaptures leaves only the values for the cluster to later tables, and returns the way back.
func (f *File) hideOwnCaptures() (restore func()) {
	all := f.captures
	f.captures = maps.Clone(all)
	maps.DeleteFunc(f.captures, func(c Capture, _ string) bool { return c.Server != 0 && c.Server != maxServers }) // NotCaptured needs the names
	return func() { f.captures = all }
}

// checkCaptures follows the values through the steps, for each number of servers.
func (f *File) checkCaptures(file table) {
	if file.err != nil || len(f.Steps) == 0 {
		return
	}
	beforeSteps := f.TrialPlace()
	beforeSteps.Captured = nil
	for _, r := range f.Servers {
		if beforeSteps.Lacks([]string{r.Formed.Log}) != nil {
			file.failAt(file.find(r.Line, func(line string) bool { return strings.Contains(line, KeyFormed) }), "server.formed: must not have a captured value")
		}
	}
	for _, count := range f.ServerCounts() {
		p := f.TrialPlace()
		p.Servers, p.AnyKind, p.Captured = f.Lineup(count), false, map[Capture]string{}
		var line int
		var who sim.ProcID
		var lacks error
		for known := -1; len(p.Captured) > known; {
			known = len(p.Captured)
			line, who, lacks = f.trySteps(p)
		}
		if missing, isMissing := errors.AsType[NotCaptured](lacks); isMissing {
			at := file.find(line, func(line string) bool { return strings.Contains(strings.ToLower(line), wordCaptured+" "+missing.name) })
			file.failAt(at, "${captured %s}: %s would wait for it for ever, because the step that captures it is for other servers, or needs this one first",
				missing.name, stage.NameOf(who))
		}
	}
}

// trySteps adds the values of the steps that can run to a place. It returns the first table that lacks one, and its server.
func (f *File) trySteps(p Place) (line int, who sim.ProcID, lacks error) {
	has := func(tableLine int, texts []string) bool {
		err := p.Lacks(texts)
		if lacks == nil {
			line, who, lacks = tableLine, p.Proc, err
		}
		return err == nil
	}
	for at, r := range p.Servers {
		p.Proc = sim.ProcID(at + 1)
		starts := has(r.Line, r.TextsOfStart())
		for _, s := range f.Steps {
			owner := p.Proc
			if s.When == Once {
				owner = 0
			}
			if !s.RunsFor(p.Proc, r) || s.When == Once && f.FirstFor(s, len(p.Servers)) != p.Proc {
				continue
			} else if !starts && s.When != BeforeFirstStart || !has(s.Line, s.Texts()) {
				break
			}
			for _, c := range s.Capture {
				p.Captured[Capture{Server: owner, Name: c.Key}] = sampleValue
			}
		}
	}
	return line, who, lacks
}
