package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"raftsim/checker"
	"raftsim/internal/dev/requirements"
	"raftsim/internal/tools/campaign"
)

const (
	patchFolder     = "testdata/mutants"
	defaultScenario = "mixed"
)

// patch is a file with a diff, as git diff writes it. Lines before the diff describe its bug:
//
//	violates: ES, DUR/vote-not-on-disk
//	title: a server votes twice in a term
//	source: paper section 5.2
//	scenario: crashes
//	note: a remark for the reader
//
// If no run can show the bug, the header names a Go test in place of the properties and rules:
//
//	test: go test ./raft -run TestProfiles
//
// A line "missed: TEXT" says that hunts do not catch the bug, and how long they have tried.
type patch struct {
	file     string
	name     string   // of the file, without its ending
	violates []string // properties and rules
	test     requirements.Test
	title    string
	source   string
	scenario string
	missed   string
}

// allPatches reads the planted bugs of the repository at root.
func allPatches(root string) ([]*patch, error) {
	files, err := filepath.Glob(filepath.Join(root, patchFolder, "*.patch"))
	if len(files) == 0 {
		return nil, cmp.Or(err, errors.New(patchFolder+" has no patch"))
	}
	return readPatches(files)
}

func readPatches(files []string) (all []*patch, err error) {
	for _, file := range files {
		p, err := readPatch(file)
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}

// readPatch reads the header of a patch. Only git reads its diff.
func readPatch(file string) (*patch, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	p := &patch{file: file, name: strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)), scenario: defaultScenario}
	for i, line := range strings.Split(string(text), "\n") {
		if strings.HasPrefix(line, "diff ") || strings.HasPrefix(line, "--- ") {
			break
		}
		if err := p.readLine(strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
		}
	}
	if hasTest := p.test != (requirements.Test{}); hasTest == (len(p.violates) > 0) {
		return nil, fmt.Errorf("%s: a line before the diff must say what the bug breaks, with either \"violates:\" or \"test:\"", file)
	}
	return p, nil
}

func (p *patch) readLine(line string) (err error) {
	key, value, _ := strings.Cut(line, ": ")
	switch key {
	case "", "note":
	case "violates":
		p.violates, err = parseRules(value)
	case "test":
		p.test, err = requirements.ParseTest(value)
	case "title":
		p.title = value
	case "source":
		p.source = value
	case "scenario":
		p.scenario = value
	case "missed":
		p.missed = value
	default:
		err = fmt.Errorf("unknown key %q: one of violates, test, title, source, scenario, missed, note", key)
	}
	return err
}

// parseRules reads a list of properties and rules. They must exist, or a hunt would wait for them in vain.
func parseRules(list string) (rules []string, err error) {
	for rule := range strings.SplitSeq(list, ",") {
		rule = strings.TrimSpace(rule)
		if _, known := checker.ParseProperty(propertyOf(rule)); !known {
			return nil, fmt.Errorf("unknown property %q", propertyOf(rule))
		}
		if err := campaign.CheckRule(nil, rule); err != nil {
			return nil, err
		}
		rules = append(rules, rule)
	}
	return rules, nil
}

func propertyOf(rule string) string {
	property, _, _ := strings.Cut(rule, "/")
	return property
}
