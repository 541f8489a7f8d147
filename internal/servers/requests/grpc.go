package requests

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"regexp"
	"time"
)

// Caller sends a call of gRPC once, on an open connection. Only the program of package grpcclient has one.
type Caller func(net.Conn, Call) Reply

// Call is a request of gRPC without placeholders.
type Call struct {
	Host, Method, Body string
	Metadata           map[string]string
	Deadline           time.Time
}

// Reply is the end of a Call. With Err, the server has sent no status.
type Reply struct {
	Code int
	Text string // JSON, or the message of an error. A stream gives a list.
	Sent bool   // the server may have got the call
	Err  error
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

var (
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
func (c *client) exchangeGRPC(connection net.Conn, r Request, op operation, host string, deadline time.Time) (a answer, sent bool, err error) {
	call, err := callOf(r, op)
	if err != nil {
		return a, false, err
	}
	call.Host, call.Deadline = host, deadline
	reply := c.caller(connection, call)
	if len(reply.Text) > maxAnswerBytes {
		return a, true, errTooLong
	}
	return answer{status: FirstCode + reply.Code, failed: reply.Code != 0, text: reply.Text}, reply.Sent, reply.Err
}
