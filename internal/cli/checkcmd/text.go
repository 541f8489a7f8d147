package checkcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/cli/layout"
	"raftsim/sim"
)

// writeJudgement writes the verdict on a recorded history for people.
func writeJudgement(w io.Writer, h *recorded.History, j *recorded.Judgement, verdict string, steps uint64) {
	what := layout.Counted(uint64(j.Operations), "operation")
	if j.Keys > 1 {
		what += " on " + layout.Counted(uint64(j.Keys), "key")
	}
	fmt.Fprintf(w, "%s: %s\n", verdict, what)
	if j.Answered < j.Operations || j.Failed > 0 {
		outcomes := fmt.Sprintf("%d with a response, %d with an unknown outcome", j.Answered, j.Operations-j.Answered)
		if j.Failed > 0 {
			outcomes += fmt.Sprintf("; %d more failed", j.Failed)
		}
		fmt.Fprintln(w, outcomes)
	}
	switch {
	case len(j.Refused) > 0:
		writeRefusal(w, h, &j.Refused[0])
		if more := len(j.Refused) - 1; more > 0 {
			fmt.Fprintf(w, "\n%s more without a legal order: see --format json\n", layout.Counted(uint64(more), "key"))
		}
	case j.Answered == 0:
		fmt.Fprintln(w)
		layout.Wrap(w, "", "", `No operation has a response, so nothing was checked. A response is an event with the type ok, or a line with an "end" and no error.`)
	case len(j.Undecided) > 0:
		fmt.Fprintln(w)
		layout.Wrap(w, "", "", fmt.Sprintf("The search gave up after %d steps. Values that are written only once need no search. --steps %d looks further.", steps, max(10*steps, recorded.DefaultSteps)))
	}
	writeReadings(w, j.Readings)
}

func writeReadings(w io.Writer, readings []recorded.Reading) {
	if len(readings) > 0 {
		fmt.Fprintln(w, "\nHow the file was read:")
	}
	for _, r := range readings {
		place := ""
		if r.Places > 1 {
			place = fmt.Sprintf("Line %d and %d more: ", r.Line, r.Places-1)
		} else if r.Line > 0 {
			place = fmt.Sprintf("Line %d: ", r.Line)
		}
		layout.WrapWords(w, "  - ", "    ", flagWords(place+sim.Printable(r.Text)))
	}
}

// flagWords splits a text at each space, but not between a flag and its value.
func flagWords(text string) (words []string) {
	flag := false
	for word := range strings.SplitSeq(text, " ") {
		if flag {
			words[len(words)-1] += " " + word
		} else {
			words = append(words, word)
		}
		flag = strings.HasPrefix(word, "--")
	}
	return words
}

// orderShown bounds the operations of an order that a text report shows.
const orderShown = 12

func writeRefusal(w io.Writer, h *recorded.History, r *recorded.Refusal) {
	thing := "key " + sim.Printable(r.Key)
	if r.Key == "" {
		thing = string(h.Model)
	}
	table := operationTable{w: w, h: h, column: 18}
	for _, o := range slices.Concat(r.Order, r.Writers, r.Open, []*recorded.Operation{r.Misfit}) {
		table.column = max(table.column, len(o.Lines())+2)
	}
	if len(r.Order) > 0 {
		fmt.Fprintln(w)
		layout.Wrap(w, "", "", fmt.Sprintf("This order of operations on the %s explains all responses that clients got before %s:", thing, r.Misfit.Lines()))
		table.order(r.Order)
		layout.Wrap(w, "", "", fmt.Sprintf("Then the %s %s.", thing, stateText(h, r.After)))
	}
	title := "The first operation that fits into no order:"
	if len(r.Order) == 0 && r.Key != "" {
		title = fmt.Sprintf("The first operation on the %s that fits into no order:", thing)
	}
	table.section(title, r.Misfit)
	if r.Unwritten != nil {
		layout.Wrap(w, "", "", fmt.Sprintf("No operation wrote %s before this one ended.", sim.Printable(recorded.Show(*r.Unwritten))))
	}
	if seen := r.Misfit.Seen; r.After != nil && seen != *r.After && recorded.Show(seen) == recorded.Show(*r.After) {
		fmt.Fprintln(w, "The two values differ in the part that is not shown.")
	}
	table.section("The nearest operations that wrote what it needs, or tried to:", r.Writers...)
	table.section("Other writes that were under way, or whose outcome is unknown:", r.Open...)
}

func stateText(h *recorded.History, c *checker.Content) string {
	switch {
	case h.Model != recorded.Lock:
		return "contains " + sim.Printable(recorded.Show(*c))
	case !c.Present:
		return "is free"
	case c.Text == "":
		return "is held"
	}
	return "belongs to client " + sim.Printable(c.Text)
}

// operationTable writes operations in two columns: their lines, and what they did.
type operationTable struct {
	w      io.Writer
	h      *recorded.History
	column int // the width of the first one
}

// order writes the end of an order, and the last write if only reads follow it.
func (t operationTable) order(order []*recorded.Operation) {
	from := len(order) - orderShown
	if from < 2 {
		t.rows(order...)
		return
	}
	write := len(order) - 1
	for write >= 0 && (order[write].Kind == checker.OpGet || order[write].Outcome == checker.OutcomeRefused) {
		write--
	}
	hidden := from
	if write >= 0 && write < from {
		t.gap(write)
		t.rows(order[write])
		hidden = from - write - 1
	}
	t.gap(hidden)
	t.rows(order[from:]...)
}

func (t operationTable) gap(operations int) {
	if operations > 0 {
		fmt.Fprintf(t.w, "  (%s before these)\n", layout.Counted(uint64(operations), "operation"))
	}
}

func (t operationTable) section(title string, ops ...*recorded.Operation) {
	if len(ops) > 0 {
		fmt.Fprintln(t.w)
		layout.Wrap(t.w, "", "", title)
		t.rows(ops...)
	}
}

func (t operationTable) rows(ops ...*recorded.Operation) {
	for _, o := range ops {
		text := t.h.Describe(o)
		if o.Client != "" {
			text = "client " + o.Client + ": " + text
		}
		layout.WrapWords(t.w, fmt.Sprintf("  %-*s", t.column, o.Lines()), strings.Repeat(" ", t.column+4), strings.Split(sim.Printable(text), " "))
	}
}
