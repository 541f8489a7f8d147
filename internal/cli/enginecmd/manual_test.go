package enginecmd

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/dev/pagetest"
)

// flagsOfOtherPrograms has those that the manual names for programs like docker.
const flagsOfOtherPrograms = "platform"

var (
	// shownCommand matches the arguments of simrun in a block of a page, or in a sentence.
	shownCommand = regexp.MustCompile("(?m)^ {4,}(?:\\$ )?(?:(?:worker/|go run \\S*)?simrun|go run \\.) ([^\n]+)|`simrun ([^`]+)`")
	// shownFlag matches a flag at the start of a piece of code in a sentence.
	shownFlag = regexp.MustCompile("`--([a-z][a-z-]*)")
	// shellWords matches what the shell takes: a comment, a pipe or a redirection, and all after it.
	shellWords = regexp.MustCompile(` (#|\||>|2>|&).*`)
	// wrongWords matches the errors that no file and no other value can mend.
	wrongWords = regexp.MustCompile(refusal.String() + `|unknown command|does not support`)
)

func pagesOfTheManual() []string {
	root := must(filepath.Abs(cmp.Or(pagetest.Released(), "../../..")))
	return append(pagetest.Pages(root), root+"/README.md")
}

// Tables and sentences name flags without a command.
func TestFlagsOfTheManualExist(t *testing.T) {
	exists := map[string]bool{"help": true} // cobra adds it later
	for name := range strings.FieldsSeq(flagsOfOtherPrograms) {
		exists[name] = true
	}
	var collect func(*cobra.Command)
	collect = func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) { exists[flag.Name] = true })
		for _, sub := range cmd.Commands() {
			collect(sub)
		}
	}
	helpPage{}.run(collect, "--help", io.Discard, io.Discard)
	for _, page := range pagesOfTheManual() {
		for _, m := range shownFlag.FindAllStringSubmatch(textOf(page), -1) {
			if !exists[m[1]] && !pagetest.MayShowRemoved(page, "--"+m[1]) {
				t.Errorf("%s: no command has --%s", filepath.Base(page), m[1])
			}
		}
	}
}

// Package pagetest runs the commands in blocks, many of them only at night. This test parses them, and those in sentences.
func TestCommandsOfTheManualParse(t *testing.T) {
	pages := pagesOfTheManual()
	enterReleased(t)
	t.Setenv("PATH", "")                            // so no command builds a program
	parseSubcommands := func(root *cobra.Command) { // the root itself refuses unknown commands
		for _, sub := range root.Commands() {
			onlyParse(sub)
		}
	}
	complaintAbout := func(line string) string {
		var complaint strings.Builder
		helpPage{}.run(parseSubcommands, shellWords.ReplaceAllString(line, ""), io.Discard, &complaint)
		return complaint.String()
	}
	commands := 0
	for _, page := range pages {
		text := strings.ReplaceAll(string(must(os.ReadFile(page))), "\\\n", "")
		for _, m := range shownCommand.FindAllStringSubmatch(text, -1) {
			line := m[1] + m[2]
			isRemoved := func(word string) bool { return pagetest.MayShowRemoved(page, word) }
			if strings.HasPrefix(line, "COMMAND") || slices.ContainsFunc(strings.Fields(line), isRemoved) {
				continue
			}
			commands++
			if complaint := complaintAbout(line); wrongWords.MatchString(complaint) {
				t.Errorf("%s: simrun %s: %s", filepath.Base(page), line, complaint)
			}
		}
	}
	if commands < 100 {
		t.Errorf("the manual has only %d commands", commands)
	}
	for _, line := range []string{"campain mixed", "--cluster DIR campaign mixed --seads 1", "test ./... --hnag 5m", "explain FILE --known known.toml"} {
		if complaint := complaintAbout(line); !wrongWords.MatchString(complaint) {
			t.Errorf("the mistake in %q is not seen: %s", line, complaint)
		}
	}
}
