// Package progress shows how far a campaign is, between the texts about its findings.
package progress

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/term"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/layout"
	"raftsim/internal/report/status"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// Line shows on stderr how far a campaign is. A terminal has one line that is written again and
// again. Anything else, like the log of a nightly job, gets new lines: after 2, 4, 8 ... seconds,
// and then every minute.
type Line struct {
	every time.Duration // between two updates
	limit time.Duration // of the campaign; 0 for none
	err   io.Writer     // nil for no progress
	out   io.Writer     // for findings
	tty   *os.File      // err if it is a terminal
	board *status.Board // if it is not nil, it shows the progress
	told  sync.Map      // the runs with their findings that have had a line

	mutex sync.Mutex
	shown int           // length of the line on the terminal
	last  time.Duration // when the last line was written elsewhere
}

// New returns the line of a campaign with this time limit. board may be nil.
func New(con *console.Console, board *status.Board, limit time.Duration) *Line {
	p := &Line{every: 2 * time.Second, limit: limit, err: con.Err(), out: con.Out()}
	if con.IsDocument() {
		p.out = con.Err()
	}
	if p.board = board; p.board != nil {
		p.every = time.Second / 2
		p.board.SetTotals("starting the runs")
	} else if con.Quiet() {
		p.err = nil
	} else if f := console.Terminal(con.Err()); f != nil && os.Getenv("TERM") != "dumb" {
		p.every, p.tty = 200*time.Millisecond, f
	}
	return p
}

// width returns how many columns the terminal has.
func (p *Line) width() int {
	if columns, _, err := term.GetSize(int(p.tty.Fd())); err == nil && columns > 0 {
		return columns
	}
	return layout.Columns
}

// Every returns the time between two updates.
func (p *Line) Every() time.Duration { return p.every }

// MarkTold notes that a finding of a run has had its line.
func (p *Line) MarkTold(run, identity string) { p.told.Store(run+identity, true) }

// IsTold reports whether MarkTold was called for them.
func (p *Line) IsTold(run, identity string) bool {
	_, isTold := p.told.Load(run + identity)
	return isTold
}

// Update shows new figures.
func (p *Line) Update(c campaign.Progress) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	switch {
	case p.board != nil:
		p.board.SetTotals(totalsOf(c))
	case p.err == nil:
	case p.tty != nil:
		text := progressLine(c, p.limit, p.width()-1) // the last column would begin a new line
		length := utf8.RuneCountInString(text)
		fmt.Fprintf(p.err, "\r%s%s", text, strings.Repeat(" ", max(p.shown-length, 0)))
		p.shown = length
	case c.Wall-p.last >= min(max(p.last, p.every/2), time.Minute): // not once more at the end of a short campaign
		p.last = c.Wall
		fmt.Fprintln(p.err, progressLine(c, p.limit, logColumns))
	}
}

// Clear removes the line from the terminal.
func (p *Line) Clear() { p.Tell(io.Discard, "") }

// Tell writes a text in place of that line.
func (p *Line) Tell(w io.Writer, text string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.shown > 0 {
		fmt.Fprintf(p.err, "\r%s\r", strings.Repeat(" ", p.shown))
		p.shown = 0
	}
	io.WriteString(w, text) // an error shows when the report is written
}

// Find writes about a finding. The next update shows the progress below it.
func (p *Line) Find(text string) { p.Tell(p.out, text) }

// logColumns is the width of a line of progress in a log.
const logColumns = 2 * layout.Columns

// progressLine returns the text with the most details that fits the width.
func progressLine(p campaign.Progress, limit time.Duration, width int) string {
	clock := layout.Rounded(p.Wall)
	if limit > 0 {
		clock += "/" + layout.Rounded(limit)
	}
	isOver := p.Shrinking > 0 || p.Total > 0 && p.Runs >= p.Total
	p.Runs = max(p.Runs+p.Waiting, p.Violations) // a failing run counts before its experiments end
	runs := fmt.Sprint(p.Runs)
	if p.Total > 0 {
		runs = fmt.Sprintf("%d/%d", p.Runs, p.Total)
	}
	violations := layout.Counted(p.Violations, "violation")
	texts := []string{
		fmt.Sprintf("%s: %s runs, %s runs/s, %s virtual, %s", clock, runs, layout.Rate(p.Runs, p.Wall), p.Virtual.Round(time.Second), violations),
		fmt.Sprintf("%s: %s runs, %s", clock, runs, violations),
		fmt.Sprintf("%s runs, %s", runs, violations),
	}
	if p.Runs == 0 { // the speed is unknown
		texts = texts[1:]
	}
	if p.Total > 0 && p.Runs >= p.Total && p.Violations > 0 {
		texts = slices.Insert(texts, 0, fmt.Sprintf("%s: %s runs, %s; confirming them with further runs", clock, runs, violations))
	}
	if p.Shrinking > 0 {
		kinds, most := layout.Counted(uint64(p.Shrinking), "kind"), (p.ShrinkMost + time.Second - 1).Truncate(time.Second).String()
		if p.ShrinkRuns > 0 {
			most = strings.TrimPrefix(most+" and ", "0s and ") + layout.Counted(p.ShrinkRuns, "run")
		}
		texts = []string{
			fmt.Sprintf("%s: %s made; looking for smaller cases of %s, for at most %s", clock, layout.Counted(p.Runs, "run"), kinds, most),
			fmt.Sprintf("shrinking %s, at most %s", kinds, most),
		}
	}
	if doing := sim.Printable(p.Doing); doing != "" {
		_, what, _ := strings.Cut(doing, ": ")
		texts = slices.Insert(texts, 0,
			fmt.Sprintf("%s: %s runs, %s; %s", clock, runs, violations, doing), fmt.Sprintf("%s runs, %s; %s", runs, violations, what))
	}
	if _, what, isBusy := strings.Cut(sim.Printable(p.Doing), ": "); isBusy && isOver {
		const hint = "; Ctrl-C prints the report"
		texts = slices.Insert(texts, 0, texts[0]+hint, texts[1]+hint, what+hint)
	}
	for _, text := range texts {
		if utf8.RuneCountInString(text) <= width {
			return text
		}
	}
	text := texts[len(texts)-1]
	return text[:max(min(width, len(text)), 0)] // all of it is ASCII
}

// totalsOf is short, because the names of tests follow it.
func totalsOf(p campaign.Progress) string {
	if doing := sim.Printable(p.Doing); doing != "" {
		p.Doing, p.Shrinking = "", 0
		return totalsOf(p) + "; " + doing
	}
	switch runs := p.Runs + p.Waiting; {
	case p.Shrinking > 0:
		return "shrinking " + layout.Counted(uint64(p.Shrinking), "failure")
	case p.Total == 0:
		return layout.Counted(runs, "run")
	case p.Waiting > 0 && runs >= p.Total:
		return fmt.Sprintf("%d/%d runs with all tests", min(p.Runs, p.Total), p.Total)
	default:
		return fmt.Sprintf("%d/%d runs", min(runs, p.Total), p.Total)
	}
}
