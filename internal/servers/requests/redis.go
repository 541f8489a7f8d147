package requests

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
)

// command returns a command in the Redis protocol. A value is one argument, whatever it has.
func command(r Request, op operation) ([]byte, error) {
	if len(r.Words) == 0 {
		return nil, errors.New(`must be a command, like "GET ${key}"`)
	}
	out := fmt.Appendf(nil, "*%d\r\n", len(r.Words))
	for _, text := range r.Words {
		word, err := op.fill(text, asItIs)
		if err != nil {
			return nil, err
		}
		out = fmt.Appendf(out, "$%d\r\n%s\r\n", len(word), word)
	}
	return out, nil
}

// exchangeRedis is exchange on an open connection.
func (c *client) exchangeRedis(connection net.Conn, r Request, op operation, at target) (a answer, sent bool, err error) {
	limited := &io.LimitedReader{R: connection, N: maxAnswerBytes}
	in := bufio.NewReader(limited)
	send := func(r Request) (answer, error) {
		text, _ := command(r, op) // Check has seen it
		if _, err := connection.Write(text); err != nil {
			return answer{}, err
		}
		a, err := readRedis(in)
		if err != nil && limited.N == 0 {
			err = errTooLong
		}
		return a, err
	}
	setup := c.Setup
	if at.asking {
		setup = append(slices.Clip(setup), Request{Words: []string{"ASKING"}})
	}
	for _, first := range setup {
		a, err = send(first)
		if err == nil && !first.succeeds(a) {
			err = fmt.Errorf("%s answers %v", at.Name, a)
		}
		if err != nil {
			return a, false, fmt.Errorf("setup: %w", err)
		}
	}
	if r.Multi() != nil {
		a, err = r.sendMulti(send)
	} else {
		a, err = send(r)
	}
	return a, true, err
}

// These are the first bytes of the types of RESP 2 and 3.
const (
	simpleTypes    = "+-:,(" // text, error, integer, float, big integer
	bulkTypes      = "$!="   // text, error, text after its format
	aggregateTypes = "*~%|>" // array, set, map, attributes, push
)

// readRedis reads an answer. It skips attributes and pushes, which are not answers.
func readRedis(in *bufio.Reader) (answer, error) {
	line, err := in.ReadString('\n')
	if err != nil {
		return answer{}, err
	}
	kind, text := line[:1], strings.TrimRight(line[1:], "\r\n")
	size, err := strconv.Atoi(text)
	switch {
	case strings.Contains(simpleTypes, kind):
		return answer{text: text, failed: kind == "-"}, nil
	case kind == "#":
		return answer{text: strconv.FormatBool(text == "t")}, nil
	case kind == "_":
		return answer{null: true}, nil
	case err != nil || !strings.Contains(bulkTypes+aggregateTypes, kind):
		return answer{}, fmt.Errorf("the answer %.60q is not in the Redis protocol", line)
	case size < 0:
		return answer{null: true}, nil
	case size > maxAnswerBytes:
		return answer{}, errTooLong
	case strings.Contains(bulkTypes, kind):
		data := make([]byte, size+len("\r\n"))
		_, err := io.ReadFull(in, data)
		a := answer{text: string(data[:size]), failed: kind == "!"}
		if kind == "=" {
			_, a.text, _ = strings.Cut(a.text, ":")
		}
		return a, err
	case kind == "%", kind == "|":
		size *= 2
	}
	a, err := readElements(in, size)
	if err == nil && (kind == "|" || kind == ">") {
		return readRedis(in)
	}
	return a, err
}

// readElements returns the elements of an aggregate as lines, or the first error among them.
func readElements(in *bufio.Reader, count int) (answer, error) {
	var lines []string
	for range count {
		element, err := readRedis(in)
		if err != nil || element.failed {
			return element, err
		}
		lines = append(lines, element.text)
	}
	return answer{text: strings.Join(lines, "\n")}, nil
}
