package sockets

// queue is a queue of bytes that are always in one piece. It reuses its memory.
type queue struct {
	memory []byte
	head   int
}

func (q *queue) bytes() []byte { return q.memory[q.head:] }

func (q *queue) size() int { return len(q.memory) - q.head }

// push appends p. It moves the bytes to the front only if more were dropped than are left, so its amortised
// cost is O(len(p)).
func (q *queue) push(p []byte) {
	if len(q.memory)+len(p) > cap(q.memory) && q.head >= q.size() {
		q.memory, q.head = q.memory[:copy(q.memory, q.bytes())], 0
	}
	q.memory = append(q.memory, p...)
}

// drop removes the first n bytes.
func (q *queue) drop(n int) {
	if q.head += n; q.head == len(q.memory) {
		q.memory, q.head = q.memory[:0], 0
	}
}

// read copies the first bytes to p. It removes them unless peek is set.
func (q *queue) read(p []byte, peek bool) int {
	n := copy(p, q.bytes())
	if !peek {
		q.drop(n)
	}
	return n
}
