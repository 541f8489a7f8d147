package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"raftsim/internal/dev/testlevel"
	"raftsim/scenarios"
	"raftsim/scenarios/simtest"
)

// The track record has the bugs that this project has fixed. Each has a row in testdata/seeds/README.md,
// and two files in testdata/seeds: NAME.patch puts the bug back, and NAME.seed shows it.
//
// To add a bug, save the reverse of its fix as NAME.patch, with a line "violates: RULE" before the diff. It may change only
// the bodies of functions. This writes its seed file:
//
//	go run ./internal/dev/mutants --shrink testdata/seeds testdata/seeds/NAME.patch
//
// If a later change makes that file lose its bug, move it to testdata/seeds/first, and shrink a new one.
//
// The patches of clients-rotate-past-each-other and heartbeat-to-a-former-member also take out a later fix, because that fix alone
// prevents the failure. If only the original fix is removed, only a Go test notices. The exemption lossy-links hides
// leader-without-answers in the case that first showed it.
const (
	root        = "../../.."
	pageFile    = root + "/docs/evidence/planted-bugs.md"
	seedsFolder = root + "/testdata/seeds"
)

// namesOf returns the names of the files of the track record with this ending, without it, sorted.
func namesOf(t *testing.T, ending string) (names []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(seedsFolder, "*"+ending))
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files *%s in %s: %v", len(files), ending, seedsFolder, err)
	}
	for _, file := range files {
		names = append(names, strings.TrimSuffix(filepath.Base(file), ending))
	}
	slices.Sort(names)
	return names
}

// oldBug reads the patch of a bug of the track record. Its header must name one rule.
func oldBug(t *testing.T, name string) *patch {
	t.Helper()
	p, err := readPatch(filepath.Join(seedsFolder, name+".patch"))
	if err != nil {
		t.Fatal(err)
	}
	if len(p.violates) != 1 || !strings.Contains(p.violates[0], "/") {
		t.Fatalf("%s: the line violates: must name one rule, like LIVE/no-progress", p.file)
	}
	return p
}

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

// trackRow matches the end of a row of the track record: the rule and the name of the files.
var trackRow = regexp.MustCompile("\\| `([^`]+)` \\| `([^`]+)` \\|$")

// Each bug has a seed file, a patch and a row, and all three name the same rule.
func TestTrackRecordIsComplete(t *testing.T) {
	seeds := namesOf(t, ".seed")
	if d := cmp.Diff(seeds, namesOf(t, ".patch")); d != "" {
		t.Fatalf("each seed file needs a patch with its bug (-seed files +patches):\n%s", d)
	}
	page := readText(t, seedsFolder+"/README.md")
	_, table, _ := strings.Cut(page, "|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	var rows []string
	for line := range strings.SplitSeq(table, "\n") {
		m := trackRow.FindStringSubmatch(line)
		if m == nil {
			t.Errorf("this row does not end with a rule and a seed file: %s", line)
			continue
		}
		rule, name := m[1], m[2]
		rows = append(rows, name)
		if p := oldBug(t, name); p.violates[0] != rule {
			t.Errorf("%s: the row names %s, and the patch %s", name, rule, p.violates[0])
		}
		if human, _, _ := strings.Cut(readText(t, filepath.Join(seedsFolder, name+".seed")), "\n-- case.toml --"); !strings.Contains(human, rule) {
			t.Errorf("%s: the text of the seed file does not name %s", name, rule)
		}
	}
	if said := fmt.Sprintf("the %d bugs that this project has found in itself", len(rows)); !strings.Contains(page, said) {
		t.Errorf("the page does not say %q", said)
	}
	slices.Sort(rows)
	if d := cmp.Diff(seeds, rows); d != "" {
		t.Errorf("each seed file needs a row in the track record (-seed files +rows):\n%s", d)
	}
}

// Each seed file of the track record breaks its rule with its bug, and passes without it. One program
// contains all bugs. The short form builds nothing: it only checks that all patches fit into that
// program. .ci/run makes the long form of this test.
func TestTrackRecordGuardsItsFixes(t *testing.T) {
	names, w, all := namesOf(t, ".seed"), newWorkshop(t), together{}
	for _, name := range names {
		if !all.add(t, w, oldBug(t, name)) {
			t.Fatalf("%s.patch may change only the bodies of functions", name)
		}
	}
	if !testlevel.Long() {
		return
	}
	program := all.build(t, w)
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			file, rule := filepath.Join(seedsFolder, name+".seed"), oldBug(t, name).violates[0]
			if r, err := runWith(t, program, "", file); err != nil || len(r.Findings) > 0 || r.Undecided != "" {
				t.Errorf("without the bug, the seed file does not pass: %+v, %v", r, err)
			}
			r, err := runWith(t, program, name, file)
			if !slices.ContainsFunc(r.Findings, func(identity string) bool { return asRule(identity) == rule }) {
				t.Errorf("with the bug, the seed file does not break %s: %+v, %v. To search for a new case:\n"+
					"  go run ./internal/dev/mutants --shrink testdata/seeds testdata/seeds/%s.patch", rule, r, err, name)
			}
		})
	}
}

// The seed files in which campaigns first showed these bugs still open and pass.
func TestTrackRecordKeepsFirstFiles(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		t.Fatal(err)
	}
	simtest.Corpus(t, cat, filepath.Join(seedsFolder, "first"))
}
