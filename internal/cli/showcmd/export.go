package showcmd

import (
	"bytes"
	"errors"
	"fmt"
	"go/format"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/realfile"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/run/savedtext"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/explain"
	"raftsim/internal/tools/export"
	"raftsim/internal/tools/shrink"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/scenarios/workload"
)

type exportFlags struct {
	golang, record, perfetto, shiviz, jepsen, porcupine bool

	seed    string
	set     []string
	out     string
	folder  string
	at      []string
	pkg     string
	catalog string
	force   bool
	hang    time.Duration

	scenarios, imports string // see Call.GoScenarios
}

// NewExport returns the command export.
func NewExport(con *console.Console, t *target.Target) *cobra.Command {
	a := &app{Console: con, Target: t}
	var f exportFlags
	cmd := &cobra.Command{
		Use:   "export FILE|SCENARIO --go|--record|--folder DIR|--perfetto|--shiviz|--jepsen|--porcupine",
		Short: "Write a run as a Go test, a record or a folder, or for other tools",
		Long: `explain, view and export read a record without the program that made it. FILE
may be a record, except for --go.

--folder makes a folder in DIR for each time, and replaces nothing. Write times
as explain prints them: before:4.620000 is just before a fault at that time, and
after:4.620000 or 4.620000 is just after it. For real servers, README.md in each
folder is a bug report that needs no knowledge of raftsim.

The Go test contains the seed file. It fails as long as the run breaks a rule.
Shrink the file first: then the test is short and stays valid when the code
changes. For a scenario or a program of your own, --catalogue is the call of a
function that returns your *scenarios.Catalogue.`,
		Args: usage.Exactly(1, "a seed file or a scenario"),
		RunE: func(cmd *cobra.Command, args []string) error { return a.export(cmd, args[0], &f) },
	}
	if a.Source() != nil {
		cmd.Long += `

For a cluster.toml, the test builds the programs itself. It finds the file from
the folder of --out. The command prints the lines that make its module.
After a change of the servers, it also fails if a similar run shows the
violation (see replay).`
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.golang, "go", false, "a Go test that replays a seed file")
	flags.BoolVar(&f.record, "record", false, "all events of the run, as JSON Lines")
	flags.StringVar(&f.folder, "folder", "", "the history, and each server's log, files and goroutines, in `DIR`")
	flags.StringArrayVar(&f.at, "at", []string{"end"}, "virtual `TIMES` for --folder, like before:4.62,after:4.62")
	flags.BoolVar(&f.perfetto, "perfetto", false, "a trace for ui.perfetto.dev or chrome://tracing, as JSON")
	flags.BoolVar(&f.shiviz, "shiviz", false, "a log with vector clocks for ShiViz")
	flags.BoolVar(&f.jepsen, "jepsen", false, "the history of the clients, as EDN")
	flags.BoolVar(&f.porcupine, "porcupine", false, "Porcupine's page of the key whose history is not linearizable, as HTML")
	flags.StringVar(&f.seed, "seed", "1", "`seed` of the scenario: decimal, 0x hexadecimal, a commit hash, or random")
	flags.StringArrayVar(&f.set, "set", nil, "change an option of the scenario, `KEY=VALUE`; may be repeated")
	flags.StringVarP(&f.out, "out", "o", "", "write to `FILE`, like lost_update_test.go or trace.json (default: stdout)")
	flags.StringVar(&f.pkg, "package", "", "`NAME` of the package of the test (default: fits the other Go files in the folder of --out, or regress)")
	flags.StringVar(&f.catalog, "catalogue", "", "`CALL` that returns the catalogue, like catalogue(t)")
	flags.BoolVar(&f.force, "force", false, "replace an existing file")
	flags.DurationVar(&f.hang, "hang", campaign.DefaultHang, "give up the run after this long; 0 for no limit")
	usage.AddSeedNames(cmd, "seed")
	return cmd
}

