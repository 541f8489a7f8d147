package shrink

import (
	"slices"

	"raftsim/scenarios"
	"raftsim/sim"
)

// option is one of an operation that does not have its plainest value. With the word "" it stands for all options of
// an operation whose client has named none.
type option struct {
	line sim.Key
	word string
}

// options are those of a run.
type options []option

// Asked implements sim.SubjectListener.
func (*options) Asked(sim.Key, sim.Time, uint64) {}

// Chose implements sim.OptionListener.
func (all *options) Chose(line sim.Key, word string) {
	if o := (option{line, word}); !slices.Contains(*all, o) {
		*all = append(*all, o)
	}
}

// plainerOptions makes options of operations plain: all at once, then word by word, and then one by one.
func (s *search) plainerOptions() {
	var unnamed, left options
	for _, d := range s.best.Overrides {
		if only := s.vocabulary.Spec(d.Key.Purpose()).Only; only != nil && only(d.Value, nil) != d.Value {
			unnamed = append(unnamed, option{line: d.Key})
		}
	}
	if len(unnamed) == 0 || s.makePlain(&left, unnamed) || s.over() {
		return
	}
	// This run goes on after the violation, because a client names the options of an operation at its end.
	s.runs++
	if _, err := s.runners[0].Run(s.best, scenarios.RunOptions{Subjects: &left, NoDigest: true, Stop: stopper{s.ctx}}); err != nil {
		return
	}
	left = left.where(func(o option) bool { return slices.Contains(unnamed, option{line: o.line}) })
	left = append(left, unnamed.where(func(o option) bool { return len(left.wordsOf(o.line)) == 0 })...)
	var words []string
	for _, o := range left {
		words = append(words, o.word)
	}
	words = slices.Compact(slices.Sorted(slices.Values(words)))
	withWords := func(words ...string) options {
		return left.where(func(o option) bool { return slices.Contains(words, o.word) })
	}
	halve(s, words, func(gone []string) bool { return s.makePlain(&left, withWords(gone...)) })
	for _, word := range words {
		if same := withWords(word); len(same) <= fewLines {
			halve(s, same, func(gone []option) bool { return s.makePlain(&left, gone) })
		}
	}
}

// makePlain tries the best case without some of the options that are left, and reports whether it shows the bug.
func (s *search) makePlain(left *options, gone options) bool {
	kept := left.where(func(o option) bool { return !slices.Contains(gone, o) })
	c := *s.best
	c.Overrides = slices.Clone(c.Overrides)
	for i, d := range c.Overrides {
		if len(gone.wordsOf(d.Key)) > 0 {
			c.Overrides[i].Value = s.vocabulary.Spec(d.Key.Purpose()).Only(d.Value, kept.wordsOf(d.Key))
		}
	}
	_, ok := s.first(1, func(int) *scenarios.Case { return &c })
	if ok {
		*left = kept
	}
	return ok
}

func (all options) where(fits func(option) bool) options {
	return slices.DeleteFunc(slices.Clone(all), func(o option) bool { return !fits(o) })
}

func (all options) wordsOf(line sim.Key) (words []string) {
	for _, o := range all {
		if o.line == line {
			words = append(words, o.word)
		}
	}
	return words
}

// halve takes away halves of some items that cannot all go, then quarters, and so on. It makes fewer tries than reduce:
// if one half of a piece can go, the other one cannot, and no item is tried twice.
func halve[T any](s *search, items []T, takeAway func(gone []T) bool) {
	for pieces := [][]T{items}; len(pieces) > 0 && !s.over(); pieces = pieces[1:] {
		piece := pieces[0]
		switch a, b := piece[:len(piece)/2], piece[len(piece)/2:]; {
		case len(a) == 0:
		case takeAway(a):
			pieces = append(pieces, b)
		case takeAway(b):
			pieces = append(pieces, a)
		default:
			pieces = append(pieces, a, b)
		}
	}
}

// fewLines is the most operations that the search tries one by one.
const fewLines = 32
