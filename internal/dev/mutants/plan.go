package main

import (
	"fmt"
	"path/filepath"
	"slices"

	"raftsim/internal/dev/requirements"
)

// hunt is the search for one bug.
type hunt struct {
	name     string
	patch    string // its file
	scenario string
	set      []string // options of the scenario
	rules    []string // the properties and rules that catch the bug; empty if the test does
	test     requirements.Test
}

// counts reports whether a violation of the rule catches the bug.
func (h hunt) counts(rule string) bool {
	return slices.Contains(h.rules, rule) || slices.Contains(h.rules, propertyOf(rule))
}

func huntOf(p *patch) hunt {
	return hunt{name: p.name, patch: p.file, scenario: p.scenario, rules: p.violates, test: p.test}
}

// huntsOfPatches plans a hunt for each file. Without files, it takes the planted bugs that hunts must catch.
func huntsOfPatches(root string, files []string) (hunts []hunt, err error) {
	patches, err := readPatches(files)
	if len(files) == 0 {
		patches, err = allPatches(root)
		patches = slices.DeleteFunc(patches, func(p *patch) bool { return p.missed != "" })
	}
	for _, p := range patches {
		hunts = append(hunts, huntOf(p))
	}
	return hunts, err
}

// huntsOfRequirements plans a hunt for each of these rows of the table of requirements, or for all.
func huntsOfRequirements(root string, ids []string) (hunts []hunt, err error) {
	rows, err := requirements.Read(root)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if !slices.ContainsFunc(rows, func(r requirements.Requirement) bool { return r.ID == id }) {
			return nil, fmt.Errorf("%s has no requirement %q", requirements.File, id)
		}
	}
	for _, r := range rows {
		if len(ids) > 0 && !slices.Contains(ids, r.ID) {
			continue
		}
		h, err := huntOfRequirement(root, r)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", requirements.File, r.Line, err)
		}
		hunts = append(hunts, h)
	}
	return hunts, nil
}

// huntOfRequirement refuses a row whose judge is not among those of its patch.
func huntOfRequirement(root string, r requirements.Requirement) (hunt, error) {
	p, err := readPatch(filepath.Join(root, patchFolder, r.Patch+".patch"))
	if err != nil {
		return hunt{}, err
	}
	rule := r.Judge.Signature
	if p.test != r.Judge.Test || rule != "" && !huntOf(p).counts(rule) {
		return hunt{}, fmt.Errorf("the header of %s does not name the judge %s", p.name, r.Judge)
	}
	h := hunt{name: r.ID + " " + p.name, patch: p.file, scenario: r.Scenario, set: r.Set, test: p.test}
	if rule != "" {
		h.rules, err = parseRules(rule)
	}
	return h, err
}
