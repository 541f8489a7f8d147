// Speed measures the table of README.md, and prints it as Markdown.
//
//	cd scenarios/etcdraft && go run ./internal/speed
//
// Each round runs every benchmark once, in a process of its own. Every second round has the reverse order, so that a
// machine that gets slower or faster favours no side. All times are CPU time.
package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
)

func main() { os.Exit(run(os.Args[1:], os.Stdout, os.Stderr)) }

// run returns the exit code: 2 for a wrong command line, 1 if a measurement fails.
func run(args []string, out, messages io.Writer) int {
	flags := flag.NewFlagSet("speed", flag.ContinueOnError)
	flags.SetOutput(messages)
	rounds := flags.Int("rounds", 7, "number of rounds, 1 to 1000")
	percent := flags.Int("work", 100, "work of each measurement, in per cent of the usual work, 1 to 10000")
	switch err := flags.Parse(args); {
	case err == flag.ErrHelp:
		return 0
	case err != nil:
		return 2
	case flags.NArg() > 0 || *rounds < 1 || *rounds > 1000 || *percent < 1 || *percent > 10_000:
		fmt.Fprintln(messages, "speed: --rounds must be 1 to 1000, --work must be 1 to 10000, and there are no other arguments")
		return 2
	}
	if err := report(*rounds, *percent, out, messages); err != nil {
		fmt.Fprintln(messages, "speed:", err)
		return 1
	}
	return 0
}

func report(rounds, percent int, out, messages io.Writer) error {
	dir, err := os.MkdirTemp("", "raftsim-speed")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	fmt.Fprintln(messages, "compiling")
	if err := compile(dir); err != nil {
		return err
	}
	all, err := alternate(jobs(), rounds, messages, func(j job) (sample, error) { return j.measure(dir, percent) })
	if err != nil {
		return err
	}
	_, err = io.WriteString(out, table(all))
	return err
}

// alternate measures each job once in each round.
func alternate(order []job, rounds int, messages io.Writer, measure func(job) (sample, error)) (results, error) {
	all, order := results{}, slices.Clone(order)
	for round := range rounds {
		fmt.Fprintf(messages, "round %d of %d\n", round+1, rounds)
		for _, j := range order {
			s, err := measure(j)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", j.name, err)
			}
			all[j.name] = append(all[j.name], s)
		}
		slices.Reverse(order)
	}
	return all, nil
}
