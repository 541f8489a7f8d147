package cli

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
	"raftsim/internal/run/origin"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/scenarios/record"
)

// violationCodes ends the help of the commands that need a run with a violation.
const violationCodes = "Exit codes: 0 the run shows the violation, 3 it does not."

func newExplain(a *app) *cobra.Command {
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

Of many events, the diagram shows only the most relevant ones. --format json has
all events.

` + violationCodes,
		Args: exactly(1, "a seed file or a record"),
		RunE: func(_ *cobra.Command, args []string) error { return a.explainFile(args[0], all, follow, hang, passing) },
	}
	cmd.Flags().BoolVar(&all, "all", false, "show every event that can have influenced the violation")
	cmd.Flags().BoolVar(&all, "trace", false, "the same as --all")
	cmd.Flags().StringArrayVar(&follow, "follow", nil, "also show the log lines and events with this `WORD`; repeatable")
	cmd.Flags().DurationVar(&hang, "hang", campaign.DefaultHang, "give up the run after this long; 0 for no limit")
	addPassingFlag(cmd, &passing)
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
		r, err := recordfile.Read(path)
		return explained{Record: r, saved: true, cutShort: err == nil && r.CutShort}, err
	}
	file, err := a.openSeedFile(path, true)
	if err != nil {
		return explained{}, err
	}
	if err := a.cat.CheckRepeats(file.Case.Scenario, "explain"); err != nil {
		return explained{}, err
	}
	notes, err := a.logNotes(context.Background(), file, passing, a.hangFor(file, hang))
	if err != nil {
		return explained{}, err
	}
	expect := file.Expect
	if passing > 0 {
		expect.Program = "" // the new passing runs name the current build
	}
	r, err := recordOfFile(a.cat, file.Case, expect, nil, a.hangFor(file, hang))
	if err == nil {
		campaign.AddNotes(r, notes)
	}
	if doubt, isOther := campaign.DoubtOfCore(a.cat, file); err == nil && isOther && len(r.Findings) == 0 {
		return explained{}, &failure{ExitInconclusive, fmt.Errorf("%s: %s", path, doubt)}
	}
	name := file.Expect.Signature
	breaksRule := func(f record.Finding) bool { return strings.HasPrefix(f.Identity(), name) && name != "" }
	if err == nil && slices.ContainsFunc(r.Findings, func(f record.Finding) bool { return f.HasIdentity(file.Expect.Identity) }) {
		name = file.Expect.Identity
	} else if err != nil || r.Digest != file.Expect.Digest && (file.Expect.Identity != "" || !slices.ContainsFunc(r.Findings, breaksRule)) {
		a.noteOtherBuild(path, file)
	}
	return explained{Record: r, signature: name, cutShort: campaign.CutShort(file)}, err
}

func (a *app) explainFile(path string, all bool, follow []string, hang time.Duration, passing uint64) error {
	if slices.ContainsFunc(follow, func(word string) bool { return strings.TrimSpace(word) == "" }) {
		return errors.New("--follow needs a word, such as the name of a key")
	}
	if err := positive("hang", hang); err != nil {
		return err
	}
	run, err := a.runToExplain(path, hang, passing)
	if err != nil {
		return err
	}
	e, err := explain.Following(run.Record, run.signature, follow)
	if errors.Is(err, explain.ErrPasses) && run.signature != "" { // another rule may be broken now
		if e, err = explain.Following(run.Record, "", follow); err == nil {
			writeWrapped(a.err, a.name+": ", "  ", fmt.Sprintf("%s: the run does not break %s any more; this is about %s", path, run.signature, e.Violation.Signature()))
		}
	}
	if errors.Is(err, explain.ErrPasses) {
		return &failure{ExitInconclusive, fmt.Errorf("%s: %w", path, err)}
	} else if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	hasManyDelays := e.Violation.Property == checker.Test && len(e.Needs) > explainedFaults+1 // a campaign lists all delays of a short test
	isAsFound := !run.Searched && !campaign.IsSearched(path)
	if run.cutShort || isAsFound && hasManyDelays {
		e.Shrunk = false
	}
	tested := testedInRecord(&run.Summary)
	if !run.saved {
		tested = a.tested(run.Scenario)
	}
	if a.json() {
		e.Shrunk = e.Shrunk && !isAsFound
		report := explainReport(&run.Summary, e)
		report.Tested = tested
		if !run.saved {
			report.Origin = a.origin(run.Scenario)
			report.Commands = a.hints(run.Scenario).File(path)
		}
		return a.writeJSON("explain", report)
	}
	command := func(name string) string {
		const indent = "    " // of commands in the text
		return strings.TrimPrefix(foldCommand(indent, indent+"    ", a.program()+" "+name+" "+campaign.Quoted(path)), indent)
	}
	o := explain.TextOptions{Markdown: a.format == formatMarkdown, All: all, CutShort: run.cutShort, AsFound: isAsFound}
	if !run.saved {
		o.Shrink = command("shrink")
	}
	if !o.Markdown {
		o.View, o.Follow = command("view"), command("explain --follow WORD")
	}
	if !o.Markdown && !run.saved {
		o.Export = command("export --folder run")
	}
	w := bufio.NewWriter(a.out)
	e.Write(w, o)
	if o.Markdown {
		fmt.Fprintf(w, "\nTested: %s\n", campaign.Markdown(tested))
	} else {
		fmt.Fprintln(w)
		writeTested(w, "", tested)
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
	return a.wrote(w.Flush())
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
		commit = atCommit(a.origin(run.Scenario))
	}
	if len(text) > longestAttached {
		fmt.Fprintf(w, "Attach the file %s to this issue. Then run this%s:\n\n", campaign.Markdown(name), commit)
	} else {
		fmt.Fprintf(w, "Save the seed file below as %s. Then run this%s:\n\n", campaign.Markdown(name), commit)
	}
	fmt.Fprintf(w, "    %s replay %s\n", cmp.Or(run.Command, a.program()), campaign.Quoted(name))
	fmt.Fprintf(w, "    %s view %s\n", cmp.Or(run.Command, a.program()), campaign.Quoted(name))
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
