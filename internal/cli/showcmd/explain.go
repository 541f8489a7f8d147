package showcmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/runtext"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/past/webassembly"
	"raftsim/internal/run/origin"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/run/variables"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// NewExplain returns the command explain.
func NewExplain(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var all bool
	var follow []string
	var hang time.Duration
	var passing uint64
	cmd := &cobra.Command{
		Use:   "explain FILE",
		Short: "Explain why the run of a seed file breaks a rule",
		Long: `The report says what the failure needs, which events led to it, and which step
broke the rule. FILE is a seed file, or a record from export --record. Shrink a
seed file first: then the explanation is short.

The command makes one run, which ends at the violation, and no experiment. A cause
such as a missing sync is the one that the seed file has.

Of many events, the diagram shows only the most relevant ones. --format json has
all events.

` + usage.ViolationCodes,
		Args: usage.Exactly(1, "a seed file or a record"),
		RunE: func(_ *cobra.Command, args []string) error { return a.explainFile(args[0], all, follow, hang, passing) },
	}
	cmd.Flags().BoolVar(&all, "all", false, "show every event that can have influenced the violation")
	cmd.Flags().BoolVar(&all, "trace", false, "the same as --all")
	cmd.Flags().StringArrayVar(&follow, "follow", nil, "also show the log lines and events with this `WORD`; repeatable")
	cmd.Flags().DurationVar(&hang, "hang", campaign.DefaultHang, "give up the run after this long; 0 for no limit")
	usage.AddPassingFlag(cmd, &passing)
	return cmd
}

// explained is the run that a file stands for.
type explained struct {
	*record.Record
	signature string // that the file expects; "" for the one that names the run
	cutShort  bool   // the search for a smaller case did not finish
	saved     bool   // the file is a record, and not a seed file
}

func (a *app) runToExplain(path string, hang time.Duration, passing uint64) (explained, error) {
	if recordfile.Is(path) {
		if passing > 0 {
			return explained{}, fmt.Errorf("%s: a record has no programs to run, so --passing needs the seed file", path)
		}
		r, err := recordfile.ReadPart(path, func(*record.Summary) record.Filter { return explain.Trim })
		return explained{Record: r, saved: true, cutShort: err == nil && r.CutShort}, err
	}
	file, err := a.OpenSeedFile(path, true)
	if err != nil {
		return explained{}, err
	}
	notes, err := a.LogNotes(context.Background(), file, passing, a.HangFor(file, hang))
	if err != nil {
		return explained{}, err
	}
	r, shown, err := explain.OneRun(a.Catalogue(), file, func(cat *scenarios.Catalogue, f *scenarios.SeedFile) (*record.Record, error) {
		expect := f.Expect
		if passing > 0 {
			expect.Program = "" // the new passing runs name the current build
		}
		return recordOfFile(cat, f.Case, expect, &record.Writer{Without: explain.Unread}, a.HangFor(file, hang))
	})
	a.NoteRecalledCause(path, file, shown)
	if err == nil {
		campaign.AddNotes(r, notes)
		campaign.RenameByRecord(file, r)
	}
	if doubt, isOther := campaign.DoubtOfCore(a.Catalogue(), file); err == nil && isOther && len(r.Findings) == 0 {
		return explained{}, exit.With(exit.Inconclusive, fmt.Errorf("%s: %s", path, doubt))
	}
	name := file.Expect.Signature
	breaksRule := func(f record.Finding) bool { return strings.HasPrefix(f.Identity(), name) && name != "" }
	if err == nil && slices.ContainsFunc(r.Findings, func(f record.Finding) bool { return f.HasIdentity(file.Expect.Identity) }) {
		name = file.Expect.Identity
	} else if err != nil || r.Digest != file.Expect.Digest && (file.Expect.Identity != "" || !slices.ContainsFunc(r.Findings, breaksRule)) {
		a.NoteOtherBuild(path, file)
	}
	return explained{Record: r, signature: name, cutShort: campaign.CutShort(file)}, err
}

