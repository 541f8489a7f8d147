// Package output reads what the processes of a cluster write to their standard output and error, and to the text files of
// their disks. It splits that into lines, shows them in the story and the record, and keeps the text that can name a failure.
// It judges nothing.
package output

import (
	"bytes"
	"slices"
	"time"

	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/journal"
	"raftsim/sim"
)

// Kept is how many bytes of an output are kept at least, and the length of the longest line.
const Kept = 256 << 10

// Config says whose output a Stream reads, and where it shows the lines.
type Config struct {
	Run     *stage.Run
	Journal *journal.Journal
	Tracer  sim.Tracer // may be nil
	Who     sim.ProcID
	History *History // nil for a client
	Timeout time.Duration
	GivesUp []string // the key gives_up
	Owner   Owner
	Mask    *variables.Mask // for all text but that of a Line
}

// Owner is the machine that runs the process.
type Owner interface {
	// Process returns nil while the process is being started.
	Process() *native.Process
	// Awake returns the time that the process has had, without its pauses.
	Awake() int64
	// Logs takes each line of the output and of the log files. The run must not depend on it.
	Logs(line []byte)
	// Writes takes each line of the output, after Logs.
	Writes(Line)
}

// Line is a line of the output, without its end. It is valid only during a call.
type Line struct {
	Text    []byte // without the codes of a terminal
	Raw     []byte
	IsWhole bool // the program itself has ended it
}

// Stream is what one process and its children write.
type Stream struct {
	config Config

	tail        []byte // the last bytes, for the reason of an exit
	lost        string // the last bytes with a panic that tail has dropped; the stacks after a panic can be long
	open        int    // so many of them belong to a line without an end
	unjudged    int    // so many of the last bytes are new to Recovered
	interrupted bool   // a panic ends the open line
	dumping     bool   // the Go runtime writes the stacks of a panic
	crashing    bool   // like dumping, but a line of the program does not set it
	lines       int
	times       [256]int64 // of the last lines, by their number; see Owner.Awake

	beforeAbort *logs.Panic
	gaveUp      string
	ofChildren  map[*native.Process][]byte // the last bytes of each living one

	repeats   repeats
	shown     struct{ file, line string } // the last one of show
	textFiles textFiles
	logFiles  logFiles
}

// New returns the stream of a new process.
func New(c Config) *Stream { return &Stream{config: c, logFiles: logFiles{}} }

// Written is a native.Config.Output. A panic writes its lines in many pieces.
func (s *Stream) Written(b []byte) {
	if p := s.config.Owner.Process(); s.beforeAbort == nil && p != nil && p.Abort() != nil {
		s.beforeAbort = logs.SignalCrash(int(native.SIGABRT), s.last(), s.Age, s.config.Timeout)
	}
	if string(b) == "panic: " || string(b) == "fatal error: " {
		if s.crashing = true; s.open > 0 && s.tail[len(s.tail)-1] != '\t' {
			s.interrupted = true
			s.Written([]byte("\n")) // the runtime does not end the program's last line; it indents a second panic
			s.interrupted = false
		}
	}
	s.keepOfChild(b)
	s.unjudged += len(b)
	for piece := range bytes.Lines(b) {
		if len(s.tail) > 2*Kept {
			if _, _, found := dump.PanicOf(string(s.tail)); found {
				s.lost = string(s.tail) + "\n"
			}
			s.tail = append(s.tail[:0], s.tail[len(s.tail)-Kept:]...)
		}
		s.tail, s.open = append(s.tail, piece...), s.open+len(piece)
		if piece[len(piece)-1] == '\n' || s.open >= Kept {
			s.noteLine()
		}
	}
}

// FileWritten is a native.Config.FileWritten.
func (s *Stream) FileWritten(name string, b []byte) {
	s.textFiles.written(name, b)
	s.logFiles.written(name, b, func(line []byte) { s.show(name, s.config.Mask.Bytes(line)) })
}

// EndLine takes the last line of a process, if it has no line end.
func (s *Stream) EndLine() {
	if s.open > 0 {
		s.noteLine()
	}
	s.TellFolded()
}