func (a *app) export(cmd *cobra.Command, name string, f *exportFlags) error {
	formats := 0
	for _, chosen := range [...]bool{f.golang, f.record, f.folder != "", f.perfetto, f.shiviz, f.jepsen, f.porcupine} {
		if chosen {
			formats++
		}
	}
	if formats != 1 {
		return errors.New("export needs the flag --go, --record, --folder, --perfetto, --shiviz, --jepsen or --porcupine, and only one of them")
	}
	if err := usage.NotNegative("hang", f.hang); err != nil {
		return err
	}
	if f.folder != "" {
		return a.exportFolder(cmd, name, f)
	}
	if cmd.Flags().Changed("at") {
		return errors.New("--at needs --folder")
	}
	_, err := os.Stat(filepath.Dir(f.out))
	makesFolder := f.golang && errors.Is(err, os.ErrNotExist)
	if makesFolder {
		if err := usage.CheckOutsideStores("--out", f.out); err != nil {
			return err
		}
	} else if f.out != "" {
		if err := usage.CheckTarget("--out", f.out); err != nil {
			return err
		}
		if _, err := os.Stat(f.out); err == nil && !f.force {
			return fmt.Errorf("%s: it exists: --force replaces it", f.out)
		}
	}
	prepare := a.exportRun
	if f.golang {
		prepare = a.exportTest
	}
	write, err := prepare(cmd, name, f)
	if err != nil {
		return err
	}
	if f.out == "" {
		return exit.Unwritten(write(a.Out()))
	}
	if err := os.MkdirAll(filepath.Dir(f.out), 0o777); err != nil {
		return err
	}
	if err := campaign.ReplaceFile(f.out, write); err != nil {
		return err
	}
	if f.golang {
		fmt.Fprint(a.Err(), stepsToRun(filepath.Dir(f.out), f.catalog == ""))
	}
	return nil
}

// exportRun returns the function that writes a run in the format of another tool.
func (a *app) exportRun(cmd *cobra.Command, name string, f *exportFlags) (func(io.Writer) error, error) {
	for _, flag := range [...]string{"package", "catalogue"} {
		if cmd.Flags().Changed(flag) {
			return nil, fmt.Errorf("--%s is for Go tests: it needs --go", flag)
		}
	}
	var times explain.StepTimes
	events, moments := new(record.Writer), explain.NewRecorder()
	switch {
	case f.jepsen:
		events.Filter, events.Without = times.Note, record.AllDetails
	case f.porcupine:
		events.Filter, events.Without = export.ForPorcupine, record.Lines|record.Messages|record.States
	case f.perfetto, f.shiviz:
		events.Filter, events.Without = moments.Add, explain.NotInMoments
	}
	rec, err := a.namedRecord(cmd, name, f.seed, f.set, f.hang, events)
	if err != nil {
		return nil, err
	}
	a.noteDropped(rec)
	if f.record {
		return func(w io.Writer) error { return recordfile.Write(w, rec) }, nil
	}
	if f.porcupine {
		var page bytes.Buffer
		err = a.exportPorcupine(&page, name, rec)
		return realfile.Content(page.Bytes()), err
	}
	run, format := moments.Finish(rec), export.Perfetto
	switch {
	case f.shiviz:
		format = export.ShiViz
	case f.jepsen && rec.Accounts == nil:
		return nil, fmt.Errorf("%s: %w", name, export.ErrNoAccounts)
	case f.jepsen:
		a.noteWeakReads(rec)
		run.Times, format = times, export.Jepsen
	}
	return func(w io.Writer) error { return format(w, run) }, nil
}