func (a *app) explainFile(path string, all bool, follow []string, hang time.Duration, passing uint64) error {
	if slices.ContainsFunc(follow, func(word string) bool { return strings.TrimSpace(word) == "" }) {
		return errors.New("--follow needs a word, such as the name of a key")
	}
	if err := usage.NotNegative("hang", hang); err != nil {
		return err
	}
	run, err := a.runToExplain(path, hang, passing)
	if old, ok := errors.AsType[*webassembly.SeedFile](err); ok {
		report, err := runtext.WebAssembly(a.Console, old)
		if report == nil {
			return err
		}
		return a.WriteJSON("explain", report)
	}
	if err != nil {
		return err
	}
	follow = asInRecord(follow, run.Record)
	e, err := explain.Following(run.Record, run.signature, follow)
	if errors.Is(err, explain.ErrPasses) && run.signature != "" { // another rule may be broken now
		if e, err = explain.Following(run.Record, "", follow); err == nil {
			a.Note(fmt.Sprintf("%s: the run does not break %s any more; this is about %s", path, run.signature, e.Violation.Signature()))
		}
	}
	if errors.Is(err, explain.ErrPasses) {
		return exit.With(exit.Inconclusive, fmt.Errorf("%s: %w", path, err))
	} else if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	hasManyDelays := e.Violation.Property == checker.Test && len(e.Needs) > runtext.ExplainedFaults+1 // a campaign lists all delays of a short test
	isAsFound := !run.Searched && !campaign.IsSearched(path)
	if run.cutShort || isAsFound && hasManyDelays {
		e.Shrunk = false
	}
	tested := target.TestedInRecord(&run.Summary)
	if !run.saved {
		tested = a.Tested(run.Scenario)
	}
	if a.IsJSON() {
		e.Shrunk = e.Shrunk && !isAsFound
		report := document.OfExplanation(&run.Summary, e)
		report.Tested = tested
		if !run.saved {
			report.Origin = a.Origin(run.Scenario)
			report.Commands = a.Hints(run.Scenario).File(path)
		}
		return a.WriteJSON("explain", report)
	}
	command := func(name string) string {
		const indent = "    " // of commands in the text
		return strings.TrimPrefix(layout.FoldCommand(indent, indent+"    ", a.Program()+" "+name+" "+campaign.Quoted(path)), indent)
	}
	o := explain.TextOptions{Markdown: a.Format() == console.Markdown, All: all, CutShort: run.cutShort, AsFound: isAsFound}
	if !run.saved {
		o.Shrink = command("shrink")
	}
	if !o.Markdown {
		o.View, o.Follow = command("view"), command("explain --follow WORD")
	}
	if !o.Markdown && !run.saved {
		o.Export = command("export --folder run")
	}
	w := bufio.NewWriter(a.Out())
	e.Write(w, o)
	if o.Markdown {
		fmt.Fprintf(w, "\nTested: %s\n", campaign.Markdown(tested))
	} else {
		fmt.Fprintln(w)
		layout.Tested(w, "", tested)
	}
	switch {
	case o.Markdown && run.saved && run.Case != "":
		a.attach(w, &run, strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))+".seed", portable(run.Case))
	case o.Markdown && !run.saved:
		text, err := recordfile.ReadSeedFile(path)
		if err != nil {
			return err
		}
		a.attach(w, &run, filepath.Base(path), portable(string(text)))
	}
	return exit.Unwritten(w.Flush())
}

// longestAttached is the size from which a seed file does not fit into the text of an issue. GitHub
// takes 65536 characters.
const longestAttached = 32 << 10

// attach writes how to repeat a run, and its seed file. The reader of an issue has neither the file
// nor the folder in which it was found.
func (a *app) attach(w io.Writer, run *explained, name, text string) {
	fmt.Fprintf(w, "\n### Repeat it\n\n")
	commit := ""
	if !run.saved { // another build may have made the record
		commit = atCommit(a.Origin(run.Scenario))
	}
	if len(text) > longestAttached {
		fmt.Fprintf(w, "Attach the file %s to this issue. Then run this%s:\n\n", campaign.Markdown(name), commit)
	} else {
		fmt.Fprintf(w, "Save the seed file below as %s. Then run this%s:\n\n", campaign.Markdown(name), commit)
	}
	fmt.Fprintf(w, "    %s replay %s\n", cmp.Or(run.Command, a.Program()), campaign.Quoted(name))
	fmt.Fprintf(w, "    %s view %s\n", cmp.Or(run.Command, a.Program()), campaign.Quoted(name))
	if len(text) > longestAttached {
		return
	}
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	fmt.Fprintf(w, "\n<details><summary>Seed file</summary>\n\n%stext\n%s\n%s\n\n</details>\n", fence, strings.TrimRight(text, "\n"), fence)
}

// atCommit says of which source a program was built, or nothing if that is not known.
func atCommit(o origin.Origin) string {
	if o.Commit == "" {
		return ""
	}
	text := " at commit " + o.Commit[:min(12, len(o.Commit))]
	if o.Changed {
		text += " with the same uncommitted changes"
	}
	return text
}

// asInRecord gives each word the values of its variables, if the record shows those anyway. A variable that the run has got
// stands there as its placeholder.
func asInRecord(words []string, r *record.Record) (all []string) {
	for _, word := range words {
		whole := variables.Expand(word)
		hasIt := func(e record.Event) bool { return strings.Contains(strings.ToLower(e.Text), strings.ToLower(whole)) }
		if whole != "" && slices.ContainsFunc(r.Events, hasIt) {
			word = whole
		}
		all = append(all, word)
	}
	return all
}
