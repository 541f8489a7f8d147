package clusterfile

// Each key has one declaration, beside the code that reads it. The reader, Schema and the reference page all use it.
// To add a key, call declare, read the key where you need it, and run go test -run Generated -rewrite in this folder.

import "slices"

// about describes a key to users. Its texts are Markdown.
type about struct {
	doc       string
	example   string // a value in TOML
	otherwise string // the default in words, if it is not a constant of the type
}

// declaration is the part of a key that does not depend on its type in Go.
type declaration struct {
	name string
	about
	syntax
}

// key is a key of a cluster.toml whose value is a T.
type key[T any] struct {
	*declaration
	value valueType[T]
}

// keySet has keys that appear in the same tables. It does not change once the package is initialised.
type keySet struct{ keys []*declaration }

// declare adds a key to a set. Call it only to initialise a variable of the package.
func declare[T any](set *keySet, name string, value valueType[T], a about) key[T] {
	d := &declaration{name: name, about: a, syntax: value.syntax}
	set.keys = append(set.keys, d)
	return key[T]{declaration: d, value: value}
}

// read returns the value in a table, or the default. It notes a wrong type, or a value out of bounds, as a mistake.
func (k key[T]) read(t table) T { return k.readOr(t, k.value.otherwise) }

// readOr is read with a default that depends on other keys.
func (k key[T]) readOr(t table, otherwise T) T { return k.value.read(t, k.name, otherwise) }

// readAtLeast is read with a lower bound that depends on other keys.
func (k key[T]) readAtLeast(t table, least T) T {
	return k.value.atLeast(least).read(t, k.name, k.value.otherwise)
}

// in reports whether a table has the key.
func (d *declaration) in(t table) bool { return t.has(d.name) }

// fail notes a mistake in its value.
func (d *declaration) fail(t table, format string, args ...any) { t.fail(d.name, format, args...) }

// form says which keys one kind of table can have.
type form struct {
	name       string // of its definition in the schema
	sets       []*keySet
	without    *declaration   // a key of those sets that has no use here
	needsOneOf []*declaration // for the schema; the reader has a message of its own for each form
	operations bool           // the names of operations are keys, too
}

func formOf(name string, sets ...*keySet) *form { return &form{name: name, sets: sets} }

func (f *form) keys() (all []*declaration) {
	for _, set := range f.sets {
		all = append(all, set.keys...)
	}
	return slices.DeleteFunc(all, func(d *declaration) bool { return d == f.without })
}

// check refuses a table with other keys.
func (f *form) check(t table) { t.allow(namesOf(f.keys())...) }

func namesOf(keys []*declaration) (names []string) {
	for _, d := range keys {
		names = append(names, d.name)
	}
	return names
}
