package requests

// This file reads server-sent events as the HTML standard of the WHATWG says in "Interpreting an event stream". Unlike a browser,
// it keeps fields with other names, because cluster.toml can name them.

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"strings"
)

type sseReader struct {
	in       *bufio.Reader
	lastID   string
	hasBegun bool // a line has been read
	afterCR  bool // the last line has ended with CR, so an LF may still belong to it
}

func serverSentEventsOf(body io.Reader) messageReader {
	return (&sseReader{in: bufio.NewReader(body)}).next
}

// next returns the next event that has data. It drops an event that the end of the stream cuts off.
func (r *sseReader) next() (streamMessage, error) {
	var data []string
	m := streamMessage{sse: map[string]string{}, inheritsID: true}
	for {
		line, err := r.nextLine()
		name, value, _ := strings.Cut(line, ":")
		value = strings.TrimPrefix(value, " ")
		switch {
		case err != nil:
			return streamMessage{}, err
		case line == "" && data != nil:
			m.text = strings.Join(data, "\n")
			m.sse["data"] = m.text
			m.sse["id"] = r.lastID
			m.sse["event"] = cmp.Or(m.sse["event"], "message")
			return m, nil
		case line == "":
			clear(m.sse)
		case name == "": // a comment
		case name == "data":
			data = append(data, value)
		case name != "id":
			m.sse[name] = value
		case !strings.Contains(value, "\x00"):
			r.lastID, m.inheritsID = value, false
		}
	}
}

// nextLine returns a line without its CR, LF or CRLF. It does not wait for the byte after a CR, which may never come.
func (r *sseReader) nextLine() (string, error) {
	const byteOrderMark = "\uFEFF"
	line, end, err := r.readToBreak()
	if r.afterCR && line == "" && end == '\n' {
		line, end, err = r.readToBreak()
	}
	if !r.hasBegun {
		line = strings.TrimPrefix(line, byteOrderMark)
	}
	r.hasBegun, r.afterCR = true, end == '\r'
	return line, err
}

// readToBreak is bufio.Reader.ReadString for both CR and LF. It makes the same reads, on which the runs of stored cases depend.
func (r *sseReader) readToBreak() (line string, end byte, err error) {
	for err == nil {
		buffered, _ := r.in.Peek(r.in.Buffered()) // buffered bytes give no error, here and below
		if at := bytes.IndexAny(buffered, "\r\n"); at >= 0 {
			line, end = line+string(buffered[:at]), buffered[at]
			_, _ = r.in.Discard(at + 1)
			return line, end, nil
		}
		if len(buffered) == r.in.Size() {
			line += string(buffered)
			_, _ = r.in.Discard(len(buffered))
		}
		_, err = r.in.Peek(r.in.Buffered() + 1)
	}
	return "", 0, err
}
