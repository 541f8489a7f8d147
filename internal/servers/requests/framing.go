package requests

// A body of HTTP without a length and without chunks ends with its connection (RFC 9112, 6.3). The kernel also closes that
// connection if it kills the server, so the bytes cannot show that the body is whole. Only the simulator knows.

import (
	"bufio"
	"errors"
	"io"
	"net/http"
)

var errMayBeCut = errors.New("a server has stopped during a response without a Content-Length, so that may be cut off")

// cutWatch reports whether the stop of a server has closed a connection of this client since the watch was made.
type cutWatch func() bool

func (c *client) watchCuts() cutWatch {
	if c.countCuts == nil {
		return func() bool { return false }
	}
	before := c.countCuts()
	return func() bool { return c.countCuts() != before }
}

func cutsInSimulator() int { return note(TopicCuts, 0, "") }

// readResponse returns the final response to a request. Its body gives an error in place of an end that may be a cut.
func readResponse(in *bufio.Reader, request *http.Request, mayBeCut cutWatch) (*http.Response, error) {
	response, err := http.ReadResponse(in, request)
	for err == nil && response.StatusCode < http.StatusOK {
		response, err = http.ReadResponse(in, request)
	}
	if err == nil && response.ContentLength < 0 && response.TransferEncoding == nil && response.Body != http.NoBody {
		response.Body = unframedBody{response.Body, mayBeCut}
	}
	return response, err
}

type unframedBody struct {
	io.ReadCloser
	mayBeCut cutWatch
}

func (b unframedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err == io.EOF && b.mayBeCut() {
		err = errMayBeCut
	}
	return n, err
}
