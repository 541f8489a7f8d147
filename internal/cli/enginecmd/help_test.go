package enginecmd

import (
	"cmp"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/bundle"
	"raftsim/internal/cli/subject"
	"raftsim/internal/run/variables"
	"raftsim/scenarios"
)

// helpPage is the help of one command.
type helpPage struct {
	command string // "init cluster", or "" for the program
	text    string
	opened  *bundle.Flag // if not nil, the command gets this bundle and need not open one
}

// helpPages returns the helps of all commands of simrun. A command with a short help has two pages.
func helpPages(t *testing.T) (all []helpPage) {
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		page := helpPage{command: strings.TrimSpace(strings.TrimPrefix(cmd.CommandPath(), "simrun"))}
		page.text = page.output(t, page.command+" --help")
		all = append(all, page)
		if full := page.output(t, "help "+page.command); full != page.text {
			page.text = full
			all = append(all, page)
		}
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	var root *cobra.Command
	helpPage{}.run(func(r *cobra.Command) { root = r }, "version", io.Discard, io.Discard)
	visit(root)
	return all
}

// changedSource lets a test see and change the commands.
type changedSource struct {
	subject.Source
	change func(root *cobra.Command)
	opened *bundle.Flag
}

func (s changedSource) Extend(root *cobra.Command, given *bundle.Flag, paths *variables.Paths, run func(subject.Campaign) error) {
	s.Source.Extend(root, given, paths, run)
	if s.opened != nil {
		*given = *s.opened
	}
	if s.change != nil {
		s.change(root)
	}
}

var builtinCatalogue = sync.OnceValue(func() *scenarios.Catalogue { return must(scenarios.NewCatalogue(scenarios.Builtin()...)) })

// run runs a command line in the program of the page. change may be nil.
func (p helpPage) run(change func(root *cobra.Command), line string, stdout, stderr io.Writer) int {
	options := cli.Options{Name: "simrun", Source: changedSource{Source: newSource(), change: change, opened: p.opened}}
	return cli.MainOf(builtinCatalogue(), options, strings.Fields(line), stdout, stderr)
}

// output returns what a command line prints. It must succeed.
func (p helpPage) output(t *testing.T, line string) string {
	t.Helper()
	var text strings.Builder
	if code := p.run(nil, line, &text, &text); code != cli.ExitPass {
		t.Fatalf("%s: exit code %d\n%s", line, code, &text)
	}
	return text.String()
}

// onlyParse makes the commands end after they have checked their arguments and flags, and have found their subject.
func onlyParse(cmd *cobra.Command) {
	if parseAndRun := cmd.RunE; cmd.DisableFlagParsing {
		cmd.RunE = func(cmd *cobra.Command, args []string) error { return parseAndRun(cmd, append(args, "--help")) }
	} else {
		cmd.RunE = func(*cobra.Command, []string) error { return nil }
	}
	for _, sub := range cmd.Commands() {
		onlyParse(sub)
	}
}

func TestHelpsBeginWithExamplesThatParse(t *testing.T) {
	enterReleased(t)
	for _, page := range helpPages(t) {
		paragraphs := strings.Split(strings.ReplaceAll(page.text, "\\\n", ""), "\n\n")
		examples := regexp.MustCompile(`(?m)^  simrun (.*)$`).FindAllStringSubmatch(paragraphs[1], -1)
		if !strings.HasPrefix(paragraphs[1], "Examples:\n") || len(examples) == 0 {
			t.Errorf("%s: the help does not begin with examples:\n%s", page.command, page.text)
		}
		for _, example := range examples {
			var complaint strings.Builder
			if code := page.run(onlyParse, example[1], io.Discard, &complaint); code != cli.ExitPass || !strings.HasPrefix(example[1], page.command) {
				t.Errorf("%s: the example %q has exit code %d: %s", page.command, example[1], code, &complaint)
			}
		}
		if wide := regexp.MustCompile(`.{81,}`).FindString(page.text); wide != "" {
			t.Errorf("%s: a line is too wide: %s", page.command, wide)
		}
	}
}

func TestShortHelpsFitAScreenAndLeadToAll(t *testing.T) {
	var page helpPage
	var root *cobra.Command
	page.run(func(r *cobra.Command) { root = r }, "version", io.Discard, io.Discard)
	campaign, _, _ := root.Find([]string{"campaign"})
	var commands, flags []string
	for _, sub := range root.Commands() {
		commands = append(commands, "\n  "+sub.Name()+" ")
	}
	campaign.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			flags = append(flags, " --"+f.Name+" ")
		}
	})
	for _, c := range []struct {
		line, common string
		all          []string
	}{
		{line: "--help", common: "\n  test ", all: commands},
		{line: "campaign --help", common: "--cluster file", all: flags},
	} {
		short := page.output(t, c.line)
		next := regexp.MustCompile(`: simrun (.*)\n$`).FindStringSubmatch(short)
		if strings.Count(short, "\n") > 24 || !strings.Contains(short, c.common) || next == nil {
			t.Fatalf("%s: want at most 24 lines, with %q, and a command at the end:\n%s", c.line, c.common, short)
		}
		full := page.output(t, next[1])
		for _, name := range c.all {
			if !strings.Contains(full, name) {
				t.Errorf("%s lacks %q", next[1], name)
			}
		}
	}
}

