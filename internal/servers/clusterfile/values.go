package clusterfile

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// syntax says which values a key takes.
type syntax struct {
	words  string // for the reference
	schema schema
	forms  []*form // of the tables among the values
}

// valueType is the type of a key, with its bounds and its default.
type valueType[T any] struct {
	syntax
	otherwise T
	read      func(t table, key string, otherwise T) T
	atLeast   func(least T) valueType[T] // only for numbers and durations
}

// or returns the type with a default.
func (v valueType[T]) or(otherwise T) valueType[T] {
	v.otherwise = otherwise
	v.schema.Default = fmt.Append(nil, otherwise)
	if v.schema.Type == "string" {
		v.schema.Default = strconv.AppendQuote(nil, fmt.Sprint(otherwise))
	}
	return v
}

// typeOf returns a type that has no default.
func typeOf[T any](s syntax, read func(t table, key string) T) valueType[T] {
	return valueType[T]{syntax: s, read: func(t table, key string, _ T) T { return read(t, key) }}
}

func aText() valueType[string] {
	return valueType[string]{syntax: syntax{words: "text", schema: schema{Type: "string"}}, read: table.text}
}

// aTrimmedText ignores spaces at both ends.
func aTrimmedText() valueType[string] {
	v := aText()
	v.read = func(t table, key, otherwise string) string { return strings.TrimSpace(t.text(key, otherwise)) }
	return v
}

func aWord(words ...string) valueType[string] {
	return valueType[string]{
		syntax: syntax{words: "`" + strings.Join(words, "`, `") + "`", schema: schema{Type: "string", Enum: words}},
		read:   func(t table, key, otherwise string) string { return t.word(key, otherwise, words) },
	}
}

func aFlag() valueType[bool] {
	return valueType[bool]{syntax: syntax{words: "boolean", schema: schema{Type: "boolean"}}, read: table.flag}
}

func aNumber(least, most int64) valueType[int64] {
	return valueType[int64]{
		syntax:  syntax{words: fmt.Sprintf("%d to %d", least, most), schema: integers(least, most)},
		read:    func(t table, key string, otherwise int64) int64 { return t.number(key, otherwise, least, most) },
		atLeast: func(least int64) valueType[int64] { return aNumber(least, most) },
	}
}

func aDuration(least, most time.Duration) valueType[time.Duration] {
	const pattern = `^\s*\+?([0-9.]+(ns|us|µs|ms|s|m|h))+\s*$`
	words := strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(fmt.Sprintf("%v to %v", least, most))
	return valueType[time.Duration]{
		syntax: syntax{words: words, schema: schema{Type: "string", Pattern: pattern}},
		read: func(t table, key string, otherwise time.Duration) time.Duration {
			return t.duration(key, otherwise, least, most)
		},
		atLeast: func(least time.Duration) valueType[time.Duration] { return aDuration(least, most) },
	}
}

func aList() valueType[[]string] {
	return typeOf(syntax{words: "list of texts", schema: listOf(scalars())}, table.list)
}

func aTextOrList() valueType[[]string] {
	return typeOf(syntax{words: "text, or a list", schema: anyOf(aText().schema, aList().schema)}, table.texts)
}

// aMap is a table whose keys the user chooses.
func aMap(words string, values schema) valueType[table] {
	return typeOf(syntax{words: words, schema: schema{Type: "object", Others: &values}}, table.table)
}

// aTable refuses the keys that its form lacks.
func aTable(f *form) valueType[table] {
	return typeOf(aTableOf(f).syntax, func(outer table, key string) table {
		t := outer.table(key)
		f.check(t)
		return t
	})
}

// aTableOf leaves it to the caller to choose the form, and to check the keys. The schema chooses by needsOneOf.
func aTableOf(forms ...*form) valueType[table] {
	s := syntax{words: "table", forms: forms, schema: described(forms[len(forms)-1].name)}
	for _, f := range forms[:len(forms)-1] {
		s.schema = choice(havingOneOf(f.needsOneOf...), definition(f.name), s.schema)
	}
	return typeOf(s, table.table)
}

// namedTables is aMap whose values are tables.
func namedTables(f *form) valueType[table] {
	v := aMap("table of tables", definition(f.name))
	v.forms = []*form{f}
	return v
}

// tablesOf is aTableOf for the tables that begin with [[key]].
func tablesOf(forms ...*form) valueType[[]table] {
	return typeOf(syntax{words: "tables", schema: eachTable(aTableOf(forms...).schema), forms: forms}, table.tables)
}
