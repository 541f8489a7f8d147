package overlay

import (
	"fmt"

	"raftsim/internal/servers/native/abi"
)

const (
	// ImageFD is the real descriptor of the archive with the files of a binary. It is read-only.
	ImageFD = abi.SimMemoryFD + 1
	// InImage is added to the host's result of mmap for an offset in that archive, and not in the shared memory.
	InImage int64 = 1 << 62
)

func (l *library) addImage() {
	const mapping = "at = simReal(9, at, size, access, flags&(3|_MAP_ANON)"
	choice := fmt.Sprintf("if offset >= %d { fd, offset = %d, offset-%[1]d }; ", InImage, ImageFD)
	l.replace(change{"runtime/simkernel.go", mapping, choice + mapping})
}
