// Package corename names a Raft core for its seed files. No run depends on that name.
package corename

import (
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
)

// Of returns the name of a function with its import path: "example.org/raft.NewCore". It is the same in a command and in its tests.
// It returns "" for a closure or a method, because the compiler names an inlined closure after its caller.
func Of[F any](function F) string {
	name := runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name()
	name = strings.ReplaceAll(name, "[...]", "") // of a generic function
	folderEnd := strings.LastIndexByte(name, '/') + 1
	base, rest, _ := strings.Cut(name[folderEnd:], ".")
	if strings.Contains(rest, ".") {
		return ""
	}
	return qualified(strings.ReplaceAll(name[:folderEnd]+base, "%2e", "."), rest)
}

// OfType returns the name of the type of a value, or of what it points to, in the form of Of. It returns "" for a type without a name.
func OfType[T any](value T) string {
	t := reflect.TypeOf(value)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	name, _, _ := strings.Cut(t.Name(), "[")
	return qualified(t.PkgPath(), name)
}

func qualified(path, name string) string {
	if info, ok := debug.ReadBuildInfo(); ok && path == "main" {
		path = info.Path
	}
	if name == "" || path == "main" || path == "command-line-arguments" {
		return ""
	}
	return strings.TrimSuffix(path, "_test") + "." + name
}
