package explain

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/report/sentences"
)

// minTextWidth is the least room for the text of an event. With more servers than leave that, the
// diagram has no columns for them.
const minTextWidth = 40

// legend explains the signs that the rows use.
func legend(w io.Writer, rows []row, logs bool) {
	has := func(what func(*row) bool) bool {
		return slices.ContainsFunc(rows, func(r row) bool { return what(&r) })
	}
	text := "* acts"
	if logs {
		text = "> is a log line of the program"
	} else if has(func(r *row) bool { return r.fromServer }) {
		text += ", o sent the message that made it act"
	}
	if has(func(r *row) bool { return r.Disturbance }) {
		text += ", ! is a fault"
	}
	text += "."
	if has(func(r *row) bool { return r.alike > 1 }) {
		text += " (+3) follows at least 3 lines like it that are left out."
	}
	if has(func(r *row) bool { return !logs && strings.Contains(r.Text, "/t") }) {
		text += " 3/t1 is entry 3, of term 1."
	}
	if has(func(r *row) bool { return !r.Log && strings.Contains(r.Text, "#") }) {
		text += " c2#4 is operation 4 of client 2."
	}
	skipped := 0
	for _, r := range rows {
		skipped += r.skipped
	}
	if skipped == 1 {
		text += " 1 other event is left out: --all shows it."
	} else if skipped > 1 {
		text += fmt.Sprintf(" %d other events are left out: --all shows them.", skipped)
	}
	writeWrapped(w, "  ", "  ", text)
}

// maxLines is about how many lines an event has. An answer of a user's state machine can be long.
const maxLines = 3

// diagram writes one row per event: its time, a column for each server, and what happened.
func diagram(w io.Writer, rows []row, whole bool) {
	var names []string
	for _, r := range rows {
		if r.server {
			names = append(names, r.Procs...)
		}
		if r.fromServer {
			names = append(names, r.From)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	names = slices.Compact(names)
	lane := 3
	if len(names) > 0 {
		lane = max(lane, len(names[len(names)-1])+1)
	}
	if len(names)*lane > Width-len(" 12.123456   ")-minTextWidth {
		names = nil
	}
	lanes := func(mark func(name string) string, joined func(i int) bool) string {
		var b strings.Builder
		for i, name := range names {
			b.WriteString(mark(name))
			fill := " "
			if joined(i) {
				fill = "-"
			}
			b.WriteString(strings.Repeat(fill, lane-1))
		}
		return b.String()
	}
	apart := func(int) bool { return false }
	empty := lanes(func(string) string { return "|" }, apart)
	if len(names) > 0 {
		line := strings.Repeat(" ", 11)
		for _, name := range names {
			line += fmt.Sprintf("%-*s", lane, name)
		}
		fmt.Fprintln(w, strings.TrimRight(line, " "))
	}
	for i := range rows {
		r := &rows[i]
		if r.skipped > 0 {
			fmt.Fprintf(w, "%10s %s ... %s\n", "", empty, sentences.Counted(r.skipped, "event"))
		}
		from, first, last := slices.Index(names, r.From), len(names), -1
		for _, name := range append(slices.Clone(r.Procs), r.From) {
			if at := slices.Index(names, name); at >= 0 {
				first, last = min(first, at), max(last, at)
			}
		}
		drawn := lanes(func(name string) string {
			switch {
			case slices.Contains(r.Procs, name):
				return [...]string{"*", "!"}[btoi(r.Disturbance)]
			case name == r.From:
				return "o"
			}
			return "|"
		}, func(i int) bool { return from >= 0 && i >= first && i < last })
		text := r.words(names)
		if !whole && !r.Breaks {
			text = clipped(text, maxLines*(Width-len("  0.123456     ")-len(empty)))
		}
		writeWrapped(w, fmt.Sprintf("%10s %s ", seconds(r.At), drawn), fmt.Sprintf("%10s %s   ", "", empty), text)
	}
}

// timeline writes one row per event, without columns for servers. That leaves room for log lines.
func timeline(w io.Writer, rows []row, whole bool) {
	for i := range rows {
		r := rows[i]
		procs := strings.Join(r.Procs, ",")
		if r.Disturbance || r.Breaks && !r.server {
			procs = ""
		}
		if i > 0 && rows[i-1].At == r.At && rows[i-1].Sent == r.Sent {
			r.Sent = 0
		}
		isOurs := r.Breaks || r.Disturbance || r.loss
		if !whole && !isOurs {
			r.Text = clipped(r.Text, maxLogLine)
		}
		writeWrapped(w, fmt.Sprintf("%10s %-2s ", seconds(r.At), procs), strings.Repeat(" ", 16), r.words(r.Procs))
	}
}

// maxLogLine is the number of bytes of a log line that are shown, unless all is asked for.
const maxLogLine = maxLines * (Width - 20)

// lastLines writes log lines, each with the number of earlier ones like it.
func lastLines(w io.Writer, lines []Event, whole bool) {
	var rows []row
	for _, line := range lines {
		if line.Times > 0 {
			line.Text = fmt.Sprintf("%s (%d lines like it)", line.Text, line.Times+1)
		}
		line.Times, line.Sent = 0, 0
		rows = append(rows, row{Event: line})
	}
	timeline(w, rows, whole)
}

func btoi(b bool) int { return int(evidence.One(b)) }

// words is the text of a row. It names the processes that have no column.
func (r *row) words(names []string) string {
	again := ""
	if r.Times > 0 && r.until == r.At {
		again = fmt.Sprintf(" (%d times)", r.Times+1)
	} else if r.Times > 0 {
		again = fmt.Sprintf(" (%d times, until %s)", r.Times+1, seconds(r.until))
	}
	if r.Sent > 0 && r.Times == 0 && r.mark >= 0 {
		again = fmt.Sprintf(" (the message was sent at %s)", seconds(r.Sent))
	}
	if r.files > 0 {
		again += " (and " + sentences.Counted(r.files, "other file") + ")"
	}
	if r.alike > 1 {
		again += fmt.Sprintf(" (+%d)", r.alike)
	}
	switch {
	case r.Log:
		return "> " + r.Text + again
	case r.Disturbance:
		return "! " + r.Text
	case r.tie:
		return "HERE THE CONTRADICTION SHOWS: " + strings.Repeat(sentences.List(r.Procs)+" ", btoi(r.operation)) + r.Text
	case r.On != "":
		return "handles " + r.On + again + "; THIS BREAKS THE RULE: " + r.Text
	case r.Breaks && !r.server && r.operation:
		return "THIS BREAKS THE RULE: " + sentences.List(r.Procs) + " " + r.Text
	case r.Breaks:
		return "THIS BREAKS THE RULE: " + r.Text
	case len(r.Procs) > 0 && !slices.Contains(names, r.Procs[0]):
		return sentences.List(r.Procs) + " " + r.Text + again
	}
	return r.Text + again
}
