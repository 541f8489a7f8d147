package output

import (
	"bytes"
	"encoding/json"
	"iter"
	"slices"
	"strings"
)

// Readable returns a line of a log as the record has it. A line of JSON with a message, as zap and slog
// write it, becomes "warn: message key=value", without its time and place. routine is true if the program
// itself gives the line a level below a warning.
func Readable(line string) (text string, routine bool) {
	level, message, rest := fieldsOf(line)
	if message == "" {
		head := strings.ToUpper(line[:min(len(line), 64)])
		return strings.ReplaceAll(line, "\t", "    "), slices.ContainsFunc(routineTags(), func(tag string) bool { return strings.Contains(head, tag) })
	}
	if level = strings.ToLower(level); level != "" {
		message = level + ": " + message
	}
	return message + rest, level == "info" || level == "debug" || level == "trace"
}

// routineTags are the levels of hclog, nats-server, slog, zap and capnslog in lines of text.
func routineTags() []string {
	return []string{"[INFO]", "[DEBUG]", "[INF]", "[DBG]", "LEVEL=INFO", "LEVEL=DEBUG", "\tINFO\t", "\tDEBUG\t", " I | ", " D | "}
}

// fieldsOf reads a line of JSON. rest has its other fields in their order. message is "" for any other line.
func fieldsOf(line string) (level, message, rest string) {
	if !strings.HasPrefix(line, "{") || !json.Valid([]byte(line)) {
		return "", "", ""
	}
	d := json.NewDecoder(strings.NewReader(line))
	_, _ = d.Token() // the line is valid, so no call fails
	for d.More() {
		var value json.RawMessage
		key, _ := d.Token()
		_ = d.Decode(&value)
		text := string(value)
		_ = json.Unmarshal(value, &text) // a value that is not a string stays as it is
		switch key {
		case "level":
			level = text
		case "msg", "message":
			message = text
		case "ts", "time", "caller":
		default:
			rest += " " + key.(string) + "=" + string(value)
		}
	}
	return level, message, rest
}

// templateWords is the most words of a template.
const templateWords = 8

// Template yields the words that lines of one kind have in common: the first ones of the message, without those
// that have a digit, and up to the first value.
func Template(line []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		if _, message, found := bytes.Cut(line, []byte(`"msg":"`)); found && line[0] == '{' {
			line, _, _ = bytes.Cut(message, []byte(`"`))
		} else if _, message, found := bytes.Cut(line, []byte(" msg=")); found {
			line = message
		}
		count := 0
		for word := range bytes.FieldsSeq(line) {
			if count > 0 && bytes.IndexByte(word, '=') >= 0 || count == templateWords {
				return
			}
			if bytes.ContainsAny(word, "0123456789") {
				continue
			}
			if count++; !yield(word) {
				return
			}
		}
	}
}

// TemplateText returns the words of Template with spaces between them.
func TemplateText(line []byte) string {
	return string(bytes.Join(slices.Collect(Template(line)), []byte(" ")))
}
