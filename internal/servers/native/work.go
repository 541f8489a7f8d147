package native

import "time"

// Ahead returns by how much the clock of the process is ahead of that of its machine. After a turn, that is the
// virtual time of its work: its calls, its looks at the clock and its switches of goroutines.
func (p *Process) Ahead() time.Duration {
	now, _ := p.config.Clock()
	return time.Duration(max(0, p.now-uptime-now))
}
