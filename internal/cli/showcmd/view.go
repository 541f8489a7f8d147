package showcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
)

type viewFlags struct {
	seed  string
	set   []string
	out   string
	force bool
	hang  time.Duration
}

// NewView returns the command view.
func NewView(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var f viewFlags
	cmd := &cobra.Command{
		Use:   "view [FILE|SCENARIO]",
		Short: "Write a page that shows a run in the browser, and runs it again with changes",
		Long: `The page shows servers, logs, messages, faults and the
operations of clients, with a slider over its time. The page of a failure shows
its cause. The page is one file that needs no network. FILE is a seed file, or
a record that export --record has written.

If the system runs in a browser, the page also answers "what if?". Click a
message or a server to change what happens to it: the page runs the case again,
and shows both runs. For that it contains this program, compiled for browsers.
Archives of releases have it ready. Otherwise the command compiles it, which
needs Go and the source of ` + a.Name() + `. Without it, the page only plays the run.

Without a file or a scenario, the page begins with a calm cluster to play with.`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return fmt.Errorf("%s view needs one seed file or scenario, not %d arguments", a.Name(), len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error { return a.view(cmd, args, &f) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.seed, "seed", "1", "`seed` of the scenario: decimal, 0x hexadecimal, a commit hash, or random")
	flags.StringArrayVar(&f.set, "set", nil, "change an option of the scenario, `KEY=VALUE`; may be repeated")
	flags.StringVarP(&f.out, "out", "o", "", "write the page to `FILE` (default: a name like mixed-7.html, in this folder)")
	flags.BoolVar(&f.force, "force", false, "replace a file that is not such a page")
	flags.DurationVar(&f.hang, "hang", campaign.DefaultHang, "give up the run after this long; 0 for no limit")
	usage.AddSeedNames(cmd, "seed")
	return cmd
}

func (a *app) view(cmd *cobra.Command, args []string, f *viewFlags) error {
	if err := usage.NotNegative("hang", f.hang); err != nil {
		return err
	}
	name, makePage, err := a.viewed(cmd, args, f)
	if err != nil {
		return err
	}
	f.out = cmp.Or(f.out, name+".html")
	if err := usage.CheckTarget("--out", f.out); err != nil {
		return err
	}
	if err := checkPage(f.out, f.force); err != nil {
		return err
	}
	text, digest, err := makePage()
	if err != nil {
		return err
	}
	if err := campaign.WriteFile(f.out, text, true); err != nil {
		return err
	}
	if a.IsJSON() {
		return a.WriteJSON("view", &document.Report{File: f.out, Digest: digest})
	}
	_, err = fmt.Fprintf(a.Out(), "%s: open it in a browser (%.1f MB)\n", f.out, float64(len(text))/1e6)
	return exit.Unwritten(err)
}

// viewed reads what the arguments name. It returns the name of its page, and a function that makes the
// page. That function can take a minute, so the caller looks for other mistakes first.
func (a *app) viewed(cmd *cobra.Command, args []string, f *viewFlags) (name string, makePage func() (html []byte, digest string, err error), err error) {
	if len(args) == 0 {
		if cmd.Flags().Changed("seed") || len(f.set) > 0 {
			return "", nil, errors.New("--seed and --set need the name of a scenario, like: " + a.Name() + " view mixed --seed 7")
		}
		return "playground", a.playground, nil
	}
	name = strings.TrimSuffix(filepath.Base(args[0]), filepath.Ext(args[0]))
	_, unknown := a.Catalogue().Lookup(args[0])
	if unknown != nil && recordfile.Is(args[0]) {
		if err := checkNoChanges(cmd, args[0], f.set); err != nil {
			return "", nil, err
		}
		page, err := view.OfFile(args[0])
		return name, func() ([]byte, string, error) {
			html, err := page.HTML(nil)
			return html, page.Digest, err
		}, err
	}
	c, text, err := a.namedCase(cmd, args[0], f.seed, f.set)
	if err == nil && unknown == nil {
		name = c.Scenario + "-" + scenarios.FormatSeed(c.Seed)
	}
	return name, func() ([]byte, string, error) { return NewPager(a.Console, a.Target, f.hang).PageOf(c, text, args[0]) }, err
}

// playground returns the page that begins with a calm cluster. It has no run to play without a program.
func (a *app) playground() (html []byte, digest string, err error) {
	if a.NeedsCall() {
		return nil, "", fmt.Errorf("this system does not run in a browser, so a page needs a run: name a seed file, a record or a scenario, like: %s view FILE.seed", a.Name())
	}
	program, err := a.viewProgram()
	if err != nil {
		return nil, "", err
	}
	html, err = (&view.Page{Title: "Raft in the browser", Playground: true, Request: guest.Request{Servers: 3}}).HTML(program)
	return html, "", err
}

// viewProgram returns this program for the browser: the one beside it, as in the archives of
// releases, or else a new one.
func (a *app) viewProgram() (*view.Program, error) {
	defer a.Busy(console.FirstSilence, "compiling the program of the pages")()
	if self, err := os.Executable(); err == nil {
		if program := view.Shipped(self); program != nil {
			return program, nil
		}
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Path == "command-line-arguments" {
		return nil, errors.New("the page contains this program, and Go can compile it only by the name of its package: start it with go run . and not with go run FILE.go")
	}
	dirs := []string{"."}
	if _, source, _, ok := runtime.Caller(0); ok && target.MainPackage() == "raftsim/cmd/simrun" && filepath.IsAbs(source) {
		if _, err := os.Stat(source); err == nil {
			dirs = append(dirs, filepath.Dir(source))
		}
	}
	program, err := view.Build(context.Background(), target.MainPackage(), dirs...)
	if err != nil && target.MainPackage() == "raftsim/cmd/simrun" {
		err = fmt.Errorf("keep simrun.wasm.gz and wasm_exec.js of the release beside simrun; without them, %w", err)
	}
	return program, err
}

// namedCase returns the case that an argument names, and its seed file. The argument is a scenario,
// for which seed and set are, or a seed file.
func (a *app) namedCase(cmd *cobra.Command, name, drawn string, set []string) (*scenarios.Case, []byte, error) {
	_, unknown := a.Catalogue().Lookup(name)
	if unknown != nil {
		if _, err := os.Stat(name); err != nil && !strings.ContainsAny(name, `/\.`) {
			return nil, nil, unknown
		}
		if cmd.Flags().Changed("seed") || len(set) > 0 {
			return nil, nil, fmt.Errorf("%s: the file has its own seed and options, so --seed and --set do not apply", name)
		}
		file, err := a.ReadSeedFile(name)
		if err != nil {
			return nil, nil, err
		}
		text, err := recordfile.ReadSeedFile(name)
		return file.Case, text, err
	}
	seed, err := usage.OneSeed(cmd, drawn)
	if err != nil {
		return nil, nil, err
	}
	if err := a.CompileFor(name); err != nil {
		return nil, nil, err
	}
	c, err := campaign.Case(a.Catalogue(), name, seed, set)
	if err != nil {
		return nil, nil, err
	}
	v, err := a.Catalogue().Vocabulary(name)
	if err != nil {
		return nil, nil, err
	}
	text, err := (&scenarios.SeedFile{Case: c, Expect: scenarios.Expect{Verdict: scenarios.Unstated}}).Format(v)
	return c, text, err
}
