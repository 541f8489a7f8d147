package command

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

var (
	// shownCommand matches the arguments of simrun in a block of a page, or in a sentence.
	shownCommand = regexp.MustCompile("(?m)^ {4,}(?:\\$ )?simrun ([^\n]+)|`simrun ([^`]+)`")
	// shellWords matches what the shell takes: a comment, a pipe or a redirection, and all after it.
	shellWords = regexp.MustCompile(` (#|\||>|2>|&).*`)
	// wrongWords matches the errors that no file and no other value can mend.
	wrongWords = regexp.MustCompile(refusal.String() + `|unknown command|does not support`)
)

// Package pagetest runs the commands in blocks, many of them only at night. This test parses them, and those in sentences.
func TestCommandsOfTheManualParse(t *testing.T) {
	pages := must(filepath.Glob(must(filepath.Abs("../../docs")) + "/*/*.md"))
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
			if strings.HasPrefix(line, "COMMAND") {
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
