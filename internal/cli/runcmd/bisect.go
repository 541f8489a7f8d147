package runcmd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/interrupt"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/bisect"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
)

// NewBisect returns the command bisect.
func NewBisect(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var c bisect.Config
	var search similarFlags
	cmd := &cobra.Command{
		Use:   "bisect FILE --good REV",
		Short: "Find the commit that introduced the violation of a seed file",
		Long: `git chooses commits between a good one, which does not show the violation, and a
bad one, which does. At each commit, this command is built in a folder of its
own and replays the file. A commit also shows the violation if a similar run
does (see replay). This needs Go and a clone of the repository. Your checkout
does not change, and uncommitted changes are ignored.

A commit is skipped if the command does not build there or cannot read the file,
or if the run is inconclusive or breaks only other rules. If skipped commits
come just before the first one with the violation, all of them are listed. Use a
shrunk file: it changes few options and names few messages, so more commits can
run it.

Exit codes: 0 found; 3 several candidates are left; 2 the good commit shows
the violation, or the bad one does not.`,
		Args: usage.Exactly(1, "a seed file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			c.File = args[0]
			search.limited = cmd.Flags().Changed("search")
			return a.bisect(c, search, cmd.Flags().Changed("package"))
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&c.Good, "good", "", "a `REVISION` without the violation, like v1.2 or HEAD~50")
	flags.StringVar(&c.Bad, "bad", "HEAD", "a `REVISION` with the violation")
	flags.StringVar(&c.Package, "package", target.MainPackage(), "import `PATH` of the command to build")
	search.add(cmd)
	if a.Source() != nil {
		cmd.Long += rebuildHelp
	}
	return cmd
}

const rebuildHelp = `

For real servers, your program is built at each commit instead of this command,
unless --package is given. Only the servers without a version come from each
commit. The cluster.toml and the clients are those of your checkout, and need no
commit.

A run of real servers can pass by luck. So bisect counts how many similar runs
fail at the bad commit, and a commit is good only if so many of them pass that
the chance of luck is below 1 % (see replay). Otherwise it is skipped. So is a
commit with another violation, unless --known lists that.`

// rebuiltReplays replays a file with the programs of one commit after another.
type rebuiltReplays struct {
	app     *app
	search  similarFlags
	share   scenarios.Share // of similar runs that fail
	measure bool            // the next commit is the bad one, and must give the share
}

// replay is a bisect.Config.Replay.
func (r *rebuiltReplays) replay(ctx context.Context, folder func(string) (string, error), file string) ([]byte, int, error) {
	cat, err := r.app.Call().Rebuild(ctx, folder)
	if err != nil {
		return nil, 0, err
	}
	if r.share.Runs > 0 {
		text, err := recordfile.ReadSeedFile(file)
		if err == nil {
			err = os.WriteFile(file, r.share.Into(text), 0o600)
		}
		if err != nil {
			return nil, 0, err
		}
	}
	var out bytes.Buffer
	con := console.New(r.app.Name(), &out, io.Discard)
	con.SetFormat(console.JSON)
	there := &app{Console: con, Target: target.New(con, cat, target.Program{}), stopped: interrupt.Stopper(ctx)}
	flags := &replayFlags{similarFlags: r.search, measure: r.measure, hang: campaign.DefaultHang}
	if err = there.replayAll([]string{file}, flags); err == nil && r.measure {
		var measured *scenarios.SeedFile
		if measured, err = campaign.Read(cat, file); err == nil {
			r.share, r.measure = measured.Expect.Similar, false
		}
	}
	return out.Bytes(), there.Code(), err
}

// bisect searches the history of the program under test, or with ofCommand that of Config.Package.
func (a *app) bisect(c bisect.Config, search similarFlags, ofCommand bool) error {
	if c.Good == "" {
		return errors.New("--good: name a commit that does not show the violation, like --good HEAD~50")
	}
	file, err := a.OpenSeedFile(c.File, false)
	if err != nil {
		return err
	}
	if err := search.readKnown(a.Catalogue()); err != nil {
		return err
	}
	reseeds := shrink.Reseeds(a.Catalogue(), file.Case.Scenario)
	if a.Call().Rebuild != nil && !ofCommand {
		c.Replay = (&rebuiltReplays{app: a, search: search, measure: reseeds}).replay
	} else if search.search != usage.SimilarRuns || search.knownFile != "" || search.workers != 0 {
		return errors.New("each of --known, --workers and --search is for real servers, without --package")
	}
	if file.Expect.Verdict != scenarios.Violation {
		return fmt.Errorf("%s: the file records no violation (section expect)", c.File)
	}
	if c.Replay != nil && !reseeds && len(file.Case.Overrides) == 0 {
		a.Note(c.File + ": the file lists no faults, so it has no similar runs, and a commit can pass by chance. Shrink the file first.")
	}
	changed := file.Case.Options.Differences()
	c.Default = func(key string) bool {
		options := file.Case.Options
		return options.Reset(key) && !slices.ContainsFunc(changed, func(d scenarios.Difference) bool { return d.Key == key })
	}
	c.Progress = func(line string) { layout.Wrap(a.Err(), "", "  ", line) }
	if c.Replay == nil { // other builds report their own progress
		defer a.Busy(console.FirstSilence, "building and trying commits")()
	}
	ctx, release := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer release()
	r, err := bisect.Find(ctx, c)
	switch {
	case ctx.Err() != nil:
		return exit.With(exit.Interrupted, errors.New("interrupted"))
	case err != nil:
		return err
	case r.Commit == "":
		a.SetCode(exit.Inconclusive)
	}
	if a.IsJSON() {
		return a.WriteJSON("bisect", &document.Report{
			Signature: file.Expect.Signature, Scenario: file.Case.Scenario, Seed: scenarios.FormatSeed(file.Case.Seed), Bisect: r,
			Tested: a.Tested(file.Case.Scenario),
		})
	}
	w := bufio.NewWriter(a.Out())
	if r.Commit != "" {
		layout.Wrap(w, "", "  ", fmt.Sprintf("%s is the first commit that shows %s", r.Commit, file.Expect.Signature))
		layout.Wrap(w, "  ", "    ", r.Summary)
	} else {
		layout.Wrap(w, "", "  ", fmt.Sprintf("One of these %d commits is the first that shows %s:", len(r.Candidates), file.Expect.Signature))
		for _, c := range r.Candidates {
			fmt.Fprintln(w, "  "+c.Commit)
			layout.Wrap(w, "    ", "      ", c.Summary)
			if c.Problem == "" {
				fmt.Fprintln(w, "    shows the violation")
			} else {
				layout.Wrap(w, "    ", "      ", "skipped: "+c.Problem)
			}
		}
	}
	layout.Tested(w, "", a.Tested(file.Case.Scenario))
	return exit.Unwritten(w.Flush())
}
