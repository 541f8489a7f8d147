package export

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"

	"raftsim/internal/tools/explain"
	"raftsim/sim"
)

// judges is the host of violations that belong to no process.
const judges = "judges"

// shivizHead begins a log that is uploaded to ShiViz: the regular expression of an event, and that of
// the border between runs, which is empty. In a log that is pasted, ShiViz ignores both lines.
const shivizHead = `(?<event>.*)\n(?<host>\S*) (?<clock>{.*})` + "\n\n"

// ShiViz writes a log for ShiViz. An event has two lines, as ShiViz expects by default:
//
//	0.193173 step 17: stands for election in term 1
//	n2 {"n2":4,"n1":3,"n3":2}
//
// The second line has the process and its vector clock. Only events about which there is something to
// tell are in the log. An event that the clocks of others know through a step without a line is
// ordered all the same.
func ShiViz(w io.Writer, r *explain.Recording) error {
	l := shivizLog{w: bufio.NewWriterSize(w, blockSize), clocks: make(map[string]clock)}
	l.w.WriteString(shivizHead)
	after := make([]clock, r.Result.Steps+1) // the clock of the process after each step
	for i := range r.Moments {
		m := &r.Moments[i]
		if m.Sent != 0 {
			l.clocks[m.Proc] = l.clocks[m.Proc].merged(after[m.Sent])
		}
		switch {
		case m.Proc != "" && m.Told != "":
			l.event(m, m.Proc, m.Told)
		case m.Step == 0:
			for _, server := range m.Strikes {
				l.event(m, server, m.Told)
			}
		}
		for _, v := range m.Breaks {
			host := cmp.Or(m.Proc, judges)
			l.event(m, host, "THIS BREAKS THE RULE: "+v.Signature()+": "+v.Detail)
		}
		if m.Step != 0 {
			after[m.Step] = l.clocks[m.Proc]
		}
	}
	for _, v := range r.Result.Violations {
		if v.Step == 0 || v.Step > r.Result.Steps {
			l.event(&explain.Moment{At: r.Result.Virtual}, judges, "THIS BREAKS THE RULE: "+v.Signature()+": "+v.Detail)
		}
	}
	return l.w.Flush()
}

type shivizLog struct {
	w      *bufio.Writer
	clocks map[string]clock // by process; for lookups only
}

// event writes an event. Its second word is never a text of the application: ShiViz would take a line
// that begins with a word and "{" for a clock.
func (l *shivizLog) event(m *explain.Moment, host, text string) {
	c := l.clocks[host].ticked(host)
	l.clocks[host] = c
	when := "between steps:"
	switch {
	case m.Step != 0:
		when = fmt.Sprintf("step %d:", m.Step)
	case m.Line != "":
		when = "!" // a disturbance
	}
	b := fmt.Appendf(l.w.AvailableBuffer(), "%s %s %s\n%s {", seconds(m.At), when, sim.Printable(text), host)
	for i, t := range c {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendInt(append(appendText(b, t.host), ':'), int64(t.events), 10)
	}
	l.w.Write(append(b, "}\n"...)) // an error comes again with Flush
}

// clock is a vector clock: how many events of each process are known. It never changes.
type clock []tick

type tick struct {
	host   string
	events int
}

func (c clock) find(host string) int {
	return slices.IndexFunc(c, func(t tick) bool { return t.host == host })
}

// ticked returns the clock after one more event of a process, which comes first.
func (c clock) ticked(host string) clock {
	if i := c.find(host); i >= 0 {
		c = slices.Clone(c)
		c[i].events++
		return c
	}
	return append(clock{{host, 1}}, c...)
}

// merged returns a clock that knows what both know.
func (c clock) merged(other clock) clock {
	all, isCopy := c, false
	for _, t := range other {
		i := all.find(t.host)
		if i >= 0 && all[i].events >= t.events {
			continue
		}
		if !isCopy {
			all, isCopy = slices.Clone(c), true
		}
		if i < 0 {
			all = append(all, t)
		} else {
			all[i] = t
		}
	}
	return all
}

// seconds renders a time as in a story: "0.302141".
func seconds(at sim.Time) string { return fmt.Sprintf("%d.%06d", at/1e9, at/1000%1e6) }
