package workload

// Each operation has four lines, and package json is a large part of the simulator's own CPU time. So these
// functions know the commonest lines.

import (
	"bytes"
	"encoding/json"
	"strconv"
)

// parseMessage reads a line of a process. The message has no bytes of the line.
func parseMessage(line []byte) (message, error) {
	if string(line) == `{"Version":1,"Is":"next"}` {
		return message{Version: 1, Is: "next"}, nil
	}
	if rest, ok := bytes.CutPrefix(line, []byte(`{"Version":1,"Is":"ok","Answer":`)); ok {
		if answer, ok := bytes.CutSuffix(rest, []byte("}")); ok && json.Valid(answer) {
			return message{Version: 1, Is: "ok", Answer: bytes.Clone(bytes.TrimSpace(answer))}, nil
		}
	}
	var m message
	err := json.Unmarshal(line, &m)
	return m, err
}

// appendTo appends the reply as JSON. A reply with Wait has nothing else.
func (r reply) appendTo(dst []byte) []byte {
	if r.Wait != 0 {
		return append(strconv.AppendInt(append(dst, `{"Wait":`...), int64(r.Wait), 10), '}')
	}
	text, _ := json.Marshal(r) // the only foreign parts are answers, which parseMessage has checked
	return append(dst, text...)
}
