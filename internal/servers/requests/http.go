package requests

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

var (
	method     = regexp.MustCompile(`^[A-Z]+$`)
	headerName = regexp.MustCompile("^[-!#$%&'*+.^_`|~0-9A-Za-z]+$")
	formBody   = regexp.MustCompile(`^[\w.-]+=`)
)

// httpRequest returns the request for an operation. host has the port.
func httpRequest(r Request, op operation, host string) (*http.Request, error) {
	if len(r.Words) < 2 || !method.MatchString(r.Words[0]) || !strings.HasPrefix(r.Words[1], "/") || strings.HasPrefix(r.Words[len(r.Words)-1], "HTTP/") {
		return nil, errors.New(`must be a method and a path, like "GET /kv/${key}"`)
	}
	path, err := op.fill(strings.Join(r.Words[1:], " "), inURL)
	if err != nil {
		return nil, err
	}
	header := make(http.Header)
	for name, text := range r.Headers {
		value, err := op.fill(text, asItIs) // package http sends a line end in a value as a space
		if err != nil {
			return nil, err
		}
		if !headerName.MatchString(name) {
			return nil, fmt.Errorf(`%q must be the name of a header, like "Content-Type"`, name)
		}
		header.Set(name, value)
	}
	body, err := bodyOf(r, op, header)
	if err != nil {
		return nil, err
	}
	path = strings.NewReplacer(" ", "%20", "#", "%23").Replace(path)
	request, err := http.NewRequest(r.Words[0], "http://"+host+path, strings.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("must have a valid path, with %%25 for a plain %%: %w", errors.Unwrap(err))
	}
	request.Header, request.Close = header, true
	if name := header.Get("Host"); name != "" {
		request.Host = name
	}
	return request, nil
}

// bodyOf returns the body of a request. If the header has no content type, it adds the one that the body seems to have.
func bodyOf(r Request, op operation, header http.Header) (string, error) {
	const typeOfJSON, typeOfForm = "application/json", "application/x-www-form-urlencoded"
	switch start := strings.TrimSpace(r.Body); {
	case start == "", header.Get("Content-Type") != "":
	case strings.ContainsAny(start[:1], `{["`):
		header.Set("Content-Type", typeOfJSON)
	case formBody.MatchString(start):
		header.Set("Content-Type", typeOfForm)
	default:
		header.Set("Content-Type", "text/plain")
	}
	switch kind := strings.ToLower(header.Get("Content-Type")); {
	case strings.Contains(kind, "json") && r.Body != "":
		body, err := op.fill(r.Body, inJSON)
		if err == nil && !json.Valid([]byte(body)) {
			err = fmt.Errorf(`the body %.80s is not JSON: write a placeholder in quotes, like {"value": "${value}"}, or set another Content-Type in headers`, body)
		}
		return body, err
	case strings.HasPrefix(kind, typeOfForm):
		return op.fill(r.Body, inURL)
	}
	return op.fill(r.Body, asItIs)
}

func inURL(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }

func inJSON(text string) string {
	quoted, _ := json.Marshal(text) // a string gives no error
	return string(quoted[1 : len(quoted)-1])
}

// send returns the response to a request, without reading its body.
func send(c net.Conn, request *http.Request, mayBeCut cutWatch) (*http.Response, error) {
	sendErr := request.Write(c) // a server may answer before it has read all
	response, err := readResponse(bufio.NewReader(c), request, mayBeCut)
	if err != nil {
		return nil, errors.Join(sendErr, err)
	}
	return response, nil
}

func answerOf(response *http.Response, request *http.Request) (answer, error) {
	body, err := readAll(response.Body)
	if err == nil && len(body) > 0 {
		body, err = decode(body, response.Header.Get("Content-Encoding"))
	}
	a := answer{status: response.StatusCode, failed: response.StatusCode >= http.StatusMultipleChoices, text: strings.TrimSpace(string(body))}
	a.header = &response.Header
	a.location, _ = response.Location() // nil if it has none
	if a.location != nil {
		written, _ := url.Parse(response.Header.Get("Location")) // Location has parsed it
		a.host = cmp.Or(written.Host, request.Host)
	}
	return a, err
}

func readAll(body io.Reader) ([]byte, error) {
	all, err := io.ReadAll(io.LimitReader(body, maxAnswerBytes+1))
	if len(all) > maxAnswerBytes {
		return nil, errTooLong
	}
	return all, err
}

// decode is decoderOf for a whole body.
func decode(body []byte, encoding string) ([]byte, error) {
	if encoding == "" {
		return body, nil
	}
	in, err := decoderOf(bytes.NewReader(body), encoding)
	if err != nil {
		return nil, err
	}
	return readAll(in)
}
