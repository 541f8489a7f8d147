// Package tomlfile is the only layer around the TOML library. It gives each mistake and each key its line, and refuses what
// the library would misread. Its callers know which values their keys allow.
package tomlfile

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"math"
	"strconv"
	"strings"

	"github.com/BurntSushi/toml"
)

// Error is a mistake in a text.
type Error struct {
	Line    int // from 1; 0 if it is not known
	Kind    Kind
	Key     string // as it is written; "" if it is not known
	Problem string
	Want    string // with WrongType: one of ANumber, ABool, AList, AText and ATable
}

// Kind says what is wrong.
type Kind int

// These are the kinds of mistakes.
const (
	Other  Kind = iota
	Syntax      // the text is not TOML
	UnknownKey
	WrongType
	WrongValue  // the type of the key has refused it
	WrongNumber // the value is a number, and not one that the key allows
)

// These are the words for the types of values.
const (
	ANumber = "a whole number"
	ABool   = "true or false"
	AList   = `a list, like ["a", "b"]`
	AText   = "text in quotes"
	ATable  = "a table"
)

// Limits bound a text, because the time of the library grows with the square of the depth. 0 means no limit.
type Limits struct {
	Depth int // of nested tables and lists
	Keys  int // tables and lists count too
	Word  int // bytes of a key or number
}

func (l Limits) problem(depth, keys, word int) string {
	switch {
	case l.Depth > 0 && depth > l.Depth:
		return fmt.Sprintf("tables or lists are nested more than %d deep", l.Depth)
	case l.Keys > 0 && keys > l.Keys:
		return fmt.Sprintf("the section has more than %d keys, tables and lists", l.Keys)
	case l.Word > 0 && word > l.Word:
		return fmt.Sprintf("a word of more than %d bytes", l.Word)
	}
	return ""
}

// Document is a text that is valid TOML.
type Document struct {
	Values map[string]any
	Keys   Keys

	text string
	meta toml.MetaData
}

// Parse reads a text whose lines end in LF.
func Parse(text string, limits Limits) (*Document, *Error) {
	keys, tooLarge := scan(text, limits)
	if tooLarge != nil {
		return nil, tooLarge
	}
	d := &Document{Keys: keys, text: text}
	var err error
	if d.meta, err = toml.Decode(text, &d.Values); err != nil {
		return nil, d.errorOf(err, Syntax)
	}
	return d, nil
}

// Decode parses a text without limits, and stores it as Document.Decode does.
func Decode(text string, into any) (Keys, *Error) {
	d, err := Parse(text, Limits{})
	if err != nil {
		return nil, err
	}
	return d.Keys, d.Decode(into)
}

// Decode stores the values in a struct. Each key must be a field there, in upper or lower case, and must fit its type.
func (d *Document) Decode(into any) *Error {
	meta, err := toml.Decode(d.text, into)
	if err != nil {
		return d.errorOf(err, WrongValue)
	}
	if unknown := meta.Undecoded(); len(unknown) > 0 {
		return d.errorAt(unknown[0], UnknownKey, fmt.Sprintf("unknown key %q", unknown[0]))
	}
	return d.cutOff(into)
}

// SpelledTwice refuses "nodes" beside "Nodes", because Decode would use one of them without an error.
func (d *Document) SpelledTwice() *Error {
	spelled := make(map[string]string)
	for _, k := range d.meta.Keys() {
		key := k.String()
		if first, ok := spelled[Fold(key)]; ok && first != key {
			return d.errorAt(k, Other, fmt.Sprintf("%s appears twice, first as %s", key, first))
		}
		spelled[Fold(key)] = key
	}
	return nil
}

// Fold returns the same text for all spellings that Decode treats as the same key.
func Fold(key string) string { return strings.ToLower(strings.ToUpper(key)) }

