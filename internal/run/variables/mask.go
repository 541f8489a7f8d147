package variables

import (
	"bytes"
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Mask replaces the values of some variables by their placeholders, in each of their spellings. Several runs may use it at once.
// A nil Mask changes nothing.
type Mask struct {
	spellings []string // the longest first
	replacer  *strings.Replacer
	// These share the values for the texts that raftsim has made; see ownText.
	ofWords, ofOthers *Mask
}

// NewMask returns the mask for some variables, or nil if all their values are short. Those of selectors only select tests or code.
// A name that equals such a value does not come from it, so the mask takes them only out of what programs write.
func NewMask(names []string, selectors ...string) *Mask {
	m := maskOf(slices.Concat(names, selectors))
	if m == nil {
		return nil
	}
	var words, others []string
	for _, name := range names {
		if value := Value(name); word.MatchString(value) || testFunction.FindString(value) == value {
			words = append(words, name)
		} else {
			others = append(others, name)
		}
	}
	m.ofWords, m.ofOthers = maskOf(words), maskOf(others)
	return m
}

var (
	// word matches a value that can also be one of raftsim's words, or a name in the user's source.
	word = regexp.MustCompile(`^[A-Za-z_-]{0,16}$`)
	// testFunction matches the name of a Go test at the start of a text.
	testFunction = regexp.MustCompile(`^(Test|Fuzz|Example)[A-Z_]\w*`)
)

func longestFirst(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }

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
	m := &Mask{spellings: slices.SortedFunc(maps.Keys(placeholders), longestFirst)}
	for _, spelling := range m.spellings {
		pairs = append(pairs, spelling, placeholders[spelling])
	}
	m.replacer = strings.NewReplacer(pairs...)
	return m
}

// ofSource matches the parts of a Go stack that come from the source: a head without its labels, a function, and a place.
var ofSource = regexp.MustCompile(`(?m)^goroutine \d+ \[[\w ,.()]*|^created by \S+( in goroutine \d+)?$|` +
	`^ *[\w./%~-]+\.[\w.()*\[\]-]+\((0x[0-9a-f]+\??|[{}, ._])*\)$|^[ \t]+[\w./@+-]+\.(go|s):\d+`)

// Text returns a text without the values. It leaves stacks whole, because they name findings.
func (m *Mask) Text(text string) string {
	if m == nil {
		return text
	}
	masked := m.replacer.Replace(text)
	if masked == text {
		return text
	}
	var out strings.Builder
	done := 0
	for _, span := range ofSource.FindAllStringIndex(text, -1) {
		if part := text[span[0]:span[1]]; m.replacer.Replace(part) != part {
			out.WriteString(m.replacer.Replace(text[done:span[0]]) + part)
			done = span[1]
		}
	}
	return out.String() + m.replacer.Replace(text[done:])
}

// Start is Text for a text that may have lost its end, and with it the end of a value.
func (m *Mask) Start(text string) string {
	if m == nil {
		return text
	}
	text = m.Text(text)
	for at := 0; at+shortest <= len(text); at++ {
		cut := slices.IndexFunc(m.spellings, func(spelling string) bool { return strings.HasPrefix(spelling, text[at:]) })
		if cut >= 0 {
			return text[:at] + m.replacer.Replace(m.spellings[cut])
		}
	}
	return text
}

// Path is Text for a path of a simulated machine. It stays absolute if a value has begun with its slash.
func (m *Mask) Path(name string) string {
	masked := m.Text(name)
	if path.IsAbs(name) && !path.IsAbs(masked) {
		return "/" + masked
	}
	return masked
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
