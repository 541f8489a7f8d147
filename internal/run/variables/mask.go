package variables

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"
)

// Mask replaces the values of some variables by their placeholders, in each of their spellings. Several runs may use it at once.
// A nil Mask changes nothing.
type Mask struct {
	spellings []string // the longest first
	replacer  *strings.Replacer
	// ofOwnTexts is for the texts that raftsim has made. It lacks plain words, so that "linearizable" renames no rule.
	ofOwnTexts *Mask
}

// NewMask returns the mask for some variables, or nil if all their values are short.
func NewMask(names []string) *Mask {
	m := maskOf(names)
	if m != nil {
		m.ofOwnTexts = maskOf(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return isWord(Value(name)) }))
	}
	return m
}

func maskOf(names []string) *Mask {
	placeholders := map[string]string{} // by spelling
	var pairs []string
	for _, name := range slices.Sorted(slices.Values(names)) {
		pairs = append(pairs, Placeholder(name), Placeholder(name)) // a second pass must change nothing
		for _, spelling := range spellingsOf(Value(name)) {
			placeholders[spelling] = cmp.Or(placeholders[spelling], Placeholder(name))
		}
	}
	if len(placeholders) == 0 {
		return nil
	}
	longestFirst := func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }
	m := &Mask{spellings: slices.SortedFunc(maps.Keys(placeholders), longestFirst)}
	for _, spelling := range m.spellings {
		pairs = append(pairs, spelling, placeholders[spelling])
	}
	m.replacer = strings.NewReplacer(pairs...)
	return m
}

// Text returns a text without the values.
func (m *Mask) Text(text string) string {
	if m == nil {
		return text
	}
	return m.replacer.Replace(text)
}

// Bytes is Text for bytes. It never changes its argument, but it may return it.
func (m *Mask) Bytes(text []byte) []byte {
	if m == nil {
		return text
	}
	return []byte(m.Text(string(text)))
}

// Blank overwrites the values with stars, so that all other data keeps its place. It reports whether it has found one.
func (m *Mask) Blank(data []byte) (found bool) {
	if m == nil {
		return false
	}
	for _, spelling := range m.spellings {
		for rest := data; ; {
			at := bytes.Index(rest, []byte(spelling))
			if at < 0 {
				break
			}
			found = true
			rest = rest[at+copy(rest[at:], strings.Repeat("*", len(spelling))):]
		}
	}
	return found
}

// Error returns an error whose text lacks the values.
func (m *Mask) Error(err error) error {
	if m == nil || err == nil || m.Text(err.Error()) == err.Error() {
		return err
	}
	return maskedError{text: m.Text(err.Error()), cause: err}
}

type maskedError struct {
	text  string
	cause error
}

func (e maskedError) Error() string { return e.text }
func (e maskedError) Unwrap() error { return e.cause }
