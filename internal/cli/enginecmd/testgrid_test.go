//go:build linux && amd64

package enginecmd

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
)

// gridFailure is a switch of testdata/grid.
type gridFailure struct {
	name  string
	shows string // in the report; %s is the name of the slot
	ends  bool   // the rest of its test does not run
	main  bool   // it is in TestMain, which ends at the first one
}

var gridFailures = []gridFailure{
	{name: "error", shows: "a wrong answer"},
	{name: "fatal", shows: "no leader", ends: true},
	{name: "line-a", shows: "address in use"},
	{name: "line-b", shows: "an entry is lost"},
	{name: "subtest", shows: "a wrong inner answer"},
	{name: "panic", shows: "panic: no snapshot in the %s", ends: true},
	{name: "goroutine", shows: "panic: no log in the %s", ends: true},
	{name: "late", shows: "panic: a late timer of the %s", ends: true},
	{name: "exit", shows: "giving up the %s", ends: true},
	{name: "hang", shows: "waits at an empty select", ends: true},
	{name: "main-code", shows: "exit code 3 after: the logs differ", main: true},
	{name: "main-check", shows: "exit code 1 after: a goroutine has leaked", main: true},
	{name: "refused", shows: "the system call sethostname", ends: true},
}

func (f gridFailure) code() int {
	if f.name == "refused" {
		return cli.ExitInconclusive
	}
	return cli.ExitViolation
}

// gridMode is a layout of the slots, and a way to call the command.
type gridMode struct{ layout, flags string }

var gridModes = []gridMode{
	{layout: "tests"},
	{layout: "tests", flags: "-json"},
	{layout: "tests", flags: "--store STORE"},
	{layout: "subtests"},
	{layout: "parallel"},
	{layout: "one"},
	{layout: "packages", flags: "./... --time 1ns"},
}

// gridCell has a failure with a known entry in one slot, and another failure in the other slot.
type gridCell struct {
	mode         gridMode
	known, other gridFailure
	slot         int // of known
}

// exists is false if the program cannot show both failures, or if they are one.
func (c gridCell) exists() bool {
	first := [...]gridFailure{c.known, c.other}[c.slot]
	switch {
	case c.mode.layout == "packages":
		return true
	case c.known.main && c.other.main:
		return false
	case c.mode.layout == "one":
		return c.known != c.other && (!first.ends || c.known.main || c.other.main)
	}
	return true
}

func enterGrid(t *testing.T) {
	buildsServers(t)
	text := textOf("testdata/grid/grid_test.go")
	enterModule(t, map[string]string{"grid_test.go": text, "second/grid_test.go": text})
	compileOnce(t)
}

// This row of the grid has each failure after a known panic, which makes the program start again.
func TestAKnownEntryHidesNoKindOfFailure(t *testing.T) {
	enterGrid(t)
	c := gridCell{mode: gridMode{layout: "tests"}}
	c.known = gridFailures[slices.IndexFunc(gridFailures, func(f gridFailure) bool { return f.name == "panic" })]
	list := c.learnEntry(t)
	for _, c.other = range gridFailures {
		c.check(t, list)
	}
}

// A known entry covers its failure, and no other.
func TestGridOfFailingTests(t *testing.T) {
	testlevel.Repeats(t, "TestAKnownEntryHidesNoKindOfFailure")
	enterGrid(t)
	const sampleOdds = 53 // a prime, so that the sample has each mode, failure and slot
	odds, cells, tried := testlevel.Size(sampleOdds, 1), 0, 0
	for _, mode := range gridModes {
		if !testlevel.InPart(t, mode.layout+" "+mode.flags) {
			continue
		}
		count := "completed test"
		if mode.flags == "-json" { // that has no summary, so the row of a package counts its tests
			count = "tests run to their end: "
		}
		mode.run(t, cli.ExitPass, "", [2]string{}, "ok    mine", count)
		for _, known := range gridFailures {
			for slot := range 2 {
				list := ""
				for _, other := range gridFailures {
					c := gridCell{mode: mode, known: known, other: other, slot: slot}
					if !c.exists() {
						continue
					}
					cells++
					if cells%odds != 0 {
						continue
					}
					if list == "" {
						list = c.learnEntry(t)
					}
					c.check(t, list)
					tried++
				}
			}
		}
	}
	t.Logf("%d of %d cells", tried, cells)
}

var slotNames = [...]string{"first", "second"}

func (f gridFailure) showsIn(slot int) string {
	return strings.ReplaceAll(f.shows, "%s", slotNames[slot])
}

// learnEntry returns the list that the command proposes for the known failure. With it, that failure alone must pass.
func (c gridCell) learnEntry(t *testing.T) string {
	var slots [2]string
	slots[c.slot] = c.known.name
	plain := gridMode{layout: c.mode.layout, flags: strings.TrimPrefix(c.mode.flags, "-json")}
	out := plain.run(t, c.known.code(), "", slots, c.known.showsIn(c.slot))
	if c.known.code() == cli.ExitInconclusive {
		return "# no entry can cover a test that did not run\n"
	}
	list := "[[known]]\nreason = 'old'\n" + regexp.MustCompile(`finding = .*\n`).FindString(out)
	c.mode.run(t, cli.ExitPass, list, slots, "ok    mine")
	return list
}

func (c gridCell) check(t *testing.T, list string) {
	var slots [2]string
	slots[c.slot], slots[1-c.slot] = c.known.name, c.other.name
	c.mode.run(t, c.other.code(), list, slots, c.other.showsIn(1-c.slot))
}

// run is not fatal, so that a nightly run names all wrong cells.
func (m gridMode) run(t *testing.T, code int, list string, slots [2]string, parts ...string) string {
	t.Helper()
	folder := t.TempDir()
	defer os.RemoveAll(folder)
	must(0, os.WriteFile(folder+"/known.toml", []byte(list), 0o600))
	line := fmt.Sprintf("test --workers 1 --shrink 0 --out %[1]s --known %[1]s/known.toml --env LAYOUT=%s --env SLOT0=%s --env SLOT1=%s %s",
		folder, m.layout, slots[0], slots[1], strings.ReplaceAll(m.flags, "STORE", folder+"/store"))
	var out strings.Builder
	got := runSimrun(strings.Fields(line), &out, &out)
	for _, part := range parts {
		if got != code || !strings.Contains(out.String()+strings.Join(strings.Fields(out.String()), " "), part) {
			t.Errorf("%s\n%sexit code %d, want %d and %q\n%s", line, list, got, code, part, &out)
			break
		}
	}
	return withoutStatus(out.String())
}
