package main

import (
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/requirements"
	"raftsim/scenarios"
)

func newWorkshop(t *testing.T) *workshop {
	t.Helper()
	w, err := openWorkshop(root)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.close)
	return w
}

// Each planted bug applies to today's tree, and names a scenario or a Go test that exists.
func TestPatchesApply(t *testing.T) {
	w, builtin := newWorkshop(t), scenarios.Builtin()
	for _, p := range plantedBugs(t) {
		if _, err := w.apply(t.Context(), p.file); err != nil {
			t.Error(err)
		}
		if p.title == "" || p.source == "" {
			t.Errorf("%s lacks title: or source:", p.name)
		}
		if !slices.ContainsFunc(builtin, func(s scenarios.Scenario) bool { return s.Name == p.scenario }) {
			t.Errorf("%s: unknown scenario %q", p.name, p.scenario)
		}
		if len(p.violates) == 0 && !exists(t, p.test) {
			t.Errorf("%s: %s has no test %s", p.name, p.test.Package, p.test.Name)
		}
	}
}

func exists(t *testing.T, test requirements.Test) bool {
	files, _ := filepath.Glob(filepath.Join(root, test.Package, "*_test.go")) // the pattern is valid
	return slices.ContainsFunc(files, func(file string) bool { return strings.Contains(readText(t, file), "\nfunc "+test.Name+"(") })
}

// The edits that break nothing apply to today's tree, and change only the packages that they are for.
func TestEditsApply(t *testing.T) {
	w := newWorkshop(t)
	files, err := filepath.Glob(root + "/testdata/edits/*.patch")
	if len(files) == 0 {
		t.Fatalf("no edits: %v", err)
	}
	for _, file := range files {
		edit, err := w.apply(t.Context(), file)
		if err != nil {
			t.Error(err)
		}
		for name := range edit {
			if folder := path.Dir(name); folder != "raft" && folder != "raft/server" {
				t.Errorf("%s changes %s", file, name)
			}
		}
	}
}

func TestRequirementsChooseTheirHunts(t *testing.T) {
	rows, err := requirements.Read(root)
	if err != nil {
		t.Fatal(err)
	}
	hunts, err := huntsOfRequirements(root, nil)
	if err != nil || len(hunts) != len(rows) {
		t.Fatalf("%d hunts for %d rows: %v", len(hunts), len(rows), err)
	}
	for i, r := range rows {
		h := hunts[i]
		if h.scenario != r.Scenario || !slices.Equal(h.set, r.Set) || strings.Join(h.rules, ",") != r.Judge.Signature || h.test != r.Judge.Test {
			t.Errorf("%s has the hunt %+v", r.ID, h)
		}
	}
	if chosen, err := huntsOfRequirements(root, []string{"C9.4"}); len(chosen) != 1 || !strings.HasPrefix(chosen[0].name, "C9.4 ") {
		t.Errorf("C9.4 chooses %+v: %v", chosen, err)
	}
	if _, err := huntsOfRequirements(root, []string{"C99"}); err == nil {
		t.Error("an unknown id is accepted")
	}
	other := requirements.Requirement{Patch: "E25", Judge: requirements.Judge{Signature: "LC/old-term-commit"}}
	if _, err := huntOfRequirement(root, other); err == nil {
		t.Error("a judge that the patch does not name is accepted")
	}
}

func TestWrongHeadersAreRefused(t *testing.T) {
	for header, want := range map[string]string{
		"title: a bug":                  `either "violates:" or "test:"`,
		"title: a bug\nviolates: ES, X": `:2: unknown property "X"`,
		"violates: ES/two-vote-in-term": `did you mean "ES/two-votes-in-term"?`,
		"test: TestProfiles":            "must be go test ./PACKAGE -run TestNAME",
		"violate: ES":                   `unknown key "violate"`,
	} {
		file := filepath.Join(t.TempDir(), "x.patch")
		if err := os.WriteFile(file, []byte(header+"\n\n--- a/x\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := readPatch(file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", header, err, want)
		}
	}
}
