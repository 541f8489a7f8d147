package hosted

import (
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted/build"
)

// story collects the story of a run.
type story struct{ strings.Builder }

// Tell implements contract.Narrator.
func (s *story) Tell(line []byte) { s.Write(line); s.WriteByte('\n') }

func compile(t *testing.T, directory string) *Program {
	t.Helper()
	code, err := build.Program(directory, false)
	if err != nil {
		t.Fatal(err)
	}
	p, err := NewProgram("program", code, "")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func run(t *testing.T, p *Program, seed uint64, change func(*scenarios.Case), o scenarios.RunOptions) *scenarios.Result {
	t.Helper()
	cat, err := scenarios.NewCatalogue(Scenarios(p)...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("calm", seed)
	if err != nil {
		t.Fatal(err)
	}
	change(c)
	res, err := scenarios.NewRunner(cat).Run(c, o)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// A program finds the clock, the files and the turns of goroutines that it expects.
func TestProgramsFindASystem(t *testing.T) {
	p := compile(t, "wasi/testdata/guest")
	told := new(story)
	res := run(t, p, 1, func(c *scenarios.Case) { c.Options.Cluster.Nodes, c.Base.Noisy = 1, false }, scenarios.RunOptions{Narrator: told, Until: "CRASH/program-ended"})
	for _, line := range []string{
		"writes: begins at 2025-01-01 00:00:00 []",
		"writes: slept 3s",
		"writes: goroutines ran in the order [0 1 2 3 4 5 6 7]",
		"writes: content <nil>",
		"writes: 1 file <nil>",
		"writes: synced <nil>",
	} {
		if !strings.Contains(told.String(), line) {
			t.Errorf("the program did not write %q", line)
		}
	}
	if strings.Contains(told.String(), "the old name is still there") {
		t.Error("a renamed directory has its old name")
	}
	v, ok := res.Primary()
	if !ok || v.Property != checker.Crash || !strings.Contains(v.Detail, "exit code 7") {
		t.Errorf("the end of the program was reported as %v", v)
	}
	if t.Failed() {
		t.Log(told.String())
	}
}

// The order in which goroutines take turns is a fault: each seed has its own.
func TestTurnsOfGoroutinesVary(t *testing.T) {
	p := compile(t, "wasi/testdata/guest")
	orders := make(map[string]bool)
	for seed := range uint64(5) {
		told := new(story)
		run(t, p, seed, func(c *scenarios.Case) { c.Options.Cluster.Nodes = 1 }, scenarios.RunOptions{Narrator: told, Until: "CRASH/program-ended"})
		_, order, _ := strings.Cut(told.String(), "in the order ")
		order, _, _ = strings.Cut(order, "\n")
		orders[order] = true
	}
	if len(orders) < 4 {
		t.Errorf("five seeds have %d orders: %v", len(orders), orders)
	}
}

// A story has each line of a panic as the program wrote it.
func TestStoriesHaveWholeLines(t *testing.T) {
	told := new(story)
	run(t, compile(t, "wasi/testdata/panics"), 1, func(c *scenarios.Case) { c.Options.Cluster.Nodes = 1 }, scenarios.RunOptions{Narrator: told, Until: "CRASH/program-ended"})
	for _, line := range []string{"writes: panic: no leader in term 3\n", "writes: goroutine 1 [running]:\n"} {
		if !strings.Contains(told.String(), line) {
			t.Errorf("the story does not have %q:\n%s", line, told)
		}
	}
}

// Goroutines can sync the same file at the same time. The end of the program shows its reason before the
// stacks of many goroutines.
func TestSyncsOfOneFile(t *testing.T) {
	res := run(t, compile(t, "wasi/testdata/syncs"), 1, func(c *scenarios.Case) { c.Options.Cluster.Nodes = 1 }, scenarios.RunOptions{Until: "CRASH/program-ended"})
	const want = "fatal error: all goroutines are asleep - deadlock!"
	if v, _ := res.Primary(); !strings.Contains(v.Detail, want) {
		t.Errorf("found %q, want %q", v.Detail, want)
	}
}

// A scenario refuses an option that it would ignore.
func TestUnusedOptionsAreRefused(t *testing.T) {
	cat, err := scenarios.NewCatalogue(Scenarios(new(Program))...)
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range []string{"disk.fails=1/10", "run.absent=n1", "cluster.pre_vote=false"} {
		c, err := cat.Case("calm", 1)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Options.Set(set); err != nil {
			t.Fatal(err)
		}
		if err := cat.Check(c); err == nil || !strings.Contains(err.Error(), "does not use it") {
			t.Errorf("%s: %v", set, err)
		}
	}
}

// A program that misuses package guest is a mistake of the user, and no violation.
func TestMistakesOfProgramsAreErrors(t *testing.T) {
	p := compile(t, "testdata/mistake")
	cat, err := scenarios.NewCatalogue(Scenarios(p)...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("calm", 1)
	if err != nil {
		t.Fatal(err)
	}
	for variable, want := range map[string]string{
		"":                      `guest.Setting("cache", 5, 1): it needs`,
		"APPLIED=0":             "guest.Applied: the index 0 is not from 1 to",
		"APPLIED=1099511627776": "guest.Applied: the index 1099511627776 is not from 1 to",
	} {
		p.Env = []string{variable}
		if _, err := scenarios.NewRunner(cat).Run(c, scenarios.RunOptions{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the run ended with the error %v, want %q", variable, err, want)
		}
	}
}

// A seed file names the build of the program that it fits.
func TestFilesOfAnotherBuildAreRefused(t *testing.T) {
	catalogue := func(hash byte) *scenarios.Catalogue {
		cat, err := scenarios.NewCatalogue(Scenarios(&Program{hash: []byte{hash}})...)
		if err != nil {
			t.Fatal(err)
		}
		return cat
	}
	cat := catalogue(1)
	c, err := cat.Case("calm", 1)
	if err != nil {
		t.Fatal(err)
	}
	v, err := cat.Vocabulary("calm")
	if err != nil {
		t.Fatal(err)
	}
	f := scenarios.SeedFile{Case: c, Expect: scenarios.Expect{Verdict: scenarios.Pass, Program: cat.Build("calm")}}
	text, err := f.Format(v)
	if err != nil {
		t.Fatal(err)
	}
	// An earlier release gave the same program another hash, without a version.
	earlier := strings.Replace(string(text), f.Expect.Program, "0123456789abcdef", 1)
	for _, c := range []struct {
		cat   *scenarios.Catalogue
		text  string
		other bool
	}{{cat, string(text), false}, {catalogue(2), string(text), true}, {cat, earlier, false}} {
		if file, err := c.cat.ParseSeedFile("my.seed", []byte(c.text)); err != nil || c.cat.OtherBuild(file) != c.other {
			t.Errorf("%v, or OtherBuild is not %v for\n%s", err, c.other, c.text)
		}
	}
}

// Package faults may get kinds of faults that these runs do not have.
func TestEverySeedHasACase(t *testing.T) {
	cat, err := scenarios.NewCatalogue(Scenarios(new(Program))...)
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(1000) {
		c, err := cat.Case("mixed", seed)
		if err == nil {
			err = cat.Check(c)
		}
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
