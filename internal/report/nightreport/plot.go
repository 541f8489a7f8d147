package nightreport

import (
	"fmt"
	"strings"
)

const (
	// plotNights is the number of nights in a plot and in the table of the page.
	plotNights = 400
	// fewestSlots keeps the bars of the first nights narrow.
	fewestSlots = 5
	// widestGap is the largest number of bars that have gaps between them.
	widestGap = 60
)

// plot is a chart of stacked bars, one for each night. It is 1 wide for each slot, and 100 high.
type plot struct {
	ID, Title string
	Slots     int
	Layers    []layer
	Tips      []string // by night
	Ticks     []label  // of the values; a strip has none
	Labels    []label  // of the nights
}

// layer is the same part of all bars.
type layer struct {
	Class, Name string
	Path        string // of SVG
	of          func(Night) uint64
}

// label is a text on an axis.
type label struct {
	At           float64 // percent from the left, or from the top
	Text, Anchor string
}

func plots(nights []Night) []plot {
	nights = nights[max(0, len(nights)-plotNights):]
	if len(nights) == 0 {
		return nil
	}
	verdict := func(class, word string) layer {
		return layer{Class: class, Name: word, of: func(n Night) uint64 {
			switch {
			case verdictWord(n.Code) != word:
				return 0
			case n.Code == codeGreen:
				return 1 // a lower bar, for readers who cannot tell green from red
			}
			return 3
		}}
	}
	verdicts := newPlot("verdicts", "Verdicts", nights,
		verdict("good", "green"), verdict("bad", "findings"), verdict("warn", "incomplete"), verdict("back", "failed"))
	verdicts.Ticks = nil
	for i, n := range nights {
		verdicts.Tips[i] = n.Name + ": " + verdictWord(n.Code)
	}
	all := []plot{
		verdicts,
		newPlot("runs", "Runs", nights,
			layer{Class: "plain", Name: "passed or known", of: func(n Night) uint64 { return n.Passed }},
			layer{Class: "warn", Name: "no verdict", of: func(n Night) uint64 { return n.Inconclusive + n.Failed }},
			layer{Class: "bad", Name: "violations", of: func(n Night) uint64 { return n.Violated }}),
		newPlot("findings", "Findings seen", nights,
			layer{Class: "plain", Name: "seen before", of: func(n Night) uint64 { return n.Known }},
			layer{Class: "back", Name: "back again", of: func(n Night) uint64 { return n.BackAgain }},
			layer{Class: "bad", Name: "new", of: func(n Night) uint64 { return n.New }}),
	}
	for _, n := range nights {
		if n.Situations > 0 { // not all systems count situations
			return append(all, newPlot("situations", "Situations", nights,
				layer{Class: "plain", Name: "reached", of: func(n Night) uint64 { return n.Reached }},
				layer{Class: "faint", Name: "not reached", of: func(n Night) uint64 { return n.Situations - n.Reached }}))
		}
	}
	return all
}

func newPlot(id, title string, nights []Night, layers ...layer) plot {
	p := plot{ID: id, Title: title, Slots: max(len(nights), fewestSlots), Layers: layers}
	highest := 0.0
	for _, n := range nights {
		sum := 0.0
		var values []string
		for _, l := range layers {
			sum += float64(l.of(n))
			values = append(values, number(l.of(n))+" "+l.Name)
		}
		highest = max(highest, sum)
		p.Tips = append(p.Tips, n.Name+": "+strings.Join(values, ", "))
	}
	top := p.setTicks(highest)
	gap := 0.0
	if p.Slots <= widestGap {
		gap = 0.1
	}
	below := make([]float64, len(nights))
	for k := range layers {
		var path strings.Builder
		for i, n := range nights {
			if height := 100 * float64(layers[k].of(n)) / top; height > 0 {
				below[i] += height
				// One violation in a million runs is still to be seen.
				height = max(height, 1.5)
				fmt.Fprintf(&path, "M%g %.1fh%gv%.1fh-%gz", float64(i)+gap, max(0, 100-max(below[i], height)), 1-2*gap, height, 1-2*gap)
			}
		}
		layers[k].Path = path.String()
	}
	p.setLabels(nights)
	return p
}

// setTicks marks round values on the axis, and returns the value at its top.
func (p *plot) setTicks(highest float64) (top float64) {
	const mostSteps = 4
	step := 1.0
	for i := 0; step*mostSteps < highest; i++ {
		step *= [...]float64{2, 2.5, 2}[i%3] // 1, 2, 5, 10 ...
	}
	for top = step; top < highest; {
		top += step
	}
	for value := 0.0; value <= top; value += step {
		text, short := "", value
		for _, unit := range []string{"k", "M", "G", "T", "P", "E"} {
			if short >= 1000 {
				text, short = unit, short/1000
			}
		}
		p.Ticks = append(p.Ticks, label{At: 100 - 100*value/top, Text: fmt.Sprintf("%.3g%s", short, text)})
	}
	return top
}

// setLabels names the first, the middle and the last night, as far as there is room.
func (p *plot) setLabels(nights []Night) {
	add := func(i int, at float64, anchor string) {
		text := []rune(nights[i].Name)
		if len(text) > 14 {
			text = append([]rune("..."), text[len(text)-12:]...) // names of nights differ at their ends
		}
		p.Labels = append(p.Labels, label{At: 100 * at / float64(p.Slots), Text: string(text), Anchor: anchor})
	}
	n := len(nights)
	add(0, 0, "start")
	if n >= fewestSlots {
		add(n/2, float64(n/2)+0.5, "middle")
	}
	switch {
	case n == 2:
		add(1, 1.5, "start")
	case n > 2:
		add(n-1, float64(n), "end")
	}
}
