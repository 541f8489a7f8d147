// Command knownbugs measures how long general campaigns take to find the known bugs of the examples, and writes
// docs/known-bugs.md. That page is its manual. Run it in the folder scenarios/hosted.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"raftsim/cmd/simrun/cli"
)

const usage = `usage: knownbugs COMMAND [FLAGS] [SYSTEM | SYSTEM@VERSION | BUG ...]

  measure   make three campaigns on each version with known bugs, on one core
  search    make one campaign on today's release of each system, and list its findings
  status    show the campaigns of the store
  check     replay each case on its version and on the fixed release
  table     write the page; with --store, first copy the campaigns of that store into the results

`

// campaigns is the number of measurements of each bug.
const campaigns = 3

// turn is the CPU time in seconds after which another campaign goes on.
const turn = 60

type options struct {
	examples, store, page string
	time, budget          time.Duration
	similar               uint64
	verbose, continues    bool
	only                  []string
	systems               []*system
}

func main() {
	ctx, release := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, release) // a second signal ends the command at once
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

func run(ctx context.Context, arguments []string, out, complaints io.Writer) int {
	var o options
	flags := flag.NewFlagSet("knownbugs", flag.ContinueOnError)
	flags.SetOutput(complaints)
	flags.Usage = func() { fmt.Fprint(complaints, usage); flags.PrintDefaults() }
	flags.StringVar(&o.examples, "examples", "examples", "the `folder` with the systems and the results")
	flags.StringVar(&o.page, "page", "../../docs/known-bugs.md", "the `file` with the table")
	flags.StringVar(&o.store, "store", "", "the `folder` from which campaigns resume; several commands may share it")
	flags.DurationVar(&o.time, "time", 0, "start no run after this real time; 0 for no limit")
	flags.DurationVar(&o.budget, "budget", time.Hour, "CPU time of each campaign")
	flags.BoolVar(&o.continues, "continue", false, "a campaign that the store lacks goes on from the results, and not from its start")
	flags.Uint64Var(&o.similar, "similar", 30, "similar runs of check")
	flags.BoolVar(&o.verbose, "v", false, "list all findings; with check, print the events that signs see")
	var words []string
	for err := flags.Parse(arguments); err != nil || flags.NArg() > 0; err = flags.Parse(flags.Args()[1:]) {
		if errors.Is(err, flag.ErrHelp) {
			return cli.ExitPass
		} else if err != nil {
			return cli.ExitUsage
		}
		words = append(words, flags.Arg(0))
	}
	if len(words) == 0 {
		flags.Usage()
		return cli.ExitUsage
	}
	o.only = words[1:]
	ok, err := o.do(ctx, words[0], out)
	switch {
	case ctx.Err() != nil:
		return cli.ExitInterrupted
	case err != nil:
		fmt.Fprintln(complaints, "knownbugs:", err)
		return cli.ExitUsage
	case !ok:
		return cli.ExitViolation
	}
	return cli.ExitPass
}

func (o *options) do(ctx context.Context, command string, out io.Writer) (ok bool, err error) {
	if o.systems, err = readSystems(o.examples); err != nil {
		return false, err
	}
	for _, word := range o.only {
		if !slices.ContainsFunc(o.systems, func(s *system) bool {
			return names(word, s, nil) || slices.ContainsFunc(s.bugs, func(b *bug) bool { return names(word, s, b) })
		}) {
			return false, fmt.Errorf("%q must name a system, a version or a bug, like etcd, etcd@v3.5.2 or E2", word)
		}
	}
	var hunts []*hunt
	switch command {
	case "table":
		return true, o.writeTable()
	case "check":
		return o.checkAll(ctx, out)
	case "measure":
		hunts = o.measurements()
	case "search":
		hunts = o.searches()
	case "status":
		hunts = append(o.measurements(), o.searches()...)
	default:
		return false, fmt.Errorf("%q must be measure, search, status, check or table", command)
	}
	if o.store == "" || o.budget <= 0 || o.time < 0 {
		return false, errors.New(command + " needs --store FOLDER, and times above 0")
	}
	if o.continues {
		if err := o.continueResults(); err != nil {
			return false, err
		}
	}
	if command != "status" {
		err = o.takeTurns(ctx, hunts, out)
	}
	for _, h := range hunts {
		findings := o.verbose || command == "search"
		if err = cmp.Or(err, h.load()); findings {
			err = cmp.Or(err, h.relabel())
		}
		h.describe(out, o.budget.Seconds(), findings)
	}
	return true, err
}

