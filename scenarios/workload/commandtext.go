package workload

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strconv"
	"unicode/utf8"

	"raftsim/raft/statemachine"
)

// CommandDescriber is a Session that can describe the bytes of a command in words.
type CommandDescriber interface {
	// DescribeCommand appends the description. If it does not know the command, it returns dst
	// unchanged.
	DescribeCommand(dst, command []byte) []byte
}

// longestCommand is the highest length of a command's description, in bytes.
const longestCommand = 200

// CommandText describes a command or query, for reports. It returns printable text as it is. Other
// bytes are described by the session, or quoted. If the session panics here, the bytes are quoted,
// because the report is about another failure.
func CommandText(s Session, command []byte) (text string) {
	quoted := strconv.Quote(string(command))
	if quoted == `"`+string(command)+`"` && len(command) > 0 {
		return shortened(string(command))
	}
	defer func() {
		if recover() != nil {
			text = shortened(quoted)
		}
	}()
	if d, ok := s.(CommandDescriber); ok {
		if described := d.DescribeCommand(nil, command); len(described) > 0 {
			return shortened(string(described))
		}
	}
	return shortened(quoted)
}

func shortened(text string) string {
	if len(text) <= longestCommand {
		return text
	}
	end := longestCommand
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return fmt.Sprintf("%s... (%d bytes)", text[:end], len(text))
}

// DescribeCommand implements CommandDescriber. It calls Command again for each operation and
// compares the bytes, which works because Command depends only on its arguments.
func (s *customSession) DescribeCommand(dst, command []byte) []byte {
	for at := len(s.history) - 1; at >= 0; at-- {
		g := &s.history[at]
		place, _ := parted(s.notes[at].choice)
		again, input := s.app.Choices[place].command(nil, g.Client, g.Seq, s.notes[at].earlier)
		if bytes.Equal(again, command) {
			return fmt.Appendf(dst, "%s %+v", s.Describe(nil, g.Client, g.Seq), input)
		}
	}
	return dst
}

// DescribeCommand implements CommandDescriber.
func (s *kvSession) DescribeCommand(dst, command []byte) []byte {
	const wordBytes = 8
	switch c, err := statemachine.DecodeCommand(command); {
	case err != nil:
		return dst
	case c.Op == statemachine.OpDelete:
		return fmt.Appendf(dst, "%s %s k%d", writerOf(c.Tombstone), c.Op, c.Key)
	case len(c.Value) == wordBytes:
		return fmt.Appendf(dst, "%s %s k%d", writerOf(binary.BigEndian.Uint64(c.Value)), c.Op, c.Key)
	default:
		return c.AppendText(dst)
	}
}
