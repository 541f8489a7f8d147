package scoreboard

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/scenarios"
)

// notCaught stands in the page in place of a rule.
const notCaught = "not caught"

// Write writes the page, in Markdown. command is the command that measures it again.
func (b *Board) Write(out io.Writer, command string) error {
	w := bufio.NewWriter(out)
	t := b.Totals()
	seeds := "one seed"
	if b.Bases > 1 {
		seeds = fmt.Sprintf("%d seeds", b.Bases)
	}
	fmt.Fprintf(w, `# Scoreboard

This page says how fast the checkers find the [planted bugs](README.md) that a run can show. These bugs are a
regression suite, so the number of caught ones is not a rate of detection. This command measured and wrote the page:

    %s

It hunted each bug from %s. A hunt ended when a run broke a rule that the bug violates. Without such
a run, it ended after at least %s of CPU time. A bug is caught if more than half of its hunts found it.
Longer hunts may catch the others.

| | |
|---|---|
| Bugs caught | %d of %d |
| Half of them are caught within | %s |
| 90 %% of them are caught within | %s |
| Bugs that clients can notice: a wrong response, or no response | %d |
| Of these, hunted with the checkers of clients alone | %d |
| Of these, caught by the checkers of clients alone | %d |

- **Found by** is the rule that ended most hunts.
- **Runs** and **seconds** belong to the median hunt. The seconds are CPU time, without builds.
- **Checkers of clients alone** see only requests, responses and their times. One more hunt uses only these checkers. It makes
  runs of the bug's scenario and of the scenario harm, whose short runs have faults that follow each other, in turn.
`, command, seeds, b.Time, t.Caught, t.Bugs, b.limit(t.Median), b.limit(t.Ninety), t.Noticeable, t.HuntedAlone, t.Alone)
	b.writeTable(w, "yes", "Bugs that clients can notice")
	b.writeTable(w, "no", "Bugs that clients cannot notice")
	b.writeTable(w, "", "Bugs whose patch does not say whether clients notice them")
	return w.Flush()
}

// writeTable writes the bugs with this value of Score.Clients, if there are any.
func (b *Board) writeTable(w io.Writer, clients, title string) {
	scores := slices.DeleteFunc(slices.Clone(b.Scores), func(s Score) bool { return s.Clients != clients })
	if len(scores) == 0 {
		return
	}
	head := "| bug | found by | in | runs | seconds |"
	if slices.ContainsFunc(scores, func(s Score) bool { return s.Alone != nil }) {
		head += " checkers of clients alone | runs | seconds |"
	}
	fmt.Fprintf(w, "\n## %s\n\n%s\n|%s\n", title, head, strings.Repeat("---|", strings.Count(head, "|")-1))
	for _, s := range scores {
		fmt.Fprintf(w, "| %s | %s | `%s` | %d | %.2f |", s.Bug, judge(s.Judge), s.Scenario, s.Runs, s.CPU.Seconds())
		if s.Alone != nil {
			fmt.Fprintf(w, " %s | %d | %.2f |", judge(s.Alone.Judge), s.Alone.Runs, s.Alone.CPU.Seconds())
		}
		fmt.Fprintln(w)
	}
}

func judge(rule string) string {
	if rule == "" {
		return notCaught
	}
	return "`" + rule + "`"
}

func (b *Board) limit(d time.Duration) string {
	if d == 0 {
		return "more than " + b.Time.String() + " of CPU time"
	}
	return fmt.Sprintf("%.2f s of CPU time", d.Seconds())
}

// CheckTarget returns an error if writing a page to this file would replace something else.
func CheckTarget(path string) error {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return nil
	}
	text, err := os.ReadFile(path)
	if err == nil && strings.HasPrefix(string(text), "# Scoreboard") {
		_, err = ReadCaught(path)
	} else if err == nil {
		err = errors.New("other text")
	}
	if err != nil {
		return &scenarios.FileError{File: path, Problem: "--scoreboard did not write this file, and does not replace it: name a new file"}
	}
	return nil
}

// budget matches the place of a page that has the CPU time of a hunt.
var budget = regexp.MustCompile(`ended after at least (\S+) of CPU time`)

// ReadTime returns the CPU time of each hunt on a page, or 0 if the page does not say it.
func ReadTime(path string) time.Duration {
	text, _ := os.ReadFile(path)
	if found := budget.FindSubmatch(text); found != nil {
		if d, err := time.ParseDuration(string(found[1])); err == nil && d > 0 {
			return d
		}
	}
	return 0
}

// bugRow matches a row about a bug, with its name and its rule. All versions of the page begin a row with these, the
// scenario, and the number of runs.
var bugRow = regexp.MustCompile("(?m)^\\| *([^|]+?) *\\| *([^|]+?) *\\| *`[^|]+` *\\| *\\d+ *\\|")

// ReadCaught returns the bugs that a page calls caught. Errors are *scenarios.FileError.
func ReadCaught(path string) (names []string, err error) {
	text, err := os.ReadFile(path)
	if pe := (*fs.PathError)(nil); errors.As(err, &pe) {
		return nil, &scenarios.FileError{File: path, Problem: pe.Err.Error()}
	} else if err != nil {
		return nil, err
	}
	rows := bugRow.FindAllStringSubmatch(string(text), -1)
	if len(rows) == 0 {
		return nil, &scenarios.FileError{File: path, Problem: "it has no table of planted bugs: name a page that --scoreboard wrote"}
	}
	for _, row := range rows {
		name, rule := row[1], row[2]
		if rule != notCaught {
			names = append(names, name)
		}
	}
	return names, nil
}
