package messages

// Each operation has four lines, and package json is a large part of the simulator's own CPU time. So these
// functions know the commonest lines.

import (
	"bytes"
	"encoding/json"
	"strconv"
)

// Parse reads a line of a process. The message has no bytes of the line.
func Parse(line []byte) (Message, error) {
	if rest, ok := bytes.CutPrefix(line, []byte(`{"Version":`)); ok && len(rest) > 0 && rest[0] >= '1' && rest[0] <= '9' {
		version, rest := int(rest[0]-'0'), rest[1:]
		if string(rest) == `,"Is":"next"}` {
			return Message{Version: version, Is: "next"}, nil
		}
		answer, begins := bytes.CutPrefix(rest, []byte(`,"Is":"ok","Answer":`))
		answer, ends := bytes.CutSuffix(answer, []byte("}"))
		if begins && ends && json.Valid(answer) {
			return Message{Version: version, Is: "ok", Answer: bytes.Clone(bytes.TrimSpace(answer))}, nil
		}
	}
	var m Message
	err := DecodeStrictly(line, &m)
	if err != nil && m.Version == 1 { // only raftsim's own code writes that version
		err = json.Unmarshal(line, &m)
	}
	return m, err
}

// AppendTo appends the reply as JSON. A reply with Wait has nothing else.
func (r Reply) AppendTo(dst []byte) []byte {
	if r.Wait != 0 {
		return append(strconv.AppendInt(append(dst, `{"Wait":`...), int64(r.Wait), 10), '}')
	}
	text, _ := json.Marshal(r) // the only foreign parts are answers, which Parse has checked
	return append(dst, text...)
}
