package hosted

import (
	"bytes"
	"fmt"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/sockets"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/stage"
	"raftsim/scenarios/hosted/wasi"
	"raftsim/sim"
)

// process is one life of a server: the operating system that its program sees.
type process struct {
	node      *node
	instance  *wasi.Instance
	mirror    *mirror           // nil without files of the real machine
	syncs     int               // under way
	datagrams []*sockets.Socket // the open UDP sockets
	pipe      linux.Pollable    // the end for writes of the newest pipe, until the program opens it
	requests  *requests         // nil until the program serves clients
	console   *console          // nil until the program listens to the operator
	random    sim.Words
	shuffled  bool
	output    bytes.Buffer // the last lines, for findings
	dying     bool         // the program writes the stacks of its goroutines, which begin with the reason
	dumping   bool         // the Go runtime itself does that
	line      []byte       // the beginning of a line that has no end yet
}

// outputKept is how many bytes of a program's output are kept at least.
const outputKept = 4 << 10

// Now implements wasi.System.
func (p *process) Now() int64 { return int64(p.node.clock.now(p.node.world.stage.Kernel.Now())) }

// Random implements wasi.System.
func (p *process) Random(b []byte) {
	for i := range b {
		b[i] = byte(p.random.Next())
	}
}

// Shuffled implements wasi.System.
func (p *process) Shuffled() bool { return p.shuffled }

// Output implements wasi.System.
func (p *process) Output(b []byte) {
	if !p.dumping && (string(b) == "panic: " || string(b) == "fatal error: ") {
		p.dumping = true
		p.output.Reset() // the stack needs the room
	}
	p.dying = p.dying || bytes.HasPrefix(b, []byte("panic: ")) || bytes.HasPrefix(b, []byte("fatal error: "))
	if full := p.output.Len() > 2*outputKept; !full || !p.dying {
		p.output.Write(b)
	}
	if p.output.Len() > 2*outputKept && !p.dying {
		p.output.Next(p.output.Len() - outputKept)
	}
	if w := p.node.world; w.alone != nil {
		_, _ = w.alone.Output.Write(b)
	} else if w.config.Narrator != nil || w.stage.Events != nil {
		p.tellLines(b)
	}
}

// tellLines tells the lines that the program writes. A panic writes its lines in many pieces.
func (p *process) tellLines(b []byte) {
	p.line = append(p.line, b...)
	for {
		line, rest, whole := bytes.Cut(p.line, []byte("\n"))
		if !whole {
			return
		}
		p.node.world.tell(p.node.Proc, "writes: %s", line)
		p.noteLine(line, true)
		p.line = rest
	}
}

// endLine tells the last line of a process, if it has no line end.
func (p *process) endLine() {
	if len(p.line) > 0 {
		p.tellLines([]byte("\n"))
	}
}

// noteLine writes the event of a line. The lines of a panic are routine, because the event of the panic
// has them, too.
func (p *process) noteLine(line []byte, whole bool) {
	e := p.node.world.stage.Events
	if e == nil || !whole && len(line) == 0 {
		return
	}
	text := strings.ReplaceAll(strings.TrimSuffix(string(line), "\r"), "\t", "    ")
	if p.dumping {
		e.Add(p.node.Proc, kind.Log, text, "mark", -1)
	} else {
		e.Add(p.node.Proc, kind.Log, text)
	}
}

// Open implements wasi.System. Package wasi calls OpenFile in its place.
func (*process) Open(string, wasi.Flags) (wasi.Descriptor, wasi.Errno) { return nil, wasi.ErrNoSystem }

// OpenFile opens a path with the flags of Linux. Paths below /sim are not on the disk: they name sockets, pipes,
// clients and judges.
func (p *process) OpenFile(name string, flags int) (wasi.Descriptor, wasi.Errno) {
	special, found := strings.CutPrefix(name, "sim/")
	if name == hostsFile {
		return p.node.world.hosts(), 0
	}
	if !found {
		return p.openFile(name, flags)
	}
	if request, ok := strings.CutPrefix(special, "settings/"); ok {
		return p.node.world.openSetting(request)
	}
	switch special {
	case "tcp":
		return p.openSocket(sockets.SOCK_STREAM)
	case "udp":
		return p.openSocket(sockets.SOCK_DGRAM)
	case "pipe": // the first time for reads, and the next time for writes
		end := p.pipe
		if p.pipe = nil; end == nil {
			end, p.pipe = p.node.sockets.Pipe()
		}
		return stream{end}, 0
	case "requests":
		p.requests = &requests{process: p}
		return p.requests, 0
	case "operator":
		p.console, p.node.world.operator.heard = &console{process: p}, true
		return p.console, 0
	case "mistake":
		return mistake{p}, 0
	case "reports":
		return reports{p}, 0
	}
	return nil, wasi.ErrNotFound
}

// hostsFile has the names of the machines. Programs find them there, because there is no DNS.
const hostsFile = "etc/hosts"

// hosts returns the content of hostsFile: n1 is the name of the first server.
func (w *World) hosts() text {
	lines := []byte("127.0.0.1 localhost\n")
	for i := range w.config.Servers {
		lines = fmt.Appendf(lines, "%v n%d\n", addressOf(sim.ProcID(i+1)), i+1)
	}
	return text(lines)
}

// moment lets a fault strike, which ends the process here.
func (p *process) moment(m moment) {
	if p.node.Death != stage.Alive || !p.node.passed(m) {
		wasi.Exit()
	}
}