func (a *app) exportPorcupine(w io.Writer, name string, rec *record.Record) error {
	var own checker.Model
	if s, err := a.Catalogue().Lookup(rec.Scenario); err == nil && !recordfile.Is(name) { // a saved record lacks the types of the model
		if custom, isCustom := s.Application.(*workload.Custom); isCustom {
			own = custom.Model
		}
	}
	err := export.Porcupine(w, rec, own)
	if errors.Is(err, export.ErrLinearizable) {
		return exit.With(exit.Inconclusive, fmt.Errorf("%s: %w", name, err))
	} else if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

func (a *app) noteWeakReads(rec *record.Record) {
	var weak uint64
	for _, account := range rec.Accounts {
		if account.Weak {
			weak++
		}
	}
	if weak > 0 {
		fmt.Fprintf(a.Err(), "%s: the history leaves out %s that may return old values, so a check of it can miss a violation of the run\n",
			a.Name(), layout.Counted(weak, "read"))
	}
}

func (a *app) noteDropped(rec *record.Record) {
	if rec.Dropped > 0 {
		fmt.Fprintf(a.Err(), "%s: the run is too long for a record, which leaves out %d events: it is whole from %v to %v\n", a.Name(), rec.Dropped, rec.WholeFrom, rec.WholeUntil)
	}
}

// exportTest returns the function that writes a test that replays a seed file.
func (a *app) exportTest(cmd *cobra.Command, path string, f *exportFlags) (func(io.Writer) error, error) {
	if !cmd.Flags().Changed("package") {
		f.pkg = packageBeside(f.out, f.catalog != "")
	}
	if !token.IsIdentifier(f.pkg) {
		return nil, fmt.Errorf("--package %q: must be the name of a Go package", f.pkg)
	}
	if cmd.Flags().Changed("seed") || len(f.set) > 0 {
		return nil, fmt.Errorf("--go needs a seed file: %s run SCENARIO --save FILE writes one", a.Name())
	}
	if recordfile.Is(path) {
		return nil, fmt.Errorf("%s: it is a record, and a Go test needs a seed file", path)
	}
	file, err := a.OpenSeedFile(path, false)
	if err != nil {
		return nil, err
	}
	if f.catalog == "" && a.Catalogue().Traits(file.Case.Scenario).RunsTests {
		return nil, fmt.Errorf("go test cannot replay a seed file of Go tests: keep the file, and run %s replay %s", a.Name(), campaign.Quoted(path))
	}
	text, err := recordfile.ReadSeedFile(path)
	if err != nil {
		return nil, err
	}
	if file.Expect.Verdict == scenarios.Violation && file.Expect.Similar.Failed < 2 && shrink.Reseeds(a.Catalogue(), file.Case.Scenario) {
		why := "the file records too few similar runs that fail, so after a change the test can pass by luck"
		if file.Expect.OlderSimilar.Runs > 0 {
			why = "an older search has counted the similar runs of the file, so after a fix the test counts as skipped"
		}
		a.Note(path + ": " + why + ". While the bug is there, shrink the file or replay it with --measure, and export it again.")
	}
	if f.catalog == "" && a.Call().GoScenarios != nil {
		if f.scenarios, f.imports, err = a.Call().GoScenarios(filepath.Dir(f.out)); err != nil {
			return nil, err
		}
	}
	source, err := goTestOf(a.Catalogue(), file, string(text), f)
	return realfile.Content(source), err
}

// packageBeside returns the package for a test in this file, so that it builds with the other Go
// files of the folder. A test of built-in scenarios has a package of its own, because they may
// import the folder. A test with a catalogue of the user can call the functions of the folder.
func packageBeside(file string, catalogue bool) string {
	name := "regress"
	entries, _ := os.ReadDir(filepath.Dir(file)) // CheckTarget has reported errors
	for _, entry := range entries {
		if file == "" || filepath.Ext(entry.Name()) != ".go" {
			continue
		}
		source, err := parser.ParseFile(token.NewFileSet(), filepath.Join(filepath.Dir(file), entry.Name()), nil, parser.PackageClauseOnly)
		switch {
		case err != nil:
		case strings.HasSuffix(entry.Name(), "_test.go"):
			name = source.Name.Name
		case catalogue:
			return source.Name.Name
		default:
			return source.Name.Name + "_test"
		}
	}
	return name
}

// goTestOf returns the source of a test that replays a seed file with this text.
func goTestOf(cat *scenarios.Catalogue, file *scenarios.SeedFile, text string, f *exportFlags) ([]byte, error) {
	text = portable(text)
	literal := "`" + text + "`"
	if strings.ContainsAny(text, "`\r") {
		var lines []string
		for line := range strings.Lines(text) {
			lines = append(lines, strconv.Quote(line))
		}
		literal = strings.Join(lines, " +\n")
	}
	catalogue, imports := f.catalog, ""
	switch {
	case catalogue != "":
	case f.scenarios != "":
		imports = fmt.Sprintf("\t\"raftsim/scenarios\"\n\t%q\n", f.imports)
	case cat.IsBuiltin(file.Case.Scenario):
		imports = "\t\"raftsim/scenarios\"\n"
	default:
		return nil, fmt.Errorf("scenario %s is not built in, or runs other servers than the built-in one: say with --catalogue where your test gets it from, like --catalogue 'catalogue(t)'", file.Case.Scenario)
	}
	what := strings.TrimSpace(file.Expect.Verdict.String() + " " + file.Expect.Signature)
	var b bytes.Buffer
	standard, skip := `"testing"`, ""
	if f.imports == "raftsim/scenarios/servers" {
		standard += "\n\"runtime\""
		skip = "if runtime.GOOS != \"linux\" {\nt.Skip(\"real servers need Linux\")\n}\n"
	}
	fmt.Fprintf(&b, "package %s\n\nimport (\n%s\n\n%s\t\"raftsim/scenarios/simtest\"\n)\n\n", f.pkg, standard, imports)
	name := "Test" + identifier(file.Case.Scenario) + identifier(file.Expect.Signature)
	fmt.Fprintf(&b, "// %s replays a run of the scenario %s that was recorded as: %s.\nfunc %s(t *testing.T) {\n", name, file.Case.Scenario, what, name)
	b.WriteString(skip)
	if catalogue == "" {
		const check = "\tif err != nil {\n\t\tt.Fatal(err)\n\t}\n"
		all := "scenarios.Builtin()"
		if catalogue = "cat"; f.scenarios != "" {
			all = "all"
			fmt.Fprintf(&b, "\tall, err := %s\n%s", f.scenarios, check)
		}
		fmt.Fprintf(&b, "\tcat, err := scenarios.NewCatalogue(%s...)\n%s", all, check)
	}
	fmt.Fprintf(&b, "\tsimtest.SeedFile(t, %s, %s)\n}\n", catalogue, literal)
	source, err := format.Source(b.Bytes())
	if err != nil {
		return nil, fmt.Errorf("--catalogue %s: must be a Go expression, like mypackage.Catalogue()", f.catalog)
	}
	return source, nil
}

// firstSection is the line that begins a section of a seed file. The sections can have any order.
var firstSection = regexp.MustCompile(`(?m)^-- +(case\.toml|overrides|expect) +--[ \t]*$`)

// portable returns the text of a seed file for readers who do not have the file: without the part
// for people, which names it, and without what follows the file in an issue.
func portable(text string) string {
	text = savedtext.WithLF([]byte(text))
	if first := firstSection.FindStringIndex(text); first != nil {
		text = text[first[0]:]
	}
	if end := strings.Index(text, "\n```"); end >= 0 {
		text = text[:end+1]
	}
	return text
}

// identifier makes a part of a Go name out of words: "LC/missing-commitment" becomes
// "LCMissingCommitment".
func identifier(text string) string {
	var b strings.Builder
	for _, word := range strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		runes := []rune(word)
		b.WriteString(string(unicode.ToUpper(runes[0])) + string(runes[1:]))
	}
	return b.String()
}
