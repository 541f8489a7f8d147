package output

// This file hands out the text that no check has read yet.

import (
	"strings"

	"raftsim/internal/crash/dump"
	"raftsim/internal/crash/logs"
)

// Fresh passes on the new whole lines of the output, with the name "", and of each text file. isOver says that the process
// writes no more. With keeps, the text stays new.
func (s *Stream) Fresh(isOver, keeps bool, read func(file string, text []byte)) {
	ofOutput, ofFile := (*Stream).takeFresh, (*textFile).takeFresh
	if keeps {
		ofOutput, ofFile = (*Stream).fresh, (*textFile).fresh
	}
	read("", ofOutput(s))
	for i := range s.textFiles {
		read(s.textFiles[i].name, s.config.Mask.Bytes(ofFile(&s.textFiles[i], isOver)))
	}
	s.textFiles.dropRead()
}

// fresh returns the whole lines that are new since the last takeFresh.
func (s *Stream) fresh() []byte {
	return s.tail[max(0, len(s.tail)-s.unjudged) : len(s.tail)-min(s.open, s.unjudged)]
}

func (s *Stream) takeFresh() []byte {
	fresh := s.fresh()
	s.unjudged = min(s.open, s.unjudged)
	return fresh
}

// Recovered returns the recovered panics in the lines that are new since the last call. crashed says that the output ends with a crash.
func (s *Stream) Recovered(crashed bool) (panics, unclear []logs.Panic) {
	fresh := s.takeFresh()
	if !logs.MayHavePanic(fresh) {
		return nil, nil
	}
	text := string(fresh)
	if message, _, found := dump.PanicOf(text); crashed && found {
		text = text[:strings.LastIndex(text, message)]
	} else if crashed {
		return nil, nil // all of it is stacks
	}
	return logs.Recovered(text)
}

// RecoveredInFiles is Recovered for the text files. isOver says that the process writes no more.
func (s *Stream) RecoveredInFiles(isOver bool) (panics, unclear []logs.Panic) {
	return s.textFiles.recovered(isOver, s.config.Mask)
}
