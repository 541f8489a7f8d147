package requests

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

func TestServerSentEvents(t *testing.T) {
	long := strings.Repeat("x", 9000)
	for body, want := range map[string]string{
		"data: a\n\ndata:b\r\rdata:  c\r\n\r\n":               "message||a;message||b;message|| c;",
		"data: a\r\ndata\rdata: b: c\n\r":                     "message||a\n\nb: c;",
		"\uFEFFdata: a\n\n\uFEFFdata: b\n\n":                  "message||a;",
		": hi\n\nretry: 5\n\nevent: put\n: hi\ndata\n\n":      "put||;",
		"event: put\nid: 1\n\ndata: a\n\ndata: b\n\n":         "message|1|a;message|1|b;",
		"id: 1\nid: 2\x00\ndata: a\n\nid\ndata: b\n\ndata: c": "message|1|a;message||b;",
		"data: " + long + "\n\ndata: cut off\n":               "message||" + long + ";",
	} {
		for _, in := range []io.Reader{strings.NewReader(body), iotest.OneByteReader(strings.NewReader(body)), iotest.DataErrReader(strings.NewReader(body))} {
			got, next := "", serverSentEventsOf(in)
			for m, err := next(); err == nil; m, err = next() {
				got += fmt.Sprintf("%s|%s|%s;", m.sse["event"], m.sse["id"], m.text)
			}
			if got != want {
				t.Errorf("%.60q: got %.60q", body, got)
			}
		}
	}
}

// silence stands for an open connection without further bytes.
type silence struct{ t *testing.T }

func (s silence) Read([]byte) (int, error) {
	s.t.Error("the reader waits for bytes after a whole event")
	return 0, io.EOF
}

func TestACompressedEventArrivesAtOnce(t *testing.T) {
	var body bytes.Buffer
	for _, end := range []func(*gzip.Writer) error{(*gzip.Writer).Close, (*gzip.Writer).Flush} {
		packed := gzip.NewWriter(&body)
		fmt.Fprint(packed, "data: a\r\r")
		_ = end(packed) // it writes to memory
		next, err := messagesOf(&http.Response{
			Header: http.Header{"Content-Encoding": {"gzip"}, "Content-Type": {"Text/Event-Stream; charset=utf-8"}},
			Body:   io.NopCloser(io.MultiReader(bytes.NewReader(body.Bytes()), silence{t})),
		})
		if err != nil {
			t.Fatal(err)
		}
		const startOfMember = "\x1f\x8b"
		for range strings.Count(body.String(), startOfMember) {
			m, err := next()
			if m.text != "a" {
				t.Errorf("got %+v, %v", m, err)
			}
		}
	}
}

func TestEventsOfOneKey(t *testing.T) {
	for _, c := range []struct{ value, deleted, body, want string }{
		{"v", "", "id: 2\ndata: {}\n\ndata: {}", "2="},
		{"v", "", "event: ping\nid: 2\ndata: {}", ""},
		{"v", "", "id: 2\ndata: alive", ""},
		{"v", "gone", "id: 2\ndata: {}\n\nevent: gone\nid: 3\ndata:", "3="},
		{"sse:data", "", "id: 2\ndata: [1,\ndata: 2]\n\nid: 3\ndata:", "2=[1,\n2]3="},
		{"sse:data", "", "event: tick\ndata: 1\n\ndata: a tick\n\nid: 2\ndata: a", "2=a"},
		{"sse:data", "", "id: 2\ndata: a\n\ndata: alive", `2=athe event alive has no position from 1 at "sse`},
		{"sse:data", "", "id: 2-g1\ndata: a", `an event has the position "2-g1", but raftsim can order only whole numbers`},
	} {
		got := ""
		s := stream{request: Request{Rules: []Rule{{Means: Heartbeat, Part: "tick"}}}}
		s.request.Extras.Events = &EventFields{Value: c.value, Position: "sse:id", Deleted: c.deleted}
		s.tell = func(w Watched) {
			for _, e := range w.Events {
				got += fmt.Sprint(e.Position, "=", e.Value)
			}
		}
		next := serverSentEventsOf(strings.NewReader(c.body + "\n\n"))
		for m, err := next(); err == nil; m, err = next() {
			goesOn, problem := s.take("n1", answer{status: http.StatusOK, text: m.text}, m)
			if !goesOn {
				start, _, _ := strings.Cut(fmt.Sprint(problem), ":")
				got += start
			}
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestARedirectWithinAStreamRepeatsNoEvent(t *testing.T) {
	const event, refusal = `{"v":"a","at":1}`, `{"error":"not the leader"}`
	for _, first := range []string{refusal, event + refusal} {
		b := withHTTP(t, "200 "+first, "200 "+event+refusal)
		s := &stream{ctx: t.Context(), next: 1}
		s.request = Request{Words: []string{"GET", "/watch"}, Rules: []Rule{{Means: Redirect, Part: "not the leader"}}}
		s.request.Extras.Events = &EventFields{Value: "v", Position: "at"}
		var got []Event
		s.tell = func(w Watched) { got = append(got, w.Events...) }
		b.poll(operation{Server: "n1", stream: s, values: map[string]string{}}, time.Minute)
		if len(got) != 1 {
			t.Errorf("%s: got %v", first, got)
		}
	}
}

func TestAListedWordCountsAnywhereInAPlainError(t *testing.T) {
	long := "watch ended: " + strings.Repeat("rpc error, ", 1000)
	for text, isListed := range map[string]bool{long + "compacted": true, "no more\n" + long + "\ncompacted": true, long + "gone": false} {
		b := withHTTP(t, `200 {"v":"a","at":1}`+text)
		s := &stream{ctx: t.Context(), next: 1}
		s.request = Request{Words: []string{"GET", "/watch"}, Rules: rules(Compacted, "compacted")}
		s.request.Extras.Events = &EventFields{Value: "v", Position: "at"}
		var last Watched
		s.tell = func(w Watched) { last = w }
		b.poll(operation{Server: "n1", stream: s, values: map[string]string{}}, time.Minute)
		if last.Compacted != isListed || last.OwnError == isListed {
			t.Errorf("%.20q: got %+v", text, last)
		}
	}
}
