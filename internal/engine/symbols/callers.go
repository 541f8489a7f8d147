package symbols

// Callers returns the return addresses of all direct calls that are not inlined, by the name of the callee. It reads the
// whole program.
func (t *Table) Callers() map[string][]uint64 {
	byNumber := make([][]uint64, t.count)
	for pc, end := t.entry(0), t.entry(t.count); pc < end; pc += t.code.unit {
		if i := t.calleeAt(pc); i >= 0 {
			byNumber[i] = append(byNumber[i], pc+t.code.callSize)
		}
	}
	byName := map[string][]uint64{}
	for i, addresses := range byNumber {
		if addresses != nil {
			name := t.nameOf(i)
			byName[name] = append(byName[name], addresses...)
		}
	}
	return byName
}

// Callee returns the name of the function that the frame calls, or "" if that is unknown.
func (f Frame) Callee() string { return f.callee.name }

// FirstLine returns the line at which the function of the frame begins.
func (f Frame) FirstLine() int { return int(f.body.firstLine) }