// noteLine takes the open line.
func (s *Stream) noteLine() {
	line, raw := s.takeLine()
	s.times[s.lines%len(s.times)] = s.config.Owner.Awake()
	s.lines++
	masked := s.config.Mask.Bytes(line)
	s.show("", masked)
	has := func(part string) bool { return bytes.Contains(line, []byte(part)) || bytes.Contains(raw, []byte(part)) }
	if s.gaveUp == "" && slices.ContainsFunc(s.config.GivesUp, has) {
		s.gaveUp = string(masked)
	}
	s.config.Owner.Writes(Line{Text: line, Raw: raw, IsWhole: bytes.HasSuffix(s.tail, []byte("\n")) && !s.interrupted})
}

// takeLine ends the open line, and takes the codes of a terminal and the values of variables out of the tail, so that no later
// reader meets them.
func (s *Stream) takeLine() (line, raw []byte) {
	start := len(s.tail) - s.open
	raw = s.tail[start:]
	line = raw
	if bytes.IndexByte(raw, '\x1b') >= 0 || s.config.Mask != nil {
		raw = bytes.Clone(raw)
		line = []byte(logs.WithoutColours(string(raw)))
		s.tail = append(s.tail[:start], s.config.Mask.Bytes(line)...)
		s.unjudged -= len(raw) - len(s.tail[start:])
	}
	s.open = 0
	return bytes.TrimRight(line, "\r\n"), bytes.TrimRight(raw, "\r\n")
}

// Age returns how long the process has run since it wrote the line that so many lines follow.
func (s *Stream) Age(later int) time.Duration {
	number := max(s.lines-1-min(later, len(s.times)-1), 0)
	return time.Duration(s.config.Owner.Awake() - s.times[number%len(s.times)])
}

// Masked returns some text of the process without the values of the user's variables.
func (s *Stream) Masked(text []byte) string { return s.config.Mask.Text(string(text)) }

// Tail returns the last bytes of the output.
func (s *Stream) Tail() string { return s.Masked(s.tail) }

// OpenLine returns the bytes after the last line end.
func (s *Stream) OpenLine() string { return string(s.tail[len(s.tail)-s.open:]) }

// IsCrashing reports whether the runtime of Go has begun to write a panic.
func (s *Stream) IsCrashing() bool { return s.crashing }

// GaveUp returns the first line with a part of gives_up, or "".
func (s *Stream) GaveUp() string { return s.gaveUp }

// BeforeAbort returns what the output said when the process sent SIGABRT. It returns nil until the process writes again.
func (s *Stream) BeforeAbort() *logs.Panic { return s.beforeAbort }

// Of returns the last output of a child, or for the first process that of all.
func (s *Stream) Of(p *native.Process) string {
	if p.IsChild() {
		return s.config.Mask.Text(logs.WithoutColours(string(s.ofChildren[p])))
	}
	return s.last()
}

func (s *Stream) last() string { return s.lost + s.Tail() }

// child returns the child that has the turn, or nil.
func (s *Stream) child() *native.Process {
	if p := s.config.Owner.Process(); p != nil && p.Acting().IsChild() {
		return p.Acting()
	}
	return nil
}

// keepOfChild notes what a child writes. The lines of other processes must not name its crash.
func (s *Stream) keepOfChild(b []byte) {
	child := s.child()
	if child == nil {
		return
	}
	if s.ofChildren == nil {
		s.ofChildren = map[*native.Process][]byte{}
	}
	text := append(s.ofChildren[child], b...)
	s.ofChildren[child] = text[max(0, len(text)-Kept):]
}

// ForgetChild drops the output of a child that has ended.
func (s *Stream) ForgetChild(child *native.Process) { delete(s.ofChildren, child) }

// ForgetCrash keeps the last words of a child from naming a later end. The output must have no open line.
func (s *Stream) ForgetCrash() {
	s.tail, s.lost, s.unjudged = nil, "", 0
	s.crashing, s.dumping = false, false
}