// names reports whether a word of the command line names a system, or a bug of it. b may be nil.
func names(word string, s *system, b *bug) bool {
	return strings.EqualFold(word, s.name) || b != nil && (strings.EqualFold(word, b.ID) || strings.EqualFold(word, s.name+"@"+b.Version))
}

func (o *options) selects(s *system, b *bug) bool {
	return len(o.only) == 0 || slices.ContainsFunc(o.only, func(word string) bool { return names(word, s, b) })
}

func (o *options) measurements() (all []*hunt) {
	for _, s := range o.systems {
		for _, b := range s.bugs {
			t := b.target(s)
			if !b.findable() || !o.selects(s, b) || slices.ContainsFunc(all, func(h *hunt) bool { return h.target.name() == t.name() }) {
				continue
			}
			for n := range campaigns {
				all = append(all, newHunt(o.store, t, fmt.Sprint(n+1), t.bugs()))
			}
		}
	}
	return all
}

func (o *options) searches() (all []*hunt) {
	for _, s := range o.systems {
		if o.selects(s, nil) {
			all = append(all, newHunt(o.store, target{system: s, version: today}, "search", nil))
		}
	}
	return all
}

// takeTurns always continues the campaign that has had the least time, so that a store is even whenever the command ends.
// It leaves out a campaign that another command is making, and one that has failed.
func (o *options) takeTurns(ctx context.Context, hunts []*hunt, out io.Writer) (failures error) {
	if o.time > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, o.time)
		defer cancel()
	}
	subjects, commit, budget := make(map[string]*subject), currentCommit(), o.budget.Seconds()
	for open := slices.Clone(hunts); ctx.Err() == nil; {
		for _, h := range open {
			if err := h.load(); err != nil {
				return err
			}
		}
		open = slices.DeleteFunc(open, func(h *hunt) bool { return h.done(budget) })
		slices.SortStableFunc(open, func(a, b *hunt) int { return cmp.Compare(a.CPU, b.CPU) })
		h, lock, err := lockFirst(open)
		if h == nil {
			return errors.Join(failures, err)
		}
		name := h.target.name()
		if err = h.load(); err == nil && subjects[name] == nil {
			subjects[name], _, err = h.target.open(nil, true)
		}
		if until := h.CPU + turn; err == nil {
			err = h.work(subjects[name], commit, budget, func() bool { return ctx.Err() != nil || h.CPU >= until }, out)
		}
		if lock.Close(); err != nil {
			failures, open = errors.Join(failures, err), slices.DeleteFunc(open, func(other *hunt) bool { return other == h })
		}
	}
	return failures
}

// lockFirst returns the first campaign that no other command is making, or nil.
func lockFirst(hunts []*hunt) (*hunt, *os.File, error) {
	for _, h := range hunts {
		if err := os.MkdirAll(h.dir, 0o755); err != nil {
			return nil, nil, err
		}
		folder, err := os.Open(h.dir)
		if err != nil {
			return nil, nil, err
		} else if tryLock(folder) {
			return h, folder, nil
		}
		folder.Close()
	}
	return nil, nil, nil
}

func currentCommit() string {
	out, _ := exec.Command("git", "describe", "--always", "--abbrev=8", "--dirty=+changes", "--exclude=*").Output()
	return cmp.Or(strings.TrimSpace(string(out)), "unknown")
}

func (o *options) checkAll(ctx context.Context, out io.Writer) (bool, error) {
	all := true
	var failures error
	for _, s := range o.systems {
		for _, b := range s.bugs {
			if b.Case != "" && o.selects(s, b) && ctx.Err() == nil {
				ok, err := o.check(s, b, out)
				if all = all && ok; err != nil {
					failures = errors.Join(failures, fmt.Errorf("%s: %w", b.ID, err))
				}
			}
		}
	}
	return all, failures
}
