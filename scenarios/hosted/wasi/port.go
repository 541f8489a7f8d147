package wasi

// These methods of line implement fuller, and those of port and the types with it Descriptor.

func (l *line) Now() int64 {
	if l.catching {
		return l.now
	}
	return l.system.Now()
}

func (l *line) Random(p []byte) { l.ask(&exchange{kind: askRandom, port: -1, size: len(p)}, p) }

func (l *line) Shuffled() bool {
	x := exchange{kind: askShuffled, port: -1}
	l.ask(&x, nil)
	return x.n == 1
}

func (l *line) Output(p []byte) { l.ask(&exchange{kind: askOutput, port: -1}, p) }

func (l *line) OpenFile(path string, flags int) (Descriptor, Errno) {
	x := exchange{kind: askOpen, port: -1, size: flags, rare: &rare{path: path}}
	l.ask(&x, nil)
	return l.newest(&x)
}

// about asks about one or two paths.
func (l *line) about(x exchange, path, to string) exchange {
	x.port, x.rare = -1, &rare{path: path, to: to}
	l.ask(&x, nil)
	return x
}

func (l *line) Stat(path string) (Info, Errno) {
	x := l.about(exchange{kind: askStat}, path, "")
	return x.rare.info, x.err
}

func (l *line) Lstat(path string) (Info, Errno) {
	x := l.about(exchange{kind: askLstat}, path, "")
	return x.rare.info, x.err
}

func (l *line) Readlink(path string) (string, Errno) {
	x := l.about(exchange{kind: askReadlink}, path, "")
	return x.rare.to, x.err
}

func (l *line) Mkdir(path string) Errno { return l.about(exchange{kind: askMkdir}, path, "").err }

func (l *line) Remove(path string, directory bool) Errno {
	x := exchange{kind: askRemove}
	if directory {
		x.size = 1
	}
	return l.about(x, path, "").err
}

func (l *line) Rename(from, to string) Errno { return l.about(exchange{kind: askRename}, from, to).err }

func (l *line) Link(from, to string) Errno { return l.about(exchange{kind: askLink}, from, to).err }

func (l *line) Symlink(target, path string) Errno {
	return l.about(exchange{kind: askSymlink}, path, target).err
}

func (l *line) SetModified(path string, at int64) Errno {
	return l.about(exchange{kind: askSetModified, offset: at}, path, "").err
}

// port is a descriptor of a process whose questions are recorded.
type port struct {
	line   *line
	number int32
}

func (p port) ask(kind question, data []byte) exchange {
	x := exchange{kind: kind, port: p.number, size: len(data)}
	p.line.ask(&x, data)
	return x
}

func (p port) Info() Info { x := p.ask(askInfo, nil); return x.rare.info }

func (p port) Read(b []byte) (int, Errno) { x := p.ask(askRead, b); return int(x.n), x.err }

func (p port) Write(b []byte) (int, Errno) { x := p.ask(askWrite, b); return int(x.n), x.err }

// Ready does not ask: only the process itself records what is ready, see Instance.ready.
func (p port) Ready(write bool) bool { return p.line.ports[p.number].Ready(write) }

func (p port) Close() { p.ask(askClose, nil) }

func (p port) CloseWrite() { p.ask(askCloseWrite, nil) }

func (p port) Control(call int, argument int64) (int64, Errno) {
	x := exchange{kind: askControl, port: p.number, size: call, offset: argument}
	p.line.ask(&x, nil)
	return x.n, x.err
}

type filePort struct{ port }

func (p filePort) ReadAt(b []byte, offset int64) (int, Errno) {
	x := exchange{kind: askReadAt, port: p.number, size: len(b), offset: offset}
	p.line.ask(&x, b)
	return int(x.n), x.err
}

func (p filePort) WriteAt(b []byte, offset int64) (int, Errno) {
	x := exchange{kind: askWriteAt, port: p.number, offset: offset}
	p.line.ask(&x, b)
	return int(x.n), x.err
}

func (p filePort) Truncate(size int64) Errno {
	x := exchange{kind: askTruncate, port: p.number, offset: size}
	p.line.ask(&x, nil)
	return x.err
}

func (p filePort) Sync() Errno { return p.ask(askSync, nil).err }

type directoryPort struct{ port }

func (p directoryPort) Entries() []Entry { return p.ask(askEntries, nil).rare.entries }

func (p directoryPort) Sync() Errno { return p.ask(askSync, nil).err }

type listenerPort struct{ port }

func (p listenerPort) Accept() (Descriptor, Errno) {
	x := p.ask(askAccept, nil)
	return p.line.newest(&x)
}
