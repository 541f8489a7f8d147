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
		lines.Split(splitter())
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

// splitter returns a function that finds lines with their ends. A lone CR ends a line only if the text has no LF.
func splitter() bufio.SplitFunc {
	hasLF := false
	return func(data []byte, atEOF bool) (int, []byte, error) {
		end := bytes.IndexByte(data, '\n')
		hasLF = hasLF || end >= 0
		if atEOF && !hasLF {
			end = bytes.IndexByte(data, '\r')
		}
		if end >= 0 {
			line := bytes.TrimSuffix(data[:end], []byte("\r"))
			return end + 1, append(line, '\n'), nil
		}
		whole := len(data)
		for whole > 0 && data[whole-1] >= utf8.RuneSelf { // a cut may go through a character
			whole--
		}
		if !atEOF || whole == 0 {
			return 0, nil, nil
		}
		return len(data), data[:whole], nil
	}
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
