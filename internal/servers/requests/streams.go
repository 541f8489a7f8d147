package requests

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"time"
)

// keepAlive lets the client learn that the server has lost a connection. The connection still outlasts a long partition.
func keepAlive(connection *net.TCPConn) {
	const mostProbes = 127 // of Linux
	config := net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: mostProbes}
	_ = connection.SetKeepAliveConfig(config) // it is open
}

// hold keeps a connection open until the stream is closed. Call release at the end of the exchange.
func (s *stream) hold(connection net.Conn) (release func() bool) {
	_ = connection.SetDeadline(time.Time{}) // it is open
	return context.AfterFunc(s.ctx, func() { connection.Close() })
}

// exchangeGRPC returns the message that has ended the stream, or else its status.
func (s *stream) exchangeGRPC(caller Caller, connection net.Conn, call Call, server string) (a answer, sent bool, err error) {
	const longerThanAnyRun = 1000 * time.Hour
	goesOn := true
	call.Deadline = time.Now().Add(longerThanAnyRun)
	call.Each = func(message Reply) bool {
		a = message.answer()
		goesOn, err = s.take(server, a, streamMessage{text: a.text})
		return goesOn
	}
	end := caller(connection, call)
	if !goesOn {
		return a, true, err
	}
	return end.answer(), end.Sent, end.Err
}

// readHTTP returns the last message. The body has documents of JSON, or server-sent events.
func (s *stream) readHTTP(connection net.Conn, response *http.Response, server string) (answer, error) {
	a := answer{status: response.StatusCode, header: &response.Header}
	if response.ContentLength < 0 && s.request.meaning(a) == Success {
		s.endOperation(report{Is: answered, Server: server})
	}
	next, err := messagesOf(response)
	if errors.Is(err, io.EOF) { // an empty body can have an encoding
		return a, nil
	}
	if err != nil {
		return a, err
	}
	for {
		m, err := next()
		if _, isPlainText := errors.AsType[*json.SyntaxError](err); isPlainText {
			return s.endWithText(a, connection, m.rest)
		}
		if err == io.EOF {
			return a, nil
		}
		if err != nil {
			return a, err
		}
		a.text = m.text
		goesOn, err := s.take(server, a, m)
		if !goesOn {
			return a, err
		}
	}
}

// endWithText takes the rest of a body that is not JSON. It needs a rule, because it could hide events. The server may keep the
// connection open, so it reads only until a rule fits, or nothing more comes.
func (s *stream) endWithText(a answer, connection net.Conn, rest io.Reader) (answer, error) {
	const longestWait = time.Second
	_ = connection.SetReadDeadline(time.Now().Add(longestWait)) // the next read sees its error
	in := bufio.NewReader(io.LimitReader(rest, maxAnswerBytes))
	var text string
	for {
		line, err := in.ReadString('\n')
		text += line
		a.text = strings.TrimSpace(text)
		switch means := s.request.meaning(a); {
		case means != Success && means != "":
			return a, nil
		case err == io.EOF, errors.Is(err, os.ErrDeadlineExceeded):
			return a, OwnError{fmt.Errorf("the message %.140q is not JSON: if it is an error, list a part of it under error. "+
				"A feed must have JSON, or the Content-Type text/event-stream", a.text)}
		case err != nil: // the listed part may be cut off
			return a, err
		}
	}
}

// streamMessage is a document of JSON, or a server-sent event.
type streamMessage struct {
	text       string
	sse        map[string]string // the fields of a server-sent event, or nil
	inheritsID bool              // its id is that of the event before it
	rest       io.Reader         // with an error of JSON: the body from this message on
}

// messageReader returns the next whole message.
type messageReader func() (streamMessage, error)

func messagesOf(response *http.Response) (messageReader, error) {
	body, err := decoderOf(response.Body, response.Header.Get("Content-Encoding"))
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(strings.ToLower(response.Header.Get("Content-Type")), "text/event-stream") {
		return serverSentEventsOf(body), nil
	}
	return documentsOf(body), nil
}

func documentsOf(body io.Reader) messageReader {
	in := json.NewDecoder(body)
	return func() (streamMessage, error) {
		var document json.RawMessage
		err := in.Decode(&document)
		if err != nil {
			return streamMessage{rest: io.MultiReader(in.Buffered(), body)}, err
		}
		return streamMessage{text: string(document)}, nil
	}
}
