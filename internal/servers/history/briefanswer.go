package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"strings"

	"raftsim/checker/recorded"
)

// An answer can quote a long request before its outcome. So the deep values of a long answer are cut first.
const (
	longestAnswer = 200 // letters
	deepLevel     = 4   // as that of the request in {"calls": [{"request": {...}, "outcome": {...}}]}
	longestDeep   = 60
)

// Short returns a value for reports. A large one becomes one word with its size and its checksum, so that two of them still differ.
func Short(value string) string {
	const large = 4096 // bytes
	if len(value) <= large {
		return value
	}
	return fmt.Sprintf("%.12s...%d-bytes-crc-%08x", value, len(value), crc32.ChecksumIEEE([]byte(value)))
}

func shortAll(values []string) (short []string) {
	for _, value := range values {
		short = append(short, Short(value))
	}
	return short
}

func show(value string) string { return recorded.Show(content(Short(value))) }

// briefAnswer returns a JSON value for people.
func briefAnswer(answer []byte) string {
	if len(answer) <= longestAnswer {
		return string(answer)
	}
	var short strings.Builder
	var level int
	var copied, begin int64
	for tokens := json.NewDecoder(bytes.NewReader(answer)); short.Len() < longestAnswer; {
		token, err := tokens.Token()
		if err != nil {
			break
		}
		switch end := tokens.InputOffset(); token {
		case json.Delim('{'), json.Delim('['):
			level++
			if level == deepLevel {
				begin = end - 1
			}
		case json.Delim('}'), json.Delim(']'):
			if level == deepLevel {
				fmt.Fprintf(&short, "%s%s%v", answer[copied:begin], cutAtField(string(answer[begin:end-1]), longestDeep), token)
				copied = end
			}
			level--
		}
	}
	return cutAtField(short.String()+string(answer[copied:]), longestAnswer)
}

// cutAtField shortens a text to a number of letters, if possible after a field.
func cutAtField(text string, letters int) string {
	short := fmt.Sprintf("%.*s", letters, text)
	if len(short) == len(text) {
		return text
	}
	if field := strings.LastIndex(short, `,"`); field > len(short)/2 {
		short = short[:field+1]
	}
	return short + " ..."
}
