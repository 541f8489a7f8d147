package output

import (
	"bytes"
	"path"
	"regexp"
	"slices"

	"raftsim/internal/crash/logs"
	"raftsim/internal/run/variables"
)

// textFile is a file of the disk to which a server has written text. It may be its log.
type textFile struct {
	name     string
	unjudged []byte
}

// textFiles are those with text that recovered has not yet read.
type textFiles []textFile

// written is a native.Config.FileWritten.
func (all *textFiles) written(name string, b []byte) {
	isData := len(b) > Kept && !logName.MatchString(name)
	if isData || bytes.IndexByte(b, 0) >= 0 {
		return
	}
	at := slices.IndexFunc(*all, func(f textFile) bool { return f.name == name })
	if at < 0 {
		at = len(*all)
		*all = append(*all, textFile{name: name})
	}
	(*all)[at].unjudged = append((*all)[at].unjudged, b...)
}

// A file may have settings or users' data. So the wording of a line is enough only if the file has the name of a log. If
// that may be a log of writes, the line also needs a time of day. Otherwise it is unclear.
var (
	logName   = regexp.MustCompile(`(?i)(^|[^a-z])log(s|file)?($|[^a-z])|\.(out|err)$|std(out|err)`)
	dataName  = regexp.MustCompile(`(?i)(wal|raft|journal|commit|data|/\d+)[^/]*$`)
	timeOfDay = regexp.MustCompile(`\d\d:\d\d:\d\d|"(ts|time|timestamp)":`)
)

// recovered returns the panics in the new lines of the files.
func (all *textFiles) recovered(isOver bool, mask *variables.Mask) (panics, unclear []logs.Panic) {
	for i := range *all {
		f := &(*all)[i]
		text := mask.Bytes(f.takeFresh(isOver))
		if !logs.MayHavePanic(text) {
			continue
		}
		isLog := logName.MatchString(f.name)
		told, denied := logs.Recovered(string(text))
		unclear = append(unclear, denied...)
		for _, p := range told {
			p.File = f.name
			if p.Stack != "" || p.HasTextOfGo() || isLog && (!dataName.MatchString(f.name) || timeOfDay.MatchString(p.Text)) {
				panics = append(panics, p)
			} else {
				unclear = append(unclear, p)
			}
		}
	}
	all.dropRead()
	return panics, unclear
}

// fresh returns the new text. The last line of a log waits for its end, unless the process is over.
func (f *textFile) fresh(isOver bool) []byte {
	end := len(f.unjudged)
	if logName.MatchString(f.name) && !isOver && end < longestOpenLine {
		end = bytes.LastIndexByte(f.unjudged, '\n') + 1
	}
	return f.unjudged[:end]
}

func (f *textFile) takeFresh(isOver bool) []byte {
	text := f.fresh(isOver)
	f.unjudged = f.unjudged[len(text):]
	return text
}

func (all *textFiles) dropRead() {
	*all = slices.DeleteFunc(*all, func(f textFile) bool { return len(f.unjudged) == 0 })
}

// longestOpenLine is in bytes.
const longestOpenLine = 16 << 10

// IsLog reports whether a text belongs to a log if it is written to a file, or with "" to the output.
func IsLog(file string, text []byte) bool {
	hasEntries := !dataName.MatchString(path.Base(file)) || timeOfDay.Match(text)
	return file == "" || logName.MatchString(file) && hasEntries
}
