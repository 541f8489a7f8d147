package native

// This file lets package names ask a program about its functions.

import "raftsim/internal/engine/symbols"

// FunctionNames implements names.Program. It returns nil for a program without symbols.
func (b *Binary) FunctionNames(word string) (all []string) {
	b.withSymbols(func(t *symbols.Table) { all = t.NamesWith(word) })
	return all
}

// Callees implements names.Program. It knows only the calls of Go.
func (b *Binary) Callees(function string) (all []string) {
	b.withSymbols(func(t *symbols.Table) { all = t.Callees(function) })
	return all
}

// CallNumberAt is symbols.Table.CallNumberAt.
func (b *Binary) CallNumberAt(function string, line int, callee string) (number int, isIndirect bool) {
	b.withSymbols(func(t *symbols.Table) { number, isIndirect = t.CallNumberAt(function, line, callee) })
	return number, isIndirect
}

func (b *Binary) withSymbols(use func(*symbols.Table)) {
	ps := placesOf(b)
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known != nil || ps.read(b) == nil {
		use(ps.symbols)
	}
}
