// Command runs is the program into which the command mutants compiles a bug. It imports only the simulator, so its build takes a
// fraction of the time of simrun's.
//
//	runs [--first SEED] [--runs N] [--set KEY=VALUE]... SCENARIO
//	runs FILE.seed
//
// It prints one line of JSON for each run. It stops with an error at a run without a result.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"raftsim/scenarios"
)

// hangLimit is the real time after which a run counts as endless.
const hangLimit = time.Minute

// result is a line of the output.
type result struct {
	Seed      uint64
	Findings  []string // the identity of the first violation of each rule
	Undecided string   // why the checkers did not check the whole run
}

func main() {
	first := flag.Uint64("first", 1, "the first `seed`")
	runs := flag.Uint64("runs", 1, "the `number` of runs")
	var set []string
	flag.Func("set", "set an option, as `KEY=VALUE`", func(assignment string) error {
		set = append(set, assignment)
		return nil
	})
	flag.Parse()
	log.SetFlags(0)
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		log.Fatal(err)
	}
	runner := scenarios.NewRunner(cat)
	for i := range *runs {
		c, err := caseOf(cat, flag.Arg(0), *first+i, set)
		if err != nil {
			log.Fatal(err)
		}
		if err := run(runner, c); err != nil {
			log.Fatalf("seed %d: %v", c.Seed, err)
		}
	}
}

func caseOf(cat *scenarios.Catalogue, name string, seed uint64, set []string) (*scenarios.Case, error) {
	if strings.HasSuffix(name, ".seed") {
		return readCase(cat, name)
	}
	c, err := cat.Case(name, seed)
	if err != nil {
		return nil, err
	}
	for _, assignment := range set {
		if err := c.Options.Set(assignment); err != nil {
			return nil, fmt.Errorf("--set %s: %w", assignment, err)
		}
	}
	return c, nil
}

func readCase(cat *scenarios.Catalogue, file string) (*scenarios.Case, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	f, err := cat.ParseSeedFile(file, text)
	if err != nil {
		return nil, err
	}
	return f.Case, nil
}

func run(runner *scenarios.Runner, c *scenarios.Case) error {
	watchdog := time.AfterFunc(hangLimit, func() { log.Fatalf("seed %d: the run did not end within %v", c.Seed, hangLimit) })
	defer watchdog.Stop()
	res, err := runner.Run(c, scenarios.RunOptions{NoDigest: true})
	if err != nil {
		return err
	}
	line := result{Seed: c.Seed, Undecided: res.Undecided}
	var rules []string
	for _, v := range res.Violations {
		if !slices.Contains(rules, v.Signature()) {
			rules = append(rules, v.Signature())
			line.Findings = append(line.Findings, v.Identity())
		}
	}
	return json.NewEncoder(os.Stdout).Encode(line)
}
