// Package corename names a Raft core for its seed files. No run depends on that name.
package corename

import (
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"time"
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

// OfMade returns a function that calls create once, and returns the name that create has found. The name is "" if
// create fails, panics or hangs. The runs report such a failure.
func OfMade(create func() (string, error)) func() string {
	const patience = 3 * time.Second
	return sync.OnceValue(func() string {
		named := make(chan string, 1)
		go func() {
			defer close(named)
			defer func() { _ = recover() }()
			name, err := create()
			if err == nil {
				named <- name
			}
		}()
		select {
		case name := <-named:
			return name
		case <-time.After(patience):
			return ""
		}
	})
}

// OfType names the type of a value in the form of Of, or returns "" if it has no name.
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
