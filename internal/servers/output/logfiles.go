package output

import (
	"bytes"
	"path"
	"unicode/utf8"

	"raftsim/internal/crash/logs"
)

// logFile is a file with the name of a log. Tools show its lines like those of the output. They have no effect on the run.
type logFile struct {
	mayBeData bool   // its name also fits a log of writes, and no line has had a time of day
	open      []byte // a line without an end
}

// logFiles has the files of a process by their names. One that is not a log is nil.
type logFiles map[string]*logFile

// written passes on each line that a write adds to a log.
func (all logFiles) written(name string, b []byte, show func(line []byte)) {
	f, known := all[name]
	if !known {
		if logName.MatchString(name) {
			f = &logFile{mayBeData: dataName.MatchString(name) || path.Ext(name) != ".log"}
		}
		all[name] = f
	}
	if f == nil {
		return
	}
	if bytes.IndexByte(b, 0) >= 0 {
		if f.mayBeData {
			all[name] = nil
		}
		return
	}
	for piece := range bytes.Lines(b) {
		f.open = append(f.open, piece...)
		if piece[len(piece)-1] != '\n' && len(f.open) < longestOpenLine {
			continue
		}
		f.mayBeData = f.mayBeData && !timeOfDay.Match(f.open)
		if !f.mayBeData && utf8.Valid(f.open) {
			show(bytes.TrimRight([]byte(logs.WithoutColours(string(f.open))), "\r\n"))
		}
		f.open = f.open[:0]
	}
}
