package scenarios

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/BurntSushi/toml"

	"raftsim/internal/run/fieldtags"

	"raftsim/sim"
)

// These are limits for a section of TOML. The decoder's time grows with the square of the depth,
// and it compares unknown keys with all known ones.
const (
	maxTOMLBytes = 1 << 20 // a case has about 5,000, and 30 more for each mask
	maxTOMLKeys  = 1000    // tables and lists count too; a case has about 150
	maxTOMLDepth = 16      // nested tables and lists; a case has 2
	maxTOMLWord  = 1000    // bytes of a key or number
)

// tomlError is an error in a section of TOML.
type tomlError struct {
	line    int    // from 1; 0: use the line of key
	key     string // "" if the line is known
	problem string
	number  bool // the value is a number, so it must not be read as text
	syntax  bool // the text is not TOML
}

func (e *tomlError) Error() string { return e.problem }

// decode decodes a section of TOML into a value, strictly.
func (p *fileParser) decode(section string, into any) error {
	err := decodeTOML(p.text[section], into)
	if err == nil {
		return nil
	}
	if err.line == 0 {
		return p.fail(p.lineOf(section, err.key), "%s%s", err.problem, p.newerHint(err.problem))
	}
	lines := strings.Split(p.text[section], "\n")
	if p.open && section == p.last && err.line >= len(lines) {
		return p.fail(p.first[section]+err.line-1, "the last line has no line end: the file is cut short")
	}
	return p.fail(p.first[section]+err.line-1, "%s%s", err.problem, commentHint(lines[min(err.line, len(lines))-1]))
}

// newerHint returns a hint at the likely cause of an error if a program wrote the file, or "".
func (p *fileParser) newerHint(problem string) string {
	if _, recorded := p.text[sectionExpect]; recorded && strings.HasPrefix(problem, "unknown ") {
		return " (the file may be from a newer simrun)"
	}
	return ""
}

// commentHint returns a hint at the likely cause of an error in a line of TOML, or "".
func commentHint(line string) string {
	switch {
	case strings.Contains(line, "//"):
		return " (here a comment begins with #, not with //)"
	case strings.ContainsAny(line, "\u201c\u201d\u201e\u2018\u2019"):
		return ` (write straight quotes, "like these")`
	case strings.TrimSpace(line) != "" && !strings.ContainsAny(line, "=["):
		return " (write KEY = VALUE, or delete the line)"
	}
	return ""
}

// decodeTOML decodes TOML into a value, strictly: each key must exist in the value, in upper or
// lower case, must appear once, and must fit its type.
func decodeTOML(text string, into any) *tomlError {
	tree, _, problem := parseTOML(text)
	if problem != nil {
		return problem
	}
	meta, err := toml.Decode(text, into)
	if err != nil {
		return valueError(text, err)
	}
	if unknown := meta.Undecoded(); len(unknown) > 0 {
		key := unknown[0].String()
		return &tomlError{key: key, problem: fmt.Sprintf("unknown key %q%s", key, suggestKey(key))}
	}
	if key := durationWithoutUnit(meta); key != "" {
		return &tomlError{key: key, problem: wantProblem(key, aDuration), number: true}
	}
	return cutOff(meta, tree, into)
}

// parseTOML parses TOML without a target value.
func parseTOML(text string) (tree map[string]any, meta toml.MetaData, problem *tomlError) {
	if line, problem := boundTOML(text); problem != "" {
		return nil, meta, &tomlError{line: line, problem: problem}
	}
	meta, err := toml.Decode(text, &tree)
	if err != nil {
		return nil, meta, syntaxError(text, err)
	}
	return tree, meta, spelledTwice(meta)
}

