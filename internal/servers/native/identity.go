package native

// pid returns the id of the process, which is also that of its session. The group of a server has the same id.
func (p *Process) pid() int64 {
	const lowest, step, count = 100, 37, 900
	if m := p.config.member; m != nil {
		return m.id
	}
	return lowest + int64(p.config.Restarts%count*step%count)
}

// rootThrice is getresuid(2) and getresgid(2).
func (p *Process) rootThrice(c *call) int64 {
	for _, at := range c.Args[:3] {
		p.putInt(at, 0)
	}
	return 0
}
