package requests

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Caller sends a call of gRPC once, on an open connection. Only the program of package grpcclient has one.
type Caller func(net.Conn, Call) Reply

// Call is a request of gRPC without placeholders.
type Call struct {
	Host, Method, Body string
	Metadata           map[string]string
	Deadline           time.Time
	// Each is nil, or takes each message as it arrives, and reports whether the call goes on.
	Each func(Reply) bool
}

// Reply is the end of a Call. With Err, the client has no status of the server.
type Reply struct {
	Code  int
	Text  string // JSON, or the message of an error. A stream gives a list.
	Wire  string // that JSON without the default values, which a server does not send
	NotOK bool   // an enum that can be OK has another value
	Sent  bool   // the server may have got the call
	Err   error
}

// FirstCode is the Rule.Status of the code OK of gRPC. The other codes follow.
const FirstCode = 1000

// Codes returns the names of the codes of gRPC, in their order.
func Codes() []string {
	return []string{
		"OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound", "AlreadyExists", "PermissionDenied", "ResourceExhausted",
		"FailedPrecondition", "Aborted", "OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss", "Unauthenticated",
	}
}

// code returns the name of the code of an answer, or "" if it has none.
func (a answer) code() string {
	if at := a.status - FirstCode; at >= 0 && at < len(Codes()) {
		return Codes()[at]
	}
	return ""
}

// meaningOfEnum returns the meaning of a value in a reply that the file lists like a code, or "".
func (r Request) meaningOfEnum(a answer) Meaning {
	for _, rule := range r.Enums {
		applies := rule.Means != Missing || r.Result != Nothing
		if applies && strings.Contains(a.wire, `:"`+rule.Part+`"`) {
			return rule.Means
		}
	}
	return ""
}

// onlyNamesDefault reports whether a rule has only the name of a field that the server has not sent. So '"error"' does not
// match each reply, and '"found":false' still matches a default value.
func (a answer) onlyNamesDefault(rule Rule) bool {
	if a.wire == "" || rule.Means == Success || strings.Contains(a.wire, rule.Part) {
		return false
	}
	hasPart := func(start string) bool { return strings.Contains(start, rule.Part) }
	return slices.ContainsFunc(startOfField.FindAllString(a.text, -1), hasPart)
}

// adviceOnDefault is for a reply that has other fields in place of its result. They can mean "no value" or an error.
func (r Request) adviceOnDefault(a answer) string {
	if r.Field == "" || !startOfField.MatchString(a.wire) {
		return ""
	}
	if _, isSent := valuesAt(a.wire, r.Field); isSent {
		return ""
	}
	return fmt.Sprintf("A response without the field %s counts as its default value. "+
		"If this one is an error, list a part of it under error in [[client]]", r.Field)
}

var (
	startOfField   = regexp.MustCompile(`[{,]"\w+":["[]?`)
	nameOfMethod   = regexp.MustCompile(`^/?([\w.]+/)?[\w.]+$`)
	nameOfMetadata = regexp.MustCompile(`^[\w.-]+$`)
)

// callOf returns the call for an operation.
func callOf(r Request, op operation) (call Call, err error) {
	if len(r.Words) != 1 || !nameOfMethod.MatchString(r.Words[0]) {
		return call, errors.New(`must be a service and a method, like "kv.Store/Get"`)
	}
	call = Call{Method: r.Words[0], Body: "{}", Metadata: map[string]string{}}
	for name, text := range r.Headers {
		if !nameOfMetadata.MatchString(name) {
			return call, fmt.Errorf("the header %q must have only letters, digits, '-', '_' and '.'", name)
		}
		if call.Metadata[name], err = op.fill(text, asItIs); err != nil {
			return call, err
		}
	}
	if r.Body != "" {
		call.Body, err = op.fill(r.Body, inJSON)
	}
	if err == nil && !json.Valid([]byte(call.Body)) {
		err = fmt.Errorf(`the body %.80s is not JSON: write a placeholder in quotes, like {"value": "${value}"}`, call.Body)
	}
	return call, err
}

// exchangeGRPC is exchange on an open connection.
func (c *client) exchangeGRPC(connection net.Conn, r Request, op operation, at target, deadline time.Time) (a answer, sent bool, err error) {
	call, err := callOf(r, op)
	if err != nil {
		return a, false, OwnError{err}
	}
	call.Host, call.Deadline = net.JoinHostPort(at.Address, at.Port), deadline
	if op.stream != nil {
		return op.stream.exchangeGRPC(c.caller, connection, call, at.Name)
	}
	reply := c.caller(connection, call)
	if len(reply.Text) > maxAnswerBytes {
		return a, true, errTooLong
	}
	return reply.answer(), reply.Sent, reply.Err
}

func (reply Reply) answer() answer {
	return answer{status: FirstCode + reply.Code, failed: reply.Code != 0, text: reply.Text, wire: reply.Wire, notOK: reply.NotOK}
}