// All returns each key outside of listed tables as it is written, and its value.
func (d *Document) All() iter.Seq2[string, any] {
	return func(yield func(string, any) bool) {
		for _, key := range d.meta.Keys() {
			if !yield(key.String(), valueAt(d.Values, key)) {
				return
			}
		}
	}
}

// cutOff refuses integers that do not fit, because the library keeps only their lower half in a 32-bit program. To find
// them, cutOff encodes the decoded value again.
func (d *Document) cutOff(decoded any) *Error {
	var back map[string]any
	for _, key := range d.meta.Keys() {
		n, ok := valueAt(d.Values, key).(int64)
		if !ok || n >= math.MinInt32 && n <= math.MaxInt32 {
			continue
		}
		if back == nil {
			text, err := Encode(decoded)
			if err == nil {
				err = toml.Unmarshal(text, &back)
			}
			if err != nil {
				return d.errorAt(key, Other, err.Error())
			}
		}
		if held, ok := valueAt(back, strings.Split(Fold(key.String()), ".")).(int64); ok && held != n {
			return d.errorAt(key, WrongNumber, fmt.Sprintf("%s: %d is more than this 32-bit program can hold: use at most %d, or a 64-bit program", key, n, math.MaxInt32))
		}
	}
	return nil
}

// valueAt returns the value of a key, or nil.
func valueAt(tree map[string]any, key []string) (value any) {
	value = tree
	for _, name := range key {
		table, _ := value.(map[string]any)
		value = table[name]
	}
	return value
}

func (d *Document) errorAt(key toml.Key, kind Kind, problem string) *Error {
	return &Error{Line: d.Keys.Line(strings.Join(key, "."), 0), Kind: kind, Key: key.String(), Problem: problem}
}

// errorOf translates an error of the library.
func (d *Document) errorOf(err error, kind Kind) *Error {
	if pe, ok := errors.AsType[toml.ParseError](err); ok {
		line := min(max(pe.Position.Line, 1), 1+strings.Count(d.text, "\n"))
		return &Error{Line: line, Kind: kind, Key: d.Keys.At(line), Problem: pe.Message}
	}
	// The library reports values of a wrong type only as text: toml: line 24 (last key "workload.keys"): incompatible types ...
	text := strings.TrimPrefix(err.Error(), "toml: ")
	place, problem, _ := strings.Cut(text, "): ")
	number, key, _ := strings.Cut(strings.TrimPrefix(place, "line "), " (last key ")
	line, err := strconv.Atoi(number)
	if err != nil {
		return &Error{Line: 1, Kind: kind, Problem: text}
	}
	e := &Error{Line: line, Kind: kind, Key: strings.Trim(key, `"`)}
	if e.Want = wantedType(problem); e.Want != "" {
		e.Kind, problem = WrongType, "must be "+e.Want
	}
	e.Problem = e.Key + ": " + problem
	return e
}

// wantedType returns our words for the type that a problem of the library asks for, or "".
func wantedType(problem string) string {
	if strings.Contains(problem, "expected table") {
		return ATable
	}
	_, want, _ := strings.Cut(problem, "destination has type ")
	switch name, _, _ := strings.Cut(want, " "); name {
	case "integer":
		return ANumber
	case "boolean":
		return ABool
	case "slice":
		return AList
	case "string", "primitive":
		return AText
	}
	return want
}

// Hint returns the likely cause of a mistake in a line, to follow the problem. If it sees none, it returns otherwise.
func Hint(line, otherwise string) string {
	switch {
	case strings.Contains(strings.ReplaceAll(line, "://", ""), "//"):
		return " (here a comment begins with #, not with //)"
	case strings.ContainsAny(line, "\u201c\u201d\u201e\u2018\u2019"):
		return ` (write straight quotes, "like these")`
	}
	return otherwise
}

// Encode returns a value as TOML, without indentation.
func Encode(v any) ([]byte, error) {
	var b bytes.Buffer
	enc := toml.NewEncoder(&b)
	enc.Indent = ""
	err := enc.Encode(v)
	return b.Bytes(), err
}
