package recorded

import (
	"io"
	"strings"
)

// stream reads the maps of JSON or EDN. Lists may stand around them.
type stream struct {
	reader
	rest     io.Reader // what follows the text; nil at the end
	example  string    // of a line, for messages
	open     int       // lists that are not closed
	openLine int       // of the outermost one
}

const (
	blockSize  = 256 << 10
	longestMap = 16 << 20
)

func (b *builder) eachMap(s *stream, add func(line int, fields []value, json bool) error) error {
	for {
		before := *s
		line, fields, err := s.next()
		mayBeCut := s.rest != nil && (err == io.EOF || len(s.text)-before.at < longestMap)
		switch {
		case err == nil:
			err = add(line, fields, s.json)
		case mayBeCut:
			*s = before
			err = s.extend()
		case err == io.EOF:
			if s.open > 0 {
				b.remark(s.openLine, "the list that begins here does not end. The file may be cut off.")
			}
			return nil
		case s.rest != nil && s.at >= len(s.text):
			err = problemAt(line, "the event does not end within %d MiB: close its brackets and quotes", longestMap>>20)
		}
		if err != nil {
			return err
		}
	}
}

// extend drops the text that was read, and at least doubles the remainder.
func (s *stream) extend() error {
	var text strings.Builder
	unread := s.text[s.at:]
	more := max(blockSize, len(unread))
	text.Grow(len(unread) + more)
	text.WriteString(unread)
	_, err := io.CopyN(&text, s.rest, int64(more))
	if err == io.EOF {
		s.rest, err = nil, nil
	}
	s.text, s.at = text.String(), 0
	return err
}

// next returns the next map of the text, or io.EOF.
func (s *stream) next() (line int, fields []value, err error) {
	for {
		more, err := s.skip()
		line = s.line
		if err != nil {
			return line, nil, err
		}
		if !more {
			return line, nil, io.EOF
		}
		switch c := s.text[s.at]; {
		case c == '{':
			fields, err = s.readOperation()
			return line, fields, err
		case c == '[' || c == '(':
			if s.open == 0 {
				s.openLine = line
			}
			s.at, s.open = s.at+1, s.open+1
		case c == ']' || c == ')':
			s.at, s.open = s.at+1, max(0, s.open-1)
		case c == '#' && !s.comes("#{"):
			s.word() // the name of a record, like #jepsen.history.Op
		default:
			v, err := s.read()
			if err == nil {
				err = problemAt(line, "%s is not an operation: write a line like %s", shortened(v.plain()), s.example)
			}
			return line, nil, err
		}
	}
}
