package requests

import (
	"bufio"
	"net/http"
	"strings"
	"testing"
)

func TestNoCutResponseIsAValue(t *testing.T) {
	request := &http.Request{Method: http.MethodGet}
	read := func(text string, mayBeCut bool) (string, error) {
		in := bufio.NewReader(strings.NewReader(text))
		if !strings.HasPrefix(text, "H") {
			a, err := readRedis(in)
			return a.text, err
		}
		response, err := readResponse(in, request, func() bool { return mayBeCut })
		if err != nil {
			return "", err
		}
		a, err := answerOf(response, request)
		return a.text, err
	}
	for text, isFramed := range map[string]bool{
		"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nc1-17":                                               true,
		"HTTP/1.0 200 OK\r\nContent-Length: 5\r\n\r\nc1-17":                                               true,
		"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nc1-1\r\n1\r\n7\r\n0\r\n\r\n":           true,
		"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n\r\nc1-17": false,
		"HTTP/1.1 200 OK\r\n\r\nc1-17":                                                                    false,
		"HTTP/1.0 200 OK\r\n\r\nc1-17":                                                                    false,
		"+c1-17\r\n":                                                                                      true,
		"$5\r\nc1-17\r\n":                                                                                 true,
		"|1\r\n+a\r\n+b\r\n*1\r\n$5\r\nc1-17\r\n":                                                         true,
	} {
		for end := range len(text) {
			if value, err := read(text[:end], true); err == nil {
				t.Errorf("%q counts as %q", text[:end], value)
			}
		}
		if value, err := read(text, false); value != "c1-17" || err != nil {
			t.Errorf("%q gives %q, %v", text, value, err)
		}
		if _, err := read(text, true); isFramed != (err == nil) {
			t.Errorf("after a stop, %q gives the error %v", text, err)
		}
	}
}