// boundTOML refuses text for which the decoder would need too long. line is the first one beyond a
// limit, from 1.
func boundTOML(text string) (line int, problem string) {
	if len(text) > maxTOMLBytes {
		return 1, fmt.Sprintf("the section has %d bytes, but may have at most %d", len(text), maxTOMLBytes)
	}
	keys, depth, dots, word := 0, 0, 0, 0
	line = 1
	for i := 0; i < len(text); i++ {
		if word++; text[i] <= ' ' || text[i] == ',' {
			word = 0
		}
		switch text[i] {
		case '\n':
			line++
			dots = 0
		case ',':
			dots = 0
		case '#':
			for i+1 < len(text) && text[i+1] != '\n' {
				i++
			}
			word = 0
		case '"', '\'':
			end := stringEnd(text, i)
			line += strings.Count(text[i:end], "\n")
			i = end - 1
		case '[', '{':
			keys++
			depth++
		case ']', '}':
			depth--
		case '.':
			dots++
		case '=':
			keys++
			dots = 0
		}
		if depth > maxTOMLDepth || dots > maxTOMLDepth {
			return line, fmt.Sprintf("tables or lists are nested more than %d deep", maxTOMLDepth)
		}
		if keys > maxTOMLKeys {
			return line, fmt.Sprintf("the section has more than %d keys, tables and lists", maxTOMLKeys)
		}
		if word > maxTOMLWord {
			return line, fmt.Sprintf("a word of more than %d bytes", maxTOMLWord)
		}
	}
	return 0, ""
}

// stringEnd returns the end of the TOML string that begins at i. A string on one line ends with the
// line at the latest.
func stringEnd(text string, i int) int {
	quote := text[i : i+1]
	if triple := strings.Repeat(quote, 3); strings.HasPrefix(text[i:], triple) {
		if end := strings.Index(text[i+3:], triple); end >= 0 {
			return i + 3 + end + 3
		}
		return len(text)
	}
	for i++; i < len(text) && text[i] != '\n'; i++ {
		if text[i] == quote[0] {
			return i + 1
		}
		if text[i] == '\\' && quote == `"` && i+1 < len(text) && text[i+1] != '\n' {
			i++
		}
	}
	return i
}

// foldKey returns the same text for all spellings that the decoder treats as the same key.
func foldKey(key string) string { return strings.ToLower(strings.ToUpper(key)) }

// knownKey returns the usual spelling of an option's key. It returns other keys unchanged.
func knownKey(key string) string {
	for _, known := range optionKeys() {
		if strings.EqualFold(known, key) {
			return known
		}
	}
	return key
}

// spelledTwice refuses "nodes" beside "Nodes", because the decoder would use one of them without an
// error.
func spelledTwice(meta toml.MetaData) *tomlError {
	spelled := make(map[string]string)
	for _, k := range meta.Keys() {
		key := k.String()
		if first, ok := spelled[foldKey(key)]; ok && first != key {
			return &tomlError{key: key, problem: fmt.Sprintf("%s appears twice, first as %s", key, first)}
		}
		spelled[foldKey(key)] = key
	}
	return nil
}

// cutOff refuses integers that do not fit, because the decoder of a 32-bit program keeps only their
// lower half. To find them, cutOff encodes the decoded value as TOML and compares.
func cutOff(meta toml.MetaData, tree map[string]any, into any) *tomlError {
	var back map[string]any
	for _, key := range meta.Keys() {
		n, ok := valueAt(tree, key, false).(int64)
		if !ok || n >= math.MinInt32 && n <= math.MaxInt32 {
			continue
		}
		if back == nil {
			text, err := marshal(into)
			if err == nil {
				_, err = toml.Decode(string(text), &back)
			}
			if err != nil {
				return &tomlError{key: key.String(), problem: err.Error()}
			}
		}
		if held, ok := valueAt(back, key, true).(int64); ok && held != n {
			return &tomlError{key: key.String(), number: true, problem: fmt.Sprintf(
				"%s: %d is more than this 32-bit program can hold: use at most %d, or a 64-bit program", key, n, math.MaxInt32)}
		}
	}
	return nil
}

