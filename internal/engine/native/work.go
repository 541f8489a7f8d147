package native

import "time"

// Ahead returns by how much the clock of the process is ahead of that of its machine. After a turn, that is the
// virtual time of its work: its system calls and its long loops.
func (p *Process) Ahead() time.Duration {
	now, _ := p.config.Clock()
	return time.Duration(max(0, p.Acting().now-uptime-now))
}

// WasIdle reports whether the last turn took no virtual time.
func (p *Process) WasIdle() bool { return p.Acting().now == p.Acting().began }
