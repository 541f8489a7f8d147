package layout

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"raftsim/internal/tools/campaign"
)

// Commands fit the page, and a shell that joins their lines reads the command.
func TestCommandsCanBePasted(t *testing.T) {
	long := strings.Repeat("folder/", 8)
	joined := regexp.MustCompile(`\\\n +`)
	for _, command := range []string{
		"simrun replay a.seed",
		"simrun explain " + long + "a.seed",
		"simrun explain " + campaign.Quoted(long+"it's a file.seed") + " --format markdown",
		"simrun run canary --seed 1 --set 'workload.classes=[\"cas\", \"append\"]' --set run.window=2s --trace",
	} {
		var text strings.Builder
		Commands(&text, "  ", []campaign.Command{{What: "explain", Line: command}})
		for line := range strings.Lines(text.String()) {
			line = strings.TrimRight(line, "\n")
			if words := shellWords(strings.Trim(line, ` \`)); utf8.RuneCountInString(line) > Columns && len(words) > 1 {
				t.Errorf("%d columns: %s", utf8.RuneCountInString(line), line)
			}
		}
		pasted := joined.ReplaceAllString(text.String(), "")
		if want := "  explain:   " + command + "\n"; pasted != want {
			t.Errorf("the command %s becomes %s", want, pasted)
		}
	}
}