// valueAt returns the value of a key in decoded TOML, or nil.
func valueAt(tree map[string]any, key toml.Key, fold bool) (value any) {
	value = tree
	for _, name := range key {
		table, ok := value.(map[string]any)
		if !ok {
			return nil
		}
		if fold {
			name = foldKey(name)
		}
		value = table[name]
	}
	return value
}

// durationWithoutUnit returns the first duration option with a bare number as its value, or "". The
// decoder would read the number as nanoseconds.
func durationWithoutUnit(meta toml.MetaData) string {
	var options []fieldtags.Field
	for _, key := range meta.Keys() {
		if meta.Type(key...) != "Integer" {
			continue
		}
		if options == nil {
			options = fieldtags.Sections(Options{})
		}
		for _, known := range options {
			if known.Duration && strings.EqualFold(known.Key, key.String()) {
				return known.Key
			}
		}
	}
	return ""
}

// syntaxError explains why text is not TOML. If the mistake is in the value of a known key, it says
// which values are allowed.
func syntaxError(text string, err error) *tomlError {
	e := &tomlError{syntax: true}
	e.line, e.problem = tomlProblem(err)
	lines := strings.Split(text, "\n")
	value := lines[min(e.line, len(lines))-1]
	key := keyAt(text, e.line)
	if _, alone := toml.Decode(value, new(map[string]any)); key == "" || alone == nil {
		return e // a duplicate key, or a mistake in a line above
	}
	want := wanted(key)
	switch {
	case want != aNumber:
	case strings.Contains(e.problem, "out of range"):
		want += " below 2^63"
	case strings.Contains(e.problem, "leading zero"):
		want += " without leading zeros"
	}
	e.problem = wantProblem(key, want)
	return e
}

// valueError explains why a value does not fit its key.
func valueError(text string, err error) *tomlError {
	line, problem := tomlProblem(err)
	key := keyAt(text, line)
	switch {
	case key == "" || strings.HasPrefix(problem, key+": "):
	case wanted(key) == aDuration:
		problem = wantProblem(key, aDuration)
	default: // the type of the option determines the allowed values
		section, _, _ := strings.Cut(key, ".")
		problem = key + ": " + strings.TrimPrefix(problem, section+": ")
	}
	return &tomlError{line: line, problem: problem}
}

// wantProblem says which values a key allows, and adds the documentation of the option.
func wantProblem(key, want string) string {
	if doc := optionDoc(key); doc != "" {
		return fmt.Sprintf("%s: must be %s: %s", key, want, doc)
	}
	return fmt.Sprintf("%s: must be %s", key, want)
}

// These are the kinds of values that a key can have.
const (
	aNumber   = "a whole number"
	aDuration = `a duration with its unit, like "150ms"`
	aList     = `a list, like ["a", "b"]`
	aBool     = "true or false"
	aText     = "text in quotes"
)

// wanted returns the kind of value that a key allows, or "" for a key that seed files do not have.
func wanted(key string) string {
	switch key {
	case "version", "steps":
		return aNumber
	case "scenario", "seed", "base", "operations", "verdict", "signature", "digest":
		return aText
	case "masks":
		return aList
	}
	switch known := (optionLine{key: key, value: optionValue(Defaults(), key)}); {
	case known.value == "":
		return ""
	case known.duration():
		return aDuration
	case known.value[0] == '"':
		return aText
	case known.value[0] == '[':
		return aList
	case known.value == "true" || known.value == "false":
		return aBool
	}
	return aNumber
}

