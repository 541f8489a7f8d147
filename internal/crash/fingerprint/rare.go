package fingerprint

import (
	"slices"
	"strings"
)

// Harm is what the choice of rare lines needs of a violation.
type Harm struct {
	Step  uint64 // later lines do not count
	Crash string // its description, if the violation is a crash
	// Weight says how closely the line at a position concerns the violation. A warning adds 2. It may be nil.
	Weight func(line int) int
}

// Rare returns the positions of up to three rare lines of different kinds, the most telling one first. Of lines with
// equal weight it takes the earliest, because the others may follow from that.
func (p *Passing) Rare(lines []Line, h Harm) (chosen []int) {
	const ofWarning, ofUnseen = 2, 1
	var candidates, weights []int
	ofCrash := wordsOf(h.Crash)
	for i, l := range lines {
		if l.Step > h.Step || !p.IsRare(l.Kind) || l.repeats(ofCrash) {
			continue
		}
		weight := 0
		if h.Weight != nil {
			weight = h.Weight(i)
		}
		if l.Grave {
			weight += ofWarning
		}
		if p.With(l.Kind) == 0 {
			weight += ofUnseen
		}
		at := slices.IndexFunc(candidates, func(other int) bool { return lines[other].Kind == l.Kind })
		if at < 0 {
			candidates, weights = append(candidates, i), append(weights, weight)
		} else if weight > weights[at] {
			candidates[at], weights[at] = i, weight
		}
	}
	for len(chosen) < mostNamed && len(candidates) > 0 {
		at := slices.Index(weights, slices.Max(weights))
		chosen = append(chosen, candidates[at])
		candidates, weights = slices.Delete(candidates, at, at+1), slices.Delete(weights, at, at+1)
	}
	return chosen
}

// repeats reports whether the description of a crash has three quarters of the words of a line's message.
func (l Line) repeats(ofCrash []string) bool {
	if len(ofCrash) == 0 {
		return false
	}
	words := wordsOf(l.Text)
	all := len(words)
	own := len(slices.DeleteFunc(words, func(w string) bool { return slices.Contains(ofCrash, w) }))
	return all > 0 && 4*own <= all
}

// wordsOf returns the words of a text without their punctuation. It leaves out values and tags.
func wordsOf(text string) (words []string) {
	for w := range strings.FieldsSeq(text) {
		w = strings.Trim(w, `.,:;"'`)
		if w != "" && !strings.ContainsAny(w, "0123456789=/|()[]{}") {
			words = append(words, w)
		}
	}
	return words
}

// Lost returns the rare lines of a run that a smaller run lacks. A long run has some rare lines by chance. So the
// result is empty if the smaller run has the most telling one, and at least half of all.
func (p *Passing) Lost(lines []Line, h Harm, small []Line) (lost []string) {
	rare, hasFirst := p.Rare(lines, h), true
	for i, at := range rare {
		if !slices.ContainsFunc(small, func(l Line) bool { return l.Kind == lines[at].Kind }) {
			lost, hasFirst = append(lost, lines[at].Text), hasFirst && i > 0
		}
	}
	if hasFirst && 2*len(lost) <= len(rare) {
		return nil
	}
	return lost
}
