package clusterfile

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/internal/run/tomlfile"
	"raftsim/scenarios"
	"raftsim/sim"
)

// document is a file of TOML that is being read. It keeps the first mistake.
type document struct {
	name   string
	lines  []string
	places tomlfile.Keys
	err    error

	withoutSource bool // see ParseWithoutSource
}

// table is a table of a document. Its methods return the default after a mistake.
type table struct {
	*document
	path   string // like "server.ready."; empty for the whole file
	line   int    // where it begins, from 1
	values map[string]any
}

// maxFileBytes and maxNesting bound a file, because the time of the decoder grows with the square of the depth.
const (
	maxFileBytes    = 1 << 20
	maxEncodedBytes = 4 * maxFileBytes // UTF-16 and its line ends take more bytes than the text
	maxNesting      = 1000
)

// parseTables returns the table of a whole file.
func parseTables(name string, data []byte) (table, error) {
	tooLarge := &scenarios.FileError{File: name, Problem: fmt.Sprintf("the file is too large for a cluster.toml: it may have %d bytes", maxFileBytes)}
	if len(data) > maxEncodedBytes {
		return table{}, tooLarge
	}
	text, err := scenarios.DecodeText(name, data)
	if err != nil {
		return table{}, err
	}
	t := table{document: &document{name: name, lines: strings.Split(text, "\n")}, line: 1}
	if len(text) > maxFileBytes {
		return t, tooLarge
	}
	doc, wrong := tomlfile.Parse(text, tomlfile.Limits{Depth: maxNesting})
	if wrong != nil {
		t.failAt(wrong.Line, "%s%s", wrong.Problem, tomlfile.Hint(t.lines[wrong.Line-1], ` (a line looks like key = "text", key = 3 or key = ["a", "b"])`))
		return t, t.err
	}
	t.values, t.places = doc.Values, doc.Keys
	return t, nil
}

func (d *document) failAt(line int, format string, args ...any) {
	if d.err == nil {
		d.err = &scenarios.FileError{File: d.name, Line: line, Problem: sim.Printable(fmt.Sprintf(format, args...))}
	}
}

// fail notes a mistake in the value of a key.
func (t table) fail(key, format string, args ...any) {
	if t.err != nil {
		return // to find the line takes time
	}
	t.failAt(t.lineOf(key), "%s%s: %s", t.path, key, fmt.Sprintf(format, args...))
}

// lineOf returns the line of a key, or that of the table if it lacks the key.
func (t table) lineOf(key string) int {
	if !t.has(key) {
		return t.line
	}
	return cmp.Or(t.places.Line(t.path+key, t.line), t.line)
}

// find returns the first line from a line on that matches and is not a comment, or that line itself.
func (d *document) find(from int, matches func(string) bool) int {
	for i := from; i <= len(d.lines); i++ {
		if line := d.lines[i-1]; !strings.HasPrefix(strings.TrimSpace(line), "#") && matches(line) {
			return i
		}
	}
	return min(from, len(d.lines))
}

// keys returns the keys as the file spells them, in the order of the alphabet.
func (t table) keys() []string { return slices.Sorted(maps.Keys(t.values)) }

// allow refuses other keys than these. Upper and lower case are the same.
func (t table) allow(known ...string) {
	seen := make(map[string]bool)
	for _, key := range t.keys() {
		if lower := strings.ToLower(key); !slices.Contains(known, lower) {
			t.fail(key, "unknown key: the keys here are %s%s", strings.Join(known, ", "), didYouMean(lower, known))
		} else if seen[lower] {
			t.fail(key, "appears twice, in two spellings: delete one")
		} else {
			seen[lower] = true
		}
	}
}

// didYouMean returns the end of an error, or "" if no word is near.
func didYouMean(word string, known []string) string {
	if nearest := sim.Nearest(word, known); nearest != "" && nearest != word {
		return "; did you mean " + nearest + "?"
	}
	return ""
}

func (t table) value(key string) any {
	if v, ok := t.values[key]; ok {
		return v
	}
	for _, k := range t.keys() {
		if strings.EqualFold(k, key) {
			return t.values[k]
		}
	}
	return nil
}

func (t table) has(key string) bool { return t.value(key) != nil }

// typed returns the value of a key. want says in words what T is.
func typed[T any](t table, key string, otherwise T, want string) T {
	if v, ok := t.value(key).(T); ok {
		return v
	} else if t.has(key) {
		t.fail(key, "must be %s", want)
	}
	return otherwise
}

func (t table) text(key, otherwise string) string { return typed(t, key, otherwise, "text in quotes") }

func (t table) flag(key string, otherwise bool) bool {
	return typed(t, key, otherwise, "true or false")
}

func (t table) number(key string, otherwise, least, most int64) int64 {
	want := fmt.Sprintf("a whole number from %d to %d", least, most)
	n := typed(t, key, otherwise, want)
	if t.has(key) && (n < least || n > most) {
		t.fail(key, "must be %s", want)
		return otherwise
	}
	return n
}

func (t table) duration(key string, otherwise, least, most time.Duration) time.Duration {
	if !t.has(key) {
		return otherwise
	}
	want := fmt.Sprintf(`a duration from %v to %v in quotes, like "%v"`, least, most, cmp.Or(otherwise, time.Second))
	d, err := time.ParseDuration(strings.TrimSpace(typed(t, key, "", want)))
	if err != nil || d < least || d > most {
		t.fail(key, "must be %s", want)
		return otherwise
	}
	return d
}

// word returns one of some words.
func (t table) word(key, otherwise string, words []string) string {
	word := strings.ToLower(strings.TrimSpace(t.text(key, otherwise)))
	if !slices.Contains(words, word) {
		t.fail(key, `must be "%s"`, strings.Join(words, `" or "`))
	}
	return word
}

// scalar returns text, a whole number or a truth value as text.
func scalar(v any) (string, bool) {
	switch v.(type) {
	case string, int64, bool:
		return fmt.Sprint(v), true
	}
	return "", false
}

func (t table) list(key string) (all []string) {
	const want = `a list of texts, like ["a", "b"]`
	for _, v := range typed[[]any](t, key, nil, want) {
		text, ok := scalar(v)
		if !ok {
			t.fail(key, "must be %s", want)
		}
		all = append(all, text)
	}
	return all
}

// texts is list, but also takes a single text.
func (t table) texts(key string) []string {
	if text, isText := t.value(key).(string); isText {
		return []string{text}
	}
	return t.list(key)
}

// table returns an inner table. It is empty if the file lacks it.
func (t table) table(key string) table {
	values := typed[map[string]any](t, key, nil, "a table, like "+key+" = { key = value } or ["+t.path+key+"]")
	return table{t.document, t.path + key + ".", t.lineOf(key), values}
}

// tables returns the tables that begin with [[key]]. A single one may begin with [key].
func (t table) tables(key string) (all []table) {
	if _, single := t.value(key).(map[string]any); single {
		return []table{t.table(key)}
	}
	heads, line := t.places.Lines(t.path+key, tomlfile.ListedTable), t.line
	for i, values := range typed[[]map[string]any](t, key, nil, "tables that begin with a line [["+key+"]]") {
		if i < len(heads) {
			line = heads[i]
		}
		all = append(all, table{t.document, key + ".", line, values})
	}
	return all
}
