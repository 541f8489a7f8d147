package recordfile

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"iter"
	"unicode/utf8"

	"raftsim/internal/run/savedtext"
	"raftsim/scenarios"
)

// blockSize is the number of bytes that are read or written at once.
const blockSize = 64 << 10

// textLines returns the lines that scenarios.DecodeText would find in a file, or its error. A line is valid until the next one.
func textLines(name string, file io.Reader) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		saved := bufio.NewReaderSize(file, blockSize)
		if head, _ := saved.Peek(2); string(head) == "\x1f\x8b" {
			yield(nil, fileError(name, errors.New("the file is compressed with gzip: unpack it")))
			return
		}
		lines := bufio.NewScanner(savedtext.NewReader(saved))
		lines.Buffer(make([]byte, blockSize), maxBytes+1)
		lines.Split(new(splitter).split)
		for number := 1; lines.Scan(); number++ {
			if !yield(lines.Bytes(), checkText(name, number, lines.Bytes())) {
				return
			}
		}
		if err := lines.Err(); err != nil {
			yield(nil, fileError(name, err))
		}
	}
}

// splitter finds lines with their ends. A lone CR ends a line only if the text has no LF.
type splitter struct {
	searched int // the number of bytes of the current line that have no LF
	hasLF    bool
}

func (s *splitter) split(data []byte, atEOF bool) (advance int, line []byte, err error) {
	if more := bytes.IndexByte(data[s.searched:], '\n'); more >= 0 {
		end := s.searched + more
		s.searched, s.hasLF = 0, true
		return end + 1, append(bytes.TrimSuffix(data[:end], []byte("\r")), '\n'), nil
	}
	s.searched = len(data)
	if !atEOF {
		return 0, nil, nil
	}
	if end := bytes.IndexByte(data, '\r'); end >= 0 && !s.hasLF {
		s.searched -= end + 1
		return end + 1, append(data[:end], '\n'), nil
	}
	for len(data) > 0 && data[len(data)-1] >= utf8.RuneSelf { // a cut may go through a character
		data = data[:len(data)-1]
	}
	if len(data) == 0 {
		return 0, nil, nil
	}
	return 0, data, bufio.ErrFinalToken
}

// checkText refuses a line that is not UTF-8 text.
func checkText(name string, number int, line []byte) error {
	if utf8.Valid(line) && bytes.IndexByte(line, 0) < 0 {
		return nil
	}
	_, err := scenarios.DecodeText(name, append([]byte(" "), line...)) // only the first line can begin with a byte-order mark
	if problem, isLocated := errors.AsType[*scenarios.FileError](err); isLocated {
		problem.Line = number
	}
	return err
}
