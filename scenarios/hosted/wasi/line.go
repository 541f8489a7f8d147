package wasi

// line is the system that a process sees while its questions are recorded or repeated.
type line struct {
	system fuller
	ports  []Descriptor // the open descriptors, in the order in which they were opened
	handed int          // how many of them the process has
	record *Record      // of this process
	inside bool         // the process runs; questions at other times are not recorded

	followed *Record // of an earlier process, while this one does the same
	turn     int     // the next one

	// While the process catches up, it gets the answers of followed, up to the exchange until. That one
	// may have another answer.
	catching    bool
	next, until int
	now         int64
	answer      *exchange
	answerData  []byte
	buffer      []byte
}

// ask asks the system, or takes the answer from the record. data is what the process writes, or where
// it reads to.
func (l *line) ask(x *exchange, data []byte) {
	if l.catching && l.next < l.until {
		recorded := &l.followed.exchanges[l.next]
		l.next++
		if x.kind != recorded.kind || x.port != recorded.port {
			panic("wasi: a process that got the same answers has asked something else")
		}
		if *x = *recorded; x.kind.reads() {
			copy(data, l.followed.dataOf(x))
		}
		return
	}
	if !l.inside {
		l.perform(x, data)
		return
	}
	l.record.add(x, data)
	if l.catching = false; l.answer != nil {
		written := x.data
		*x = *l.answer
		x.data, l.answer = written, nil
		if x.kind.reads() {
			copy(data, l.answerData[:x.n]) // the rest of the buffer stays as it is
		}
	} else {
		l.perform(x, data)
	}
	l.record.answer(x, data)
}

// perform asks the system.
func (l *line) perform(x *exchange, data []byte) {
	x.err = 0
	var open Descriptor
	if x.port >= 0 {
		open = l.ports[x.port]
	}
	switch x.kind {
	case askRandom:
		l.system.Random(data)
		x.n = int64(len(data))
	case askShuffled:
		if x.n = 0; l.system.Shuffled() {
			x.n = 1
		}
	case askOutput:
		l.system.Output(data)
	case askOpen:
		open, x.err = l.system.OpenFile(x.rare.path, x.size)
		x.n = l.connect(open)
	case askReady:
		for n, w := range l.record.waits[x.offset:][:x.size] {
			if data[n] = 0; w.port < 0 || l.ports[w.port].Ready(w.write) {
				data[n] = 1
			}
		}
		x.n = int64(x.size)
	case askStat:
		var info Info
		info, x.err = l.system.Stat(x.rare.path)
		x.rare = &rare{path: x.rare.path, info: info}
	case askMkdir:
		x.err = l.system.Mkdir(x.rare.path)
	case askRemove:
		x.err = l.system.Remove(x.rare.path, x.size == 1)
	case askRename:
		x.err = l.system.Rename(x.rare.path, x.rare.to)
	case askLstat:
		var info Info
		info, x.err = l.system.Lstat(x.rare.path)
		x.rare = &rare{path: x.rare.path, info: info}
	case askLink:
		x.err = l.system.Link(x.rare.path, x.rare.to)
	case askSymlink:
		x.err = l.system.Symlink(x.rare.to, x.rare.path)
	case askReadlink:
		var target string
		target, x.err = l.system.Readlink(x.rare.path)
		x.rare = &rare{path: x.rare.path, to: target}
	case askSetModified:
		x.err = l.system.SetModified(x.rare.path, x.offset)
	case askControl:
		x.n, x.err = control(open, x.size, x.offset)
	case askInfo:
		x.rare = &rare{info: open.Info()}
	case askRead:
		x.count(open.Read(data))
	case askWrite:
		x.count(open.Write(data))
	case askClose:
		open.Close()
	case askCloseWrite:
		if s, ok := open.(interface{ CloseWrite() }); ok {
			s.CloseWrite()
		}
	case askReadAt:
		x.count(open.(File).ReadAt(data, x.offset))
	case askWriteAt:
		x.count(open.(File).WriteAt(data, x.offset))
	case askTruncate:
		x.err = open.(File).Truncate(x.offset)
	case askSync:
		x.err = open.(interface{ Sync() Errno }).Sync()
	case askEntries:
		x.rare = &rare{entries: open.(DirectoryReader).Entries()}
	case askAccept:
		open, x.err = open.(Listener).Accept()
		x.n = l.connect(open)
	}
}

func (x *exchange) count(n int, err Errno) { x.n, x.err = int64(n), err }

// The kinds of ports.
const (
	isNone = iota
	isStream
	isFile
	isDirectory
	isListener
)

// connect notes a descriptor that was opened, and returns its kind.
func (l *line) connect(open Descriptor) int64 {
	if open == nil {
		return isNone
	}
	l.ports = append(l.ports, open)
	switch open.(type) {
	case File:
		return isFile
	case DirectoryReader:
		return isDirectory
	case Listener:
		return isListener
	}
	return isStream
}

// newest returns the descriptor that the process gets as the answer to a question.
func (l *line) newest(x *exchange) (Descriptor, Errno) {
	if x.n == isNone {
		return nil, x.err
	}
	l.handed++
	return l.opened(x.n, int32(l.handed-1)), x.err
}

func (l *line) opened(kind int64, number int32) Descriptor {
	p := port{l, number}
	switch kind {
	case isFile:
		return filePort{p}
	case isDirectory:
		return directoryPort{p}
	case isListener:
		return listenerPort{p}
	}
	return p
}
