package tomlfile

import (
	"slices"
	"strings"
)

// The decoder does not say where a key stands. This file finds that out, also in text that is not valid TOML.

// Key is a place that sets a value or begins a table.
type Key struct {
	Name string // with its tables: "cluster.nodes"
	Line int    // from 1
	Form Form
}

// Form says how a key is written.
type Form int

// These are the forms of a key.
const (
	Value       Form = iota // name = 3
	Table                   // [name]
	ListedTable             // [[name]]
)

// Keys are in the order of their text.
type Keys []Key

// KeysOf returns the keys of a text.
func KeysOf(text string) Keys {
	keys, _ := scan(text, Limits{})
	return keys
}

// Line returns the first line that has a key or one below it, or else the line of the inline table around it, or else 0. It prefers
// the given spelling. If from is not 0, it looks only from that line to the end of the listed table there.
func (all Keys) Line(name string, from int) int {
	all = all.within(name, from)
	for _, matches := range [...]func(Key) bool{
		func(k Key) bool { return k.Name == name },
		func(k Key) bool { return strings.EqualFold(k.Name, name) },
		func(k Key) bool { return isBelow(k.Name, name) },
		func(k Key) bool { return k.Form == Value && isBelow(name, k.Name) },
	} {
		if at := slices.IndexFunc(all, matches); at >= 0 {
			return all[at].Line
		}
	}
	return 0
}

func (all Keys) within(name string, from int) Keys {
	if from == 0 {
		return all
	}
	first, _ := slices.BinarySearchFunc(all, from, func(k Key, line int) int { return k.Line - line })
	all = all[first:]
	isNextTable := func(k Key) bool { return k.Line > from && k.Form == ListedTable && isBelow(name, k.Name) }
	if end := slices.IndexFunc(all, isNextTable); end >= 0 {
		return all[:end]
	}
	return all
}

func isBelow(name, table string) bool {
	return len(name) > len(table) && name[len(table)] == '.' && strings.EqualFold(name[:len(table)], table)
}

// Lines returns each line that has a key in this form.
func (all Keys) Lines(name string, form Form) (lines []int) {
	for _, k := range all {
		if k.Form == form && strings.EqualFold(k.Name, name) {
			lines = append(lines, k.Line)
		}
	}
	return lines
}

// At returns the first key to which a line gives a value, or "".
func (all Keys) At(line int) string {
	if at := slices.IndexFunc(all, func(k Key) bool { return k.Line == line && k.Form == Value }); at >= 0 {
		return all[at].Name
	}
	return ""
}

// scanner collects the keys of a text.
type scanner struct {
	keys  Keys
	line  int
	table string   // the last head, with a dot after it
	open  []string // for each open bracket or brace: the key of its value, with a dot after it
	value string   // the same for the value that follows
	head  int      // the brackets of the head that is being read
}

// scan returns the keys of a text, as far as it is within its limits.
func scan(text string, limits Limits) (Keys, *Error) {
	s := scanner{line: 1}
	begin, parts, dots, word := 0, 0, 0, 0 // a key would start at begin
	for i := 0; i < len(text); i++ {
		if word++; text[i] <= ' ' || text[i] == ',' {
			word = 0
		}
		switch text[i] {
		case '#':
			for i+1 < len(text) && text[i+1] != '\n' {
				i++
			}
			word = 0
		case '"', '\'':
			end := stringEnd(text, i)
			s.line += strings.Count(text[i:end], "\n")
			i = end - 1
		case '.':
			dots++
		case '[', '{', '=':
			parts++
			fallthrough
		case ']', '}', ',', '\n':
			s.take(text[i], text[begin:i])
			begin, dots = i+1, 0
		}
		if problem := limits.problem(max(len(s.open), dots), parts, word); problem != "" {
			return s.keys, &Error{Line: s.line, Problem: problem}
		}
	}
	return s.keys, nil
}

// take handles a sign of TOML. before is the text since the last one.
func (s *scanner) take(sign byte, before string) {
	switch sign {
	case '\n':
		s.line++
		if len(s.open) == 0 {
			s.value = ""
		}
	case '=':
		name := s.prefix() + plainName(before)
		s.keys, s.value = append(s.keys, Key{Name: name, Line: s.line}), name+"."
	case '[', '{':
		if sign == '[' && s.value == "" {
			s.head++
		}
		s.open = append(s.open, s.value)
	case ']', '}':
		if s.head > 0 {
			s.beginTable(plainName(before))
		}
		if last := len(s.open) - 1; last >= 0 {
			s.value, s.open = s.open[last], s.open[:last]
		}
	}
}

func (s *scanner) beginTable(name string) {
	form := Table
	if s.head > 1 {
		form = ListedTable
	}
	s.keys, s.table, s.head = append(s.keys, Key{Name: name, Line: s.line, Form: form}), name+".", 0
}

// prefix returns the tables around the next key.
func (s *scanner) prefix() string {
	if len(s.open) > 0 {
		return s.open[len(s.open)-1]
	}
	return s.table
}

// plainName removes the spaces and the quotes around the parts of a key.
func plainName(written string) string {
	parts := strings.Split(written, ".")
	for i := range parts {
		parts[i] = strings.Trim(strings.TrimSpace(parts[i]), `"'`)
	}
	return strings.Join(parts, ".")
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
