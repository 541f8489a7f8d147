package native

import (
	"fmt"
	"strconv"
	"strings"
)

// UsualMemory is the default of Config.Memory.
const UsualMemory = 2 << 30

// ParseMemory reads a value for Config.Memory, like "4GiB".
func ParseMemory(text string) (int64, error) {
	const least, most = 64 << 20, 256 << 30
	for suffix, unit := range map[string]int64{"MiB": 1 << 20, "GiB": 1 << 30} {
		digits, hasUnit := strings.CutSuffix(text, suffix)
		n, err := strconv.ParseInt(strings.TrimSpace(digits), 10, 32)
		if size := n * unit; hasUnit && err == nil && least <= size && size <= most {
			return size, nil
		}
	}
	return 0, fmt.Errorf("%q must be a whole number of MiB or GiB from %dMiB to %dGiB, like 4GiB", text, least>>20, most>>30)
}

func (p *Process) memoryError() *LimitError {
	return &LimitError{Limit: Memory, Amount: fmt.Sprint(p.config.Memory>>20, " MiB")}
}