// tomlProblem splits an error of the TOML decoder into the line, from 1, and the problem.
func tomlProblem(err error) (line int, problem string) {
	if pe, ok := errors.AsType[toml.ParseError](err); ok {
		return max(pe.Position.Line, 1), pe.Message
	}
	// The decoder reports values of a wrong type only as text: toml: line 24 (last key
	// "workload.keys"): incompatible types ...
	text := strings.TrimPrefix(err.Error(), "toml: ")
	if rest, ok := strings.CutPrefix(text, "line "); ok {
		number, rest, _ := strings.Cut(rest, " ")
		if n, err := strconv.Atoi(number); err == nil {
			key, problem, _ := strings.Cut(strings.TrimPrefix(rest, "(last key "), "): ")
			key = knownKey(strings.Trim(key, `"`))
			return n, typeProblem(key, problem)
		}
	}
	return 1, text
}

// typeProblem names the key and replaces the decoder's names of types by the words of wanted.
func typeProblem(key, problem string) string {
	if strings.Contains(problem, "expected table") {
		return fmt.Sprintf("%s: must be a table: the line [%s], and its options below", key, key)
	}
	_, want, ok := strings.Cut(problem, "destination has type ")
	if !ok {
		return key + ": " + problem
	}
	for _, t := range [...]struct{ name, text string }{
		{"integer", aNumber}, {"boolean", aBool}, {"slice", aList}, {"string", aText}, {"primitive", aText},
	} {
		if strings.HasPrefix(want, t.name) {
			want = t.text
		}
	}
	if wanted(key) == aDuration {
		want = aDuration
	}
	return wantProblem(key, want)
}

func suggestKey(key string) string {
	for _, known := range optionKeys() {
		if strings.HasSuffix(known, "."+foldKey(key)) {
			return fmt.Sprintf(": did you mean %q?", known)
		}
	}
	switch foldKey(key) {
	case "servers", "cluster.servers", "members", "cluster.members", "cluster.size":
		return `: did you mean "cluster.nodes"?`
	}
	if near := sim.Nearest(key, optionKeys()); near != "" {
		return fmt.Sprintf(": did you mean %q?", near)
	}
	return ""
}

// keyLine is a line of TOML that sets a key or begins a table.
type keyLine struct {
	key   string // "cluster.nodes"
	line  int    // from 1
	table bool
}

// keyLines lists the lines with keys. The text may be invalid TOML.
func keyLines(text string) (all []keyLine) {
	clean := func(key string) string {
		parts := strings.Split(key, ".")
		for i := range parts {
			parts[i] = strings.Trim(strings.TrimSpace(parts[i]), `"'`)
		}
		return strings.Join(parts, ".")
	}
	prefix, number := "", 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if table, ok := strings.CutPrefix(line, "["); ok {
			table, _, _ = strings.Cut(strings.TrimPrefix(table, "["), "]")
			table = clean(table)
			prefix = table + "."
			all = append(all, keyLine{key: table, line: number, table: true})
		} else if key, _, ok := strings.Cut(line, "="); ok {
			all = append(all, keyLine{key: prefix + clean(key), line: number})
		}
	}
	return all
}

// lineOf returns the line of a TOML key ("cluster.nodes") in a section, or the section's first
// line. An inline table is one line.
func (p *fileParser) lineOf(section, key string) int {
	lines := keyLines(p.text[section])
	for _, same := range [...]func(a, b string) bool{func(a, b string) bool { return a == b }, strings.EqualFold} {
		for _, l := range lines {
			if same(l.key, key) {
				return p.first[section] + l.line - 1
			}
		}
	}
	for _, l := range lines {
		if !l.table && len(key) > len(l.key) && strings.EqualFold(l.key+".", key[:len(l.key)+1]) {
			return p.first[section] + l.line - 1
		}
	}
	if p.text[section] == "" { // the line that begins the section
		return p.first[section] - 1
	}
	return p.first[section]
}

// keyAt returns the known key that a line of TOML sets, or "" for other lines. The first line is 1.
func keyAt(text string, line int) string {
	for _, l := range keyLines(text) {
		if l.line != line {
			continue
		}
		if key := knownKey(l.key); !l.table && wanted(key) != "" {
			return key
		}
	}
	return ""
}
