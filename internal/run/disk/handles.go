package disk

// handles makes the handles of open files, many with one allocation: a log with short segments
// opens thousands of files.
type handles[T any] struct{ free []T }

func (h *handles[T]) next() *T {
	if len(h.free) == 0 {
		h.free = make([]T, 32)
	}
	next := &h.free[0]
	h.free = h.free[1:]
	return next
}
