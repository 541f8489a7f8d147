// Command mutants tests the checkers. It plants known bugs in the built-in protocols, one at a time, and hunts each. Run it in the
// root of the repository:
//
//	go run ./internal/dev/mutants [--runs N] [--shrink FOLDER [--fewest WHAT]] [PATCH...]
//	go run ./internal/dev/mutants --requirements [ID...]
//
// A bug is a patch file with a header, which patch.go explains. Without arguments, the command plants all bugs that the table of
// testdata/mutants calls caught. With --requirements, it plants those of scenarios/REQUIREMENTS.md: each in the scenario of its
// row, where only the judge of that row counts.
//
// A bug is caught if a run breaks a property or rule that its header names, or if its Go test fails. Other broken rules do not
// count: a checker that only notices later damage has not found the bug. That run or test must pass without the bug.
//
// The command needs git, but no repository, and does not change the source. The exit code is 1 if a bug is not caught, and 2 for
// invalid arguments or patches.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
)

// defaultRuns is several times the number that the slowest caught bug needs.
const defaultRuns = 20_000

type options struct {
	runs         uint64
	requirements bool
	shrink       string // a folder; "": do not shrink
	fewest       string
}

var errMissed = errors.New("a bug was not caught")

func main() {
	var o options
	flag.Uint64Var(&o.runs, "runs", defaultRuns, "the largest `number` of runs for each bug")
	flag.BoolVar(&o.requirements, "requirements", false, "plant the bugs of the requirements with these ids, or of all")
	flag.StringVar(&o.shrink, "shrink", "", "write the smallest case of each bug into this `folder`")
	flag.StringVar(&o.fewest, "fewest", "disturbances", "`what` --shrink minimises, as in simrun shrink")
	flag.Parse()
	log.SetFlags(0)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, o, flag.Args(), os.Stdout)
	stop()
	switch {
	case errors.Is(err, errMissed):
		os.Exit(1)
	case err != nil:
		log.Print("mutants: ", err)
		os.Exit(2)
	}
}

func run(ctx context.Context, o options, args []string, out io.Writer) error {
	if _, err := os.Stat(runsProgram); err != nil {
		return fmt.Errorf("run the command in the root of the repository: %w", err)
	}
	plan := huntsOfPatches
	if o.requirements {
		plan = huntsOfRequirements
	}
	hunts, err := plan(".", args)
	if err != nil {
		return err
	}
	w, err := openWorkshop(".")
	if err != nil {
		return err
	}
	defer w.close()
	for _, h := range hunts { // a wrong patch ends the command before the first build
		if _, err := w.apply(ctx, h.patch); err != nil {
			return err
		}
	}
	caught := 0
	for _, h := range hunts {
		how, err := w.catch(ctx, h, o)
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			fmt.Fprintf(out, "%s: NOT caught: %v\n", h.name, err)
		default:
			fmt.Fprintf(out, "%s: caught by %s\n", h.name, how)
			caught++
		}
	}
	fmt.Fprintf(out, "%d of %d caught\n", caught, len(hunts))
	if caught < len(hunts) {
		return errMissed
	}
	return nil
}