func TestShortHelpsOfferOnlyWhatAUsersProgramHas(t *testing.T) {
	foreign := regexp.MustCompile(`simrun|--cluster|\n  test `)
	for line, end := range map[string]string{"--help": ": banksim help\n", "campaign -h": ": banksim help campaign\n"} {
		var text strings.Builder
		code := cli.MainOf(builtinCatalogue(), cli.Options{Name: "banksim"}, strings.Fields(line), &text, &text)
		if code != cli.ExitPass || !strings.HasSuffix(text.String(), end) || foreign.MatchString(text.String()) {
			t.Errorf("%s: exit code %d\n%s", line, code, &text)
		}
	}
}

// Each of these commands checks all its flags. Most then fail at once, because PATH lacks the go command.
var linesForFlags = map[string]string{
	"": "--version", "init": "init ci github --cluster .", "init cluster": "init cluster demo", "test": "test",
	"campaign": "campaign calm --cluster .", "run": "run calm --cluster .", "list": "list --cluster .",
	"replay": "replay lost.seed", "shrink": "shrink lost.seed", "explain": "explain lost.seed", "view": "view lost.seed",
	"likelihood": "likelihood lost.seed", "bisect": "bisect lost.seed --good HEAD", "export": "export lost.seed",
	"report": "report missing", "merge": "merge missing --out merged", "prune": "prune missing",
	"bundle": "bundle --list missing",
	"check":  "check missing --model kv", "measure": "measure missing",
}

// refusal matches the errors about a flag that no value and no other flag can mend.
var refusal = regexp.MustCompile(`unknown (shorthand )?flag|takes no --|is for the command|needs the command|does not work with [a-z]|has only text`)

// listedFlag matches the name of a flag in a help, and the word for its value.
var listedFlag = regexp.MustCompile(`(?m)^  (?:-\w, |    )(--[\w-]+)(?: (\S+))?  `)

// complaintAbout gives a flag to the command of the page, and returns what that writes to stderr.
func (p helpPage) complaintAbout(flag, valueWord string) string {
	values := map[string]string{
		"--bundle": "unpacked", "--cluster": ".", "--format": "json", "duration": "1s", "NAME=VALUE": "A=b", "PROCESS@TIME": "n1@1s",
	}
	line := cmp.Or(linesForFlags[p.command], p.command)
	if flag == "--env" {
		line = strings.Replace(line, "lost.seed", "tests.seed", 1)
	}
	if valueWord != "" {
		flag += "=" + cmp.Or(values[flag], values[valueWord], "1")
	}
	var complaint strings.Builder
	p.run(nil, line+" "+flag, io.Discard, &complaint)
	return complaint.String()
}

// openBundle writes a folder with a bundle of only this program. A command checks some flags only after it has opened
// its bundle. That hashes the program twice, so the commands share the result.
func openBundle(t *testing.T, folder string) *bundle.Flag {
	simrun(t, cli.ExitPass, "bundle -o bundle.tar.gz")
	must(0, os.Mkdir(folder, 0o755))
	if out, err := exec.Command("tar", "-xzf", "bundle.tar.gz", "-C", folder).CombinedOutput(); err != nil {
		t.Fatalf("tar: %v: %s", err, out)
	}
	flag := &bundle.Flag{Path: folder}
	must(flag.Open())
	flag.Close() // a folder stays open; this only resets the origin of the process
	return flag
}

func TestHelpsListOnlyFlagsThatAreTaken(t *testing.T) {
	enterReleased(t)
	opened := openBundle(t, "unpacked")
	t.Setenv("PATH", "") // so no command builds a program
	ofTests := strings.Replace(string(must(os.ReadFile("lost.seed"))), "--faults=power", "--package=mine", 1)
	must(0, os.WriteFile("tests.seed", []byte(ofTests), 0o644))
	pages := helpPages(t)
	for _, page := range pages {
		for _, flag := range listedFlag.FindAllStringSubmatch(page.text, -1) {
			page.opened = nil
			if flag[1] == "--bundle" {
				page.opened = opened
			}
			if complaint := page.complaintAbout(flag[1], flag[2]); refusal.MatchString(complaint) {
				t.Errorf("%s: the help lists %s: %s", page.command, flag[1], complaint)
			}
		}
	}
	// The test must notice a flag that is refused.
	for command, flag := range map[string]string{"campaign": "--env", "shrink": "--debug", "test": "--faults", "measure": "--cluster"} {
		page := pages[slices.IndexFunc(pages, func(p helpPage) bool { return p.command == command })]
		if complaint := page.complaintAbout(flag, "NAME=VALUE"); !refusal.MatchString(complaint) {
			t.Errorf("%s %s is not seen as refused: %s", command, flag, complaint)
		}
	}
}
