package requests

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// WholeResponse returns a response that the program has reported, with its status of HTTP or gRPC.
func WholeResponse(status int, body string) string {
	switch code := (answer{status: status}).code(); {
	case code != "":
		return code + ": " + body
	case status == 0:
		return body
	}
	return strings.TrimSpace(fmt.Sprint(status, " ", body))
}

// Asked is an operation that the simulator has given to a client.
type Asked = operation

// WholeRequest returns a request as the program sends it. If only the program knows one of its values, it keeps its placeholders.
func (t *Table) WholeRequest(r Request, op Asked) string {
	op.settings, op.values = t.Settings, t.Values
	words := slices.Clone(r.Words)
	for i, word := range words {
		filled, err := op.fill(word, asItIs)
		isEmpty := err == nil && filled == ""
		if t.Redis && (isEmpty || strings.ContainsAny(word+filled, " \t\n\"'")) {
			words[i] = strconv.Quote(word) // it is one argument
		}
	}
	head := strings.Join(words, " ")
	var headers string
	for _, name := range slices.Sorted(maps.Keys(r.Headers)) {
		headers += " [" + name + ": " + r.Headers[name] + "]"
	}
	pattern := strings.TrimSpace(head + headers + " " + r.Body)
	filled, err := op.fill(pattern, asItIs)
	if err != nil || r.HasVersion() {
		return pattern
	}
	request, err := httpRequest(r, op, "server")
	if err != nil || t.Redis || t.GRPC {
		return filled
	}
	headers, _ = op.fill(headers, asItIs) // it is a part of the pattern
	body, _ := io.ReadAll(request.Body)   // it is in memory
	if !hasContentType(r) && request.Header.Get(contentType) != "" {
		headers += " [" + contentType + ": " + request.Header.Get(contentType) + "]"
	}
	return strings.TrimSpace(request.Method + " " + request.URL.RequestURI() + headers + " " + string(body))
}

const contentType = "Content-Type"

func hasContentType(r Request) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(r.Headers)), func(name string) bool { return strings.EqualFold(name, contentType) })
}
