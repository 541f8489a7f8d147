package overlay

import (
	"fmt"
	"regexp"
	"strings"
)

// WebAssembly has one thread, so an atomic operation is an ordinary one. The library has a function for
// each. These changes let the compiler put its code in the place of the call.

// atomicFiles are the files with atomic operations, and what changes them.
var atomicFiles = map[string]func(text string) (string, error){
	"internal/runtime/atomic/atomic_wasm.go": func(text string) (string, error) {
		const separate = "//go:noinline\n"
		text = strings.ReplaceAll(text, separate, "")
		const writesPointer = "func Casp1(" // and must not tell the garbage collector, as its callers would
		return strings.Replace(text, writesPointer, separate+writesPointer, 1), nil
	},
	"sync/atomic/doc.go":    withBodies,
	"sync/atomic/doc_64.go": withBodies,
	// The functions that have no body are in the runtime.
	"sync/atomic/asm.s": func(string) (string, error) { return "// Functions without a body need this file.\n", nil },
}

// atomicBodies are the bodies of the operations, by the beginning of their names.
var atomicBodies = []struct{ name, body string }{
	{"Swap", spun + "old = *addr; *addr = new; return old"},
	{"CompareAndSwap", "if *addr != old { " + spun + "return false }; *addr = new; return true"},
	{"Add", "*addr += delta; return *addr"},
	{"And", "old = *addr; *addr = old & mask; return old"},
	{"Or", "old = *addr; *addr = old | mask; return old"},
	{"Load", spun + "return *addr"},
	{"Store", "*addr = val"},
}

var (
	atomicFunction = regexp.MustCompile(`(?m)^func (\w+)\(.*$`)
	// inRuntime are the operations that must tell the garbage collector what they do.
	inRuntime = regexp.MustCompile(`^(Swap|CompareAndSwap|Store)Pointer$`)
	// fromRuntime are those that the runtime calls.
	fromRuntime = regexp.MustCompile(`^(Swap|CompareAndSwap|Store)Uintptr$`)
)

// withBodies gives functions their bodies.
func withBodies(text string) (string, error) {
	var unknown error
	text = strings.ReplaceAll(text, "//go:noescape\n", "")
	return atomicFunction.ReplaceAllStringFunc(text, func(line string) string {
		name := atomicFunction.FindStringSubmatch(line)[1]
		if inRuntime.MatchString(name) {
			return line
		}
		for _, b := range atomicBodies {
			if strings.HasPrefix(name, b.name) {
				if fromRuntime.MatchString(name) { // after a write barrier, where no goroutine may sleep
					line += " { " + strings.Replace(b.body, spun, "", 1) + " }"
					if !strings.Contains(text, "//go:linknamestd "+name+"\n") { // as Go 1.27 has it
						line = "//go:linkname " + name + "\n" + line
					}
					return line
				}
				return line + " { " + b.body + " }"
			}
		}
		unknown = fmt.Errorf("sync/atomic has the function %s", name)
		return line
	}), unknown
}
