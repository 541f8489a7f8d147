package scenarios

import (
	"fmt"
	"strings"

	"raftsim/internal/run/fieldtags"
	"raftsim/internal/run/tomlfile"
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

// decode decodes a section of TOML into a value, strictly.
func (p *fileParser) decode(section string, into any) error {
	err := decodeTOML(p.text[section], into)
	if err == nil {
		return nil
	}
	at, lines := max(err.Line, 1), strings.Split(p.text[section], "\n")
	line, hint := lines[min(at, len(lines))-1], ""
	if strings.TrimSpace(line) != "" && !strings.ContainsAny(line, "=[") {
		hint = " (write KEY = VALUE, or delete the line)"
	}
	switch {
	case err.Kind == tomlfile.UnknownKey:
		hint = p.newerHint(err.Problem)
	case p.open && section == p.last && at >= len(lines):
		return p.fail(p.first[section]+at-1, "the last line has no line end: the file is cut short")
	default:
		hint = tomlfile.Hint(line, hint)
	}
	return p.fail(p.first[section]+at-1, "%s%s", err.Problem, hint)
}

// newerHint returns a hint at the likely cause of an error if a program wrote the file, or "".
func (p *fileParser) newerHint(problem string) string {
	if _, recorded := p.text[sectionExpect]; recorded && strings.HasPrefix(problem, "unknown ") {
		return " (the file may be from a newer simrun)"
	}
	return ""
}

// decodeTOML decodes TOML into a value, strictly: each key must exist in the value, in upper or
// lower case, must appear once, and must fit its type. Its error says which values the key allows.
func decodeTOML(text string, into any) *tomlfile.Error {
	doc, err := parseTOML(text)
	if err == nil {
		err = doc.Decode(into)
	}
	if err != nil {
		err.Problem = problemOf(text, err)
		return err
	}
	return durationWithoutUnit(doc)
}

// parseTOML parses TOML without a target value.
func parseTOML(text string) (*tomlfile.Document, *tomlfile.Error) {
	if len(text) > maxTOMLBytes {
		return nil, &tomlfile.Error{Line: 1, Problem: fmt.Sprintf("the section has %d bytes, but may have at most %d", len(text), maxTOMLBytes)}
	}
	doc, err := tomlfile.Parse(text, tomlfile.Limits{Depth: maxTOMLDepth, Keys: maxTOMLKeys, Word: maxTOMLWord})
	if err != nil {
		return nil, err
	}
	return doc, doc.SpelledTwice()
}

// durationWithoutUnit refuses the first duration option with a bare number as its value. The decoder has read the number as
// nanoseconds.
func durationWithoutUnit(doc *tomlfile.Document) *tomlfile.Error {
	var options []fieldtags.Field
	for key, value := range doc.All() {
		if _, isNumber := value.(int64); !isNumber {
			continue
		}
		if options == nil {
			options = fieldtags.Sections(Options{})
		}
		for _, known := range options {
			if known.Duration && strings.EqualFold(known.Key, key) {
				return &tomlfile.Error{Line: doc.Keys.Line(key, 0), Kind: tomlfile.WrongNumber, Problem: wantProblem(known.Key, aDuration)}
			}
		}
	}
	return nil
}

// problemOf words a mistake with what seed files know about its key.
func problemOf(text string, e *tomlfile.Error) string {
	key := knownKey(e.Key)
	want := wanted(key)
	switch {
	case e.Kind == tomlfile.UnknownKey:
		return e.Problem + suggestKey(e.Key)
	case e.Want == tomlfile.ATable:
		return fmt.Sprintf("%s: must be a table: the line [%s], and its options below", key, key)
	case want == aDuration && (e.Kind == tomlfile.WrongType || e.Kind == tomlfile.WrongValue):
		return wantProblem(key, aDuration)
	case e.Kind == tomlfile.WrongType:
		return wantProblem(key, e.Want)
	case want == "":
	case e.Kind == tomlfile.Syntax:
		return syntaxProblem(strings.Split(text, "\n")[e.Line-1], key, e.Problem)
	case e.Kind == tomlfile.WrongValue: // the type of the option determines the allowed values
		section, _, _ := strings.Cut(key, ".")
		return key + ": " + strings.TrimPrefix(strings.TrimPrefix(e.Problem, e.Key+": "), section+": ")
	}
	return e.Problem
}

// syntaxProblem says which values a key allows, if the mistake is in the value on its line.
func syntaxProblem(line, key, problem string) string {
	if _, alone := tomlfile.Parse(line, tomlfile.Limits{}); alone == nil {
		return problem // a duplicate key, or a mistake in a line above
	}
	want := wanted(key)
	switch {
	case want != tomlfile.ANumber:
	case strings.Contains(problem, "out of range"):
		want += " below 2^63"
	case strings.Contains(problem, "leading zero"):
		want += " without leading zeros"
	}
	return wantProblem(key, want)
}

// knownKey returns the usual spelling of an option's key. It returns other keys unchanged.
func knownKey(key string) string {
	for _, known := range optionKeys() {
		if strings.EqualFold(known, key) {
			return known
		}
	}
	return key
}

// wantProblem says which values a key allows, and adds the documentation of the option.
func wantProblem(key, want string) string {
	if doc := optionDoc(key); doc != "" {
		return fmt.Sprintf("%s: must be %s: %s", key, want, doc)
	}
	return fmt.Sprintf("%s: must be %s", key, want)
}

// aDuration is a kind of value that package tomlfile does not know.
const aDuration = `a duration with its unit, like "150ms"`

// wanted returns the kind of value that a key allows, or "" for a key that seed files do not have.
func wanted(key string) string {
	switch key {
	case "version", "steps":
		return tomlfile.ANumber
	case "scenario", "seed", "base", "operations", "verdict", "signature", "digest":
		return tomlfile.AText
	case "masks":
		return tomlfile.AList
	}
	switch known := (optionLine{key: key, value: optionValue(Defaults(), key)}); {
	case known.value == "":
		return ""
	case known.duration():
		return aDuration
	case known.value[0] == '"':
		return tomlfile.AText
	case known.value[0] == '[':
		return tomlfile.AList
	case known.value == "true" || known.value == "false":
		return tomlfile.ABool
	}
	return tomlfile.ANumber
}

func suggestKey(key string) string {
	for _, known := range optionKeys() {
		if strings.HasSuffix(known, "."+tomlfile.Fold(key)) {
			return fmt.Sprintf(": did you mean %q?", known)
		}
	}
	switch tomlfile.Fold(key) {
	case "servers", "cluster.servers", "members", "cluster.members", "cluster.size":
		return `: did you mean "cluster.nodes"?`
	}
	if near := sim.Nearest(key, optionKeys()); near != "" {
		return fmt.Sprintf(": did you mean %q?", near)
	}
	return ""
}

// lineOf returns the line of a TOML key ("cluster.nodes") in a section, or the section's first line.
func (p *fileParser) lineOf(section, key string) int {
	if p.text[section] == "" { // the line that begins the section
		return p.first[section] - 1
	}
	return p.first[section] + max(tomlfile.KeysOf(p.text[section]).Line(key, 0), 1) - 1
}
