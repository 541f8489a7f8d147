package requests

import (
	"bufio"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"fmt"
	"io"
	"strings"
)

// decoderOf undoes the Content-Encoding of a body.
func decoderOf(body io.Reader, encoding string) (plain io.Reader, err error) {
	switch strings.ToLower(encoding) {
	case "gzip", "x-gzip":
		members := &gzipMembers{in: bufio.NewReader(body)}
		plain, err = members, members.begin()
	case "deflate":
		plain, err = zlib.NewReader(body)
	case "br", "zstd", "compress", "snappy", "lz4":
		err = OwnError{errors.New("the client reads only gzip and deflate: correct Accept-Encoding in headers")}
	default: // as net/http does; some servers name their character set here
		plain = body
	}
	if err != nil {
		return nil, fmt.Errorf("the answer has the encoding %s: %w", encoding, err)
	}
	return plain, nil
}

// gzipMembers reads a series of gzip files. gzip.Reader alone holds back the end of one until the next begins, so it would delay
// the last event of a server that compresses each event by itself.
type gzipMembers struct {
	in       *bufio.Reader
	member   gzip.Reader
	hasEnded bool // the member
}

func (g *gzipMembers) begin() error {
	err := g.member.Reset(g.in)
	g.member.Multistream(false)
	return err
}

func (g *gzipMembers) Read(p []byte) (n int, err error) {
	if g.hasEnded {
		err = g.begin()
	}
	if err != nil {
		return 0, err
	}
	n, err = g.member.Read(p)
	g.hasEnded = err == io.EOF
	if g.hasEnded {
		return n, nil
	}
	return n, err
}
