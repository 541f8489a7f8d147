package native

// The compiler makes a NOP and a jump of an empty endless loop, and gives the jump the line 1 for the sake of debuggers. A signal
// can come at either instruction.

import (
	"fmt"
	"regexp"
	"strconv"
)

// inLineOne matches a frame in line 1, up to its address. If the frame is inlined, only a later one has that address.
var inLineOne = regexp.MustCompile(`(?s)\.go:1(\s.*? pc=(0x[0-9a-f]+))`)

// withLinesOfLoops returns the stacks after a signal, with the true line for each such jump.
func (ps *places) withLinesOfLoops(b *Binary, stacks string) string {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.known == nil && ps.read(b) != nil {
		return stacks
	}
	return inLineOne.ReplaceAllStringFunc(stacks, func(frame string) string {
		m := inLineOne.FindStringSubmatch(frame)
		jump, _ := strconv.ParseUint(m[2], 0, 64)   // after an error, no function has the address
		before := ps.symbols.Frames([]uint64{jump}) // it takes the jump for a return address, and so describes the NOP
		if len(before) == 0 {
			return frame
		}
		return fmt.Sprintf(".go:%d%s", before[0][0].Line, m[1])
	})
}
