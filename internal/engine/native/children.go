package native

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"raftsim/internal/engine/abi"
	"raftsim/internal/engine/linux"
)

// Program is a program that tests may start. A path means the program that has its last element as the name. If several have
// that name, it means the one whose folder is nearest. The file need not exist; if it does, it must be empty.
type Program struct {
	Name   string
	Folder string  // of its source, on the simulated machine
	Binary *Binary // built with build.Source.Child
	Err    error   // of the build; it ends a run that starts the program
}

// Child is a process that tests have started, or that another child has.
type Child struct{ Program string }

const (
	startCost = 1e6 // virtual nanoseconds until a child runs
	// MostProcesses bounds the living processes of a machine. It ends programs that start themselves again and again, before the real
	// machine has no memory left.
	MostProcesses = 128
)

// startRequest is the content of the call SimStartProgram.
type startRequest struct {
	path, dir    string
	args, env    []string
	group        int64
	orphanSignal Signal
	descriptors  []*open // nil for a closed one
}

// file returns the whole path of the program.
func (r startRequest) file() string {
	if path.IsAbs(r.path) {
		return path.Clean(r.path)
	}
	return path.Join(r.dir, r.path)
}

func (m *member) readRequest(c *call) (r startRequest, errno linux.Errno) {
	const closed, firstArgument = -1, 2
	texts, words := strings.Split(strings.TrimSuffix(string(c.in[0]), "\x00"), "\x00"), c.in[1]
	if len(words) < 8*abi.SimStartDescriptors || len(texts) < firstArgument || uint64(word(words, abi.SimStartArguments)) > uint64(len(texts)-firstArgument) {
		return r, linux.EINVAL
	}
	firstVariable := firstArgument + word(words, abi.SimStartArguments)
	r = startRequest{
		path: texts[0], dir: texts[1], args: texts[firstArgument:firstVariable], env: texts[firstVariable:],
		group: word(words, abi.SimStartGroup), orphanSignal: Signal(word(words, abi.SimStartOrphanSignal)),
	}
	if r.group == abi.SimParentsGroup {
		r.group = m.group
	}
	for i := abi.SimStartDescriptors; i < len(words)/8; i++ {
		o := m.open(int(word(words, i)))
		if o == nil && word(words, i) != closed {
			return r, linux.EBADF
		}
		r.descriptors = append(r.descriptors, o)
	}
	r.dir, errno = m.absolute(cmp.Or(r.dir, "."))
	return r, errno
}

// absolute returns the whole path of a folder.
func (p *Process) absolute(folder string) (string, linux.Errno) {
	p.unpack(place{p.directory, folder})
	dir, errno := p.config.Files.Enter(p.directory, folder)
	if errno != 0 {
		return "", errno
	}
	defer dir.Close()
	return dir.Path()
}

// startProgram serves SimStartProgram.
func (m *member) startProgram(c *call) int64 {
	r, errno := m.readRequest(c)
	if errno != 0 {
		return failure(errno)
	}
	if errno := m.setCredential(c.Args[4], uint64(c.Args[5])); errno != 0 {
		return failure(errno)
	}
	const run = 1
	if m.user() != linux.Root && m.config.Files.Access(nil, r.file(), true, run) == linux.EACCES {
		return failure(linux.EACCES)
	}
	program := m.programAt(r)
	if program == nil {
		return m.lack(ForeignProgram, r.path)
	}
	child, err := m.start(program, r)
	if err != nil {
		return m.end(Exit{Err: fmt.Errorf("the program %s cannot start: %w", r.path, err)})
	}
	return child.id
}

// setCredential refuses a SysProcAttr.Credential that would change something. calls says how many of setuid, setgid and setgroups a
// real child would make. ids has the user in its upper half, and the group in the lower one.
func (m *member) setCredential(calls int64, ids uint64) linux.Errno {
	const withGroups = 3
	own := uint64(m.user())
	isRoot := m.user() == linux.Root
	if calls == 0 || ids == own<<32|own && (isRoot || calls < withGroups) {
		return 0
	}
	if isRoot {
		m.config.Limited.Note(linux.RefusedCall, "setuid")
	}
	return linux.EPERM
}

// programAt returns nil if the path means no program, or several.
func (m *member) programAt(r startRequest) (found *Program) {
	name := r.file()
	if file, errno := m.config.Files.Stat(nil, name, true); errno == 0 && file.Mode&linux.ModeType == linux.ModeFile && file.Size > 0 { // such as a script
		return nil
	}
	best := -1
	for i, p := range m.family.programs {
		shared := p.Folder
		for shared != "/" && !within(name, shared) {
			shared = path.Dir(shared)
		}
		switch {
		case p.Name != path.Base(name):
		case len(shared) > best:
			found, best = &m.family.programs[i], len(shared)
		case len(shared) == best:
			found = nil
		}
	}
	return found
}

func (m *member) start(program *Program, r startRequest) (*member, error) {
	if program.Err != nil {
		return nil, program.Err
	}
	if m.family.living() >= MostProcesses {
		return nil, fmt.Errorf("tests can have at most %d processes at once", MostProcesses)
	}
	child := &member{child: &Child{Program: program.Name}, parent: m, group: r.group, session: m.session, orphanSignal: r.orphanSignal}
	c := m.config
	c.Args, c.Env, c.Dir, c.Output, c.ErrorOutput, c.Debug = r.args, r.env, r.dir, nil, nil, nil
	if c.Seed = m.random.Uint64(); c.Scheduler != nil {
		c.Seed = c.Scheduler.StartsChild(child.child)
	}
	defer m.act()
	if err := m.family.add(child, m.worker, program.Binary, c); err != nil {
		return nil, err
	}
	child.now = m.now + startCost
	child.inherit(m.Process, r.descriptors)
	return child, nil
}
