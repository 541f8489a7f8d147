package requests

import (
	"bufio"
	"compress/gzip"
	"compress/zlib"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// bench is a client with servers on the loopback interface.
type bench struct {
	client
	mu  sync.Mutex
	got []string // the requests, each after the name of its server
}

func (b *bench) add(address net.Addr) (name string) {
	name = fmt.Sprint("n", len(b.Servers)+1)
	host, port, _ := net.SplitHostPort(address.String())
	b.Servers = append(b.Servers, Server{Name: name, Address: host, Port: port, Asked: true})
	return name
}

func (b *bench) note(name, request string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.got = append(b.got, name+" "+request)
}

func (b *bench) requests() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.got
}

// withHTTP returns a bench with one server for each answer. An answer is a status and a body, or a status of 3xx and a
// location. With "hang up" the server closes the connection, and with "down" it does not listen.
func withHTTP(t *testing.T, answers ...string) *bench {
	b := new(bench)
	for _, answer := range answers {
		s := httptest.NewUnstartedServer(nil)
		name := b.add(s.Listener.Addr())
		s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			b.note(name, strings.Join(strings.Fields(fmt.Sprintln(r.Method, r.RequestURI, r.Header.Get("Content-Type"), r.Header.Get("X-Old"), string(body))), " "))
			var status int
			if _, err := fmt.Sscan(answer, &status); err != nil {
				panic(http.ErrAbortHandler)
			}
			_, text, _ := strings.Cut(answer, " ")
			if status/100 == 3 {
				w.Header().Set("Location", strings.Replace(text, "LAST", "localhost:"+b.Servers[len(b.Servers)-1].Port, 1))
			}
			w.WriteHeader(status)
			fmt.Fprintln(w, text)
		})
		t.Cleanup(s.Close)
		if answer == "down" {
			defer s.Listener.Close() // after the others have their ports
		} else {
			s.Start()
		}
	}
	return b
}

// withRedis returns a bench with one server for each reply. It answers AUTH and ASKING with OK.
func withRedis(t *testing.T, replies ...string) *bench {
	b := &bench{client: client{Table: Table{Redis: true}}}
	for _, reply := range replies {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		name := b.add(l.Addr())
		go func() {
			for c, err := l.Accept(); err == nil; c, err = l.Accept() {
				in := bufio.NewReader(c)
				command, _ := readRedis(in)
				for strings.HasPrefix(command.text, "AUTH") || command.text == "ASKING" {
					b.note(name, strings.Fields(command.text)[0])
					fmt.Fprint(c, "+OK\r\n")
					command, _ = readRedis(in)
				}
				b.note(name, strings.ReplaceAll(command.text, "\n", "|"))
				fmt.Fprint(c, reply)
				c.Close()
			}
		}()
	}
	return b
}

// do returns the report of an operation at n1 as one line.
func (b *bench) do(r Request, old string) string {
	b.Operations = map[string]Request{"cas": r}
	end := b.carryOut(operation{Client: "c1", Number: 7, Name: "cas", Server: "n1", Key: "k0", Value: "c1-7", Old: old}, time.Now().Add(time.Minute))
	if end.Is != answered {
		return strings.TrimSpace(fmt.Sprintf("%s at %s: %s. %s", end.Is, end.Server, end.Text, end.Advice))
	}
	answer, _ := json.Marshal(end.Answer)
	return fmt.Sprintf("%s from %s", answer, end.Server)
}

func rules(means Meaning, values ...any) (all []Rule) {
	for _, v := range values {
		status, _ := v.(int)
		part, _ := v.(string)
		all = append(all, Rule{Means: means, Status: status, Part: part})
	}
	return all
}

func TestAnswersOfHTTP(t *testing.T) {
	for _, c := range []struct {
		request      Request
		answer, want string
	}{
		{Request{Result: Value}, "200 c1-1", `"c1-1" from n1`},
		{Request{Result: Value, Field: "${key}"}, `200 {"k0": "a"}`, `"a" from n1`},
		{Request{Result: Value, Field: "."}, `200 "a"`, `"a" from n1`},
		{Request{Result: Value, Field: "kvs.0.value", Base64: true}, `200 {"kvs": [{"value": "YzEtMQ=="}]}`, `"c1-1" from n1`},
		{Request{Result: Value, Field: "$.kvs[0].value"}, `200 {"kvs": [{"value": "a"}]}`, `"a" from n1`},
		{Request{Result: Value, Field: "v"}, `200 {"v": null}`, `"" from n1`},
		{Request{Result: Value, Field: "v"}, `200 {"w": "a"}`, `unknown at n1: n1 answers 200 {"w": "a"}. The answer has no JSON field v. Correct the key json, or add missing = [200]`},
		{Request{Result: Value, Field: "v", Rules: rules(Missing, 200)}, `200 {}`, `"" from n1`},
		{Request{Result: Value, Field: "v", Rules: rules(Missing, 200)}, `200 {"v": "a"}`, `"a" from n1`},
		{Request{Result: Value, Rules: rules(Missing, 404)}, "404 gone", `"" from n1`},
		{Request{Result: Value}, "404 gone", "add missing = [404] to"},
		{Request{Result: Value}, "500 key k0: Not Found", `add missing = ["Not Found"] to`},
		{Request{Result: List, Field: "all"}, `200 {"all": ["a", "b"]}`, `["a","b"] from n1`},
		{Request{Result: List}, "200 a\r\nb", `["a","b"] from n1`},
		{Request{Result: List, Rules: rules(Missing, 404)}, "404 gone", `null from n1`},
		{Request{Result: Nothing}, "204 ", `null from n1`},
		{Request{Result: Nothing}, "202 ", "unknown at n1: n1 answers 202. The status 202 says"},
		{Request{Result: Value}, "202 later", "unknown at n1"},
		{Request{Result: Truth, Field: "did"}, `202 {"did": true}`, "unknown at n1"},
		{Request{Result: Nothing, Rules: rules(Success, 200, 202)}, "202 ", `null from n1`},
		{Request{Result: Nothing, Rules: rules(Missing, 404)}, "404 page", "unknown at n1: n1 answers 404 page. No rule covers this answer. The method or the path"},
		{Request{Result: Removal, Rules: rules(Missing, 404)}, "404 gone", `null from n1`},
		{Request{Result: Nothing}, "500 leadership lost", "unknown at n1: n1 answers 500 leadership lost. No rule covers this answer. If it always means that the request has failed, add error = [\"leadership lost\"]"},
		{Request{Result: Nothing}, "500 node is not the leader", `add redirect = ["not the leader"] to`},
		{Request{Result: Nothing, Rules: rules(NoEffect, 503)}, "503 busy", "failed at n1: n1 answers 503 busy."},
		{Request{Result: Nothing, Rules: append(rules(NoEffect, 503), rules(Failure, "lost")...)}, "503 lost", "unknown at n1"},
		{Request{Result: Nothing, Rules: rules(Failure, `"error"`)}, `200 {"error": 1}`, "unknown at n1"},
		{Request{Result: Nothing, Rules: rules(Success, "stored")}, "200 perhaps", "add ok = [200] to"},
		{Request{Result: Nothing, Rules: rules(Refused, 409)}, "409 no", "failed at n1"},
		{Request{Result: Nothing, Field: "ok"}, `200 {"ok":true}`, "null from n1"},
		{Request{Result: Nothing, Field: "ok"}, `200 {"ok":false}`, `unknown at n1: n1 answers 200 {"ok":false}. The JSON field ok is false or missing`},
		{Request{Result: Removal, Field: "ok"}, `200 {}`, "unknown at n1"},
		{Request{Result: Removal, Field: "ok", Rules: rules(Missing, 404)}, "404 gone", "null from n1"},
		{Request{Result: Truth, Field: "did", Rules: rules(Refused, 200)}, `200 {"did": true}`, `true from n1`},
		{Request{Result: Truth, Field: "did", Rules: rules(Refused, 200)}, `200 {}`, `false from n1`},
		{Request{Result: Truth, Field: "index", Rules: rules(Refused, 409)}, `409 {"index": 7}`, `false from n1`},
		{Request{Result: Truth}, "200 done", `true from n1`},
		{Request{Result: Truth}, "200 false", `false from n1`},
		{Request{Result: Truth, Field: "did"}, `200 {"did": false}`, `false from n1`},
		{Request{Result: Truth, Rules: rules(Refused, 409)}, "409 no", `false from n1`},
		{Request{Result: Truth, Rules: rules(Missing, 404)}, "404 gone", "false from n1"},
		{Request{Result: Truth}, "412 no", "add refused = [412] to"},
		{Request{Result: Nothing}, "down", "failed at n1"},
		{Request{Result: Value}, "200 " + strings.Repeat("x", 2*maxAnswerBytes), "unknown at n1: the answer is longer"},
	} {
		c.request.Words = Words("POST /")
		if got := withHTTP(t, c.answer).do(c.request, "a"); !strings.Contains(got, c.want) {
			t.Errorf("%.40s: %s; want %s", c.answer, got, c.want)
		}
	}
}

// A write goes to a further server only if the last one has said that it had no effect.
func TestRedirects(t *testing.T) {
	for _, c := range []struct {
		answers     []string
		want, asked string
	}{
		{[]string{"503 not leader", "503 not leader", "200 "}, "null from n3", "n1 n2 n3"},
		{[]string{"503 not leader: n1 follows n3:7000", "200 ", "200 "}, "null from n3", "n1 n3"},
		{[]string{"503 not leader, ask n2", "503 not leader, ask n1"}, "failed at n2", "n1 n2"},
		{[]string{"503 not leader", "hang up", "200 "}, "unknown at n2", "n1 n2"},
		{[]string{"503 not leader", "down", "200 "}, "null from n3", "n1 n3"},
		{[]string{"down", "200 "}, "failed at n1", ""},
		{[]string{"503 timeout", "200 "}, "unknown at n1", "n1"},
		{[]string{"hang up", "200 "}, "unknown at n1", "n1"},
		{[]string{"307 http://LAST/set", "200 "}, "null from", "n1 n2"},
		{[]string{"302 http://LAST/set", "200 "}, "null from", "n1 n2"},
		{[]string{"302 /done", "200 "}, "unknown at n1", "n1"},
		{[]string{"303 http://LAST/set", "200 "}, "unknown at n1", "n1"},
		{[]string{"307 /again"}, "failed at n1", strings.TrimSpace(strings.Repeat("n1 ", 1+maxHops))},
	} {
		b := withHTTP(t, c.answers...)
		got := b.do(Request{Words: Words("GET /set"), Body: "${value}", Rules: rules(Redirect, "not leader")}, "")
		var asked []string
		for _, request := range b.requests() {
			asked = append(asked, request[:len("n1")])
			if !strings.HasSuffix(request, " c1-7") {
				t.Errorf("%q: the request %q has lost its body", c.answers, request)
			}
		}
		if !strings.HasPrefix(got, c.want) || strings.Join(asked, " ") != c.asked {
			t.Errorf("%q: %s after %v; want %s after %s", c.answers, got, asked, c.want, c.asked)
		}
	}
}

func TestReportHasTheRedirects(t *testing.T) {
	for _, last := range []string{"200 ", "hang up", "down"} {
		b := withHTTP(t, "503 not leader", "307 http://LAST/set", last)
		b.Operations = map[string]Request{"put": {Words: Words("PUT /set"), Rules: rules(Redirect, "not leader")}}
		end := b.carryOut(operation{Name: "put", Server: "n1"}, time.Now().Add(time.Minute))
		place := "http://localhost:" + b.Servers[2].Port + "/set"
		want := []redirect{{Server: "n1", Answer: "503 not leader"}, {Server: "n2", Answer: "307 http://LAST/set", Location: place}}
		if diff := cmp.Diff(want, end.Redirects); diff != "" {
			t.Errorf("%s: %s", last, diff)
		}
	}
}

// An old value comes from a server, so it can be any text.
func TestValuesStayText(t *testing.T) {
	const old = "a/b?&\"\r\nX: ${key}"
	for want, r := range map[string]Request{
		"PUT /a%2Fb%3F%26%22%0D%0AX%3A%20%24%7Bkey%7D?q=is%20c1%237":          {Words: Words("PUT /${old}?q=is ${client}#${sequence}")},
		`PUT / application/json {"old":"a/b?\u0026\"\r\nX: ${key}"}`:          {Words: Words("PUT /"), Body: `{"old":"${old}"}`},
		"PUT / application/x-www-form-urlencoded k=azA%3D&o=a%2Fb%3F%26%22%0": {Words: Words("PUT /"), Body: "k=${base64 ${key}}&o=${old}"},
		`PUT / a/b?&" X: ${key}`: {Words: Words("PUT /"), Headers: map[string]string{"X-Old": "${old}"}},
	} {
		b := withHTTP(t, "200 ")
		if end := b.do(r, old); len(b.requests()) != 1 || !strings.HasPrefix(b.requests()[0], "n1 "+want) {
			t.Errorf("%s after %q; want %s", end, b.requests(), want)
		}
	}
	b := withRedis(t, "+OK\r\n")
	b.do(Request{Words: Words(" CAS  ${key} ${old} ${base64 ${key}}")}, "a b\r*1")
	if diff := cmp.Diff([]string{"n1 CAS|k0|a b\r*1|azA="}, b.requests()); diff != "" {
		t.Error(diff)
	}
}

func TestAnswersOfRedis(t *testing.T) {
	for _, c := range []struct {
		result      Result
		reply, want string
	}{
		{Value, "$4\r\nc1-1\r\n", `"c1-1" from n1`},
		{Value, "$-1\r\n", `"" from n1`},
		{Value, "$4\r\nc1", "unknown at n1"},
		{Value, "$9999999999\r\n", "unknown at n1"},
		{Value, "HTTP/1.1 400 Bad Request\r\n", "is not in the Redis protocol"},
		{List, "*2\r\n$1\r\na\r\n$1\r\nb\r\n", `["a","b"] from n1`},
		{List, "*0\r\n", `[] from n1`},
		{Truth, ":1\r\n", "true from n1"},
		{Truth, ":0\r\n", "false from n1"},
		{Truth, "$-1\r\n", "false from n1"},
		{Removal, ":0\r\n", "null from n1"},
		{Nothing, "$-1\r\n", "unknown at n1: n1 answers nil"},
		{Nothing, "-CLUSTERDOWN wait\r\n", `add no_effect = ["CLUSTERDOWN wait"]`},
		{Nothing, "-MOVED 0 n3:6379\r\n", "null from n3"},
		{Value, "_\r\n", `"" from n1`},
		{Value, "=8\r\ntxt:c1-1\r\n", `"c1-1" from n1`},
		{Value, ">1\r\n+news\r\n|1\r\n+ttl\r\n,1.5\r\n+a\r\n", `"a" from n1`},
		{List, "%1\r\n+proto\r\n~1\r\n(3\r\n", `["proto","3"] from n1`},
		{Truth, "#f\r\n", "false from n1"},
		{Truth, "#t\r\n", "true from n1"},
		{Nothing, "!4\r\nBUSY\r\n", `add no_effect = ["BUSY"]`},
	} {
		if got := withRedis(t, c.reply, "-ERR\r\n", "+OK\r\n").do(Request{Words: Words("DO"), Result: c.result}, "a"); !strings.Contains(got, c.want) {
			t.Errorf("%q: %s; want %s", c.reply, got, c.want)
		}
	}
}

func TestHTTPS(t *testing.T) {
	s := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "a") }))
	defer s.Close()
	b, get := new(bench), Request{Words: Words("GET /"), Result: Value}
	b.add(s.Listener.Addr())
	b.TLS = true
	if end := b.do(get, ""); end != `"a" from n1` {
		t.Error(end)
	}
	if advice := get.advice(answer{status: 400, text: "Client sent an HTTP request to an HTTPS server."}); !strings.Contains(advice, "write https") {
		t.Error(advice)
	}
}

func TestADamagedAnswerReachesTheModel(t *testing.T) {
	for answer, want := range map[string]any{`200 {}`: "200 {}", `200 {"v": "c1`: `200 {"v": "c1`, `200 {"error": "busy"}`: nil} {
		b := withHTTP(t, `200 {"v": "a"}`, answer)
		b.Operations = map[string]Request{"get": {Words: Words("GET /"), Result: Value, Field: "v"}}
		get := func(server string) any {
			return b.carryOut(operation{Name: "get", Server: server}, time.Now().Add(time.Minute)).Answer
		}
		if first, second, third := get("n2"), get("n1"), get("n2"); first != nil || second != "a" || third != want {
			t.Errorf("%s: %v, %v and %v; want %v at last", answer, first, second, third, want)
		}
	}
}

func TestSetupAndCreate(t *testing.T) {
	b := withHTTP(t, "500 wait", "200 ")
	b.Setup, b.Create = []Request{{Words: Words("POST /table")}}, &Request{Words: Words("POST /create")}
	cas := Request{Words: Words("POST /cas")}
	if end := b.do(cas, ""); !strings.HasPrefix(end, "failed at n1: setup: n1 answers 500") {
		t.Error(end)
	}
	b.do(cas, "")
	b.do(cas, "a")
	if diff := cmp.Diff([]string{"n1 POST /table", "n2 POST /table", "n1 POST /create", "n1 POST /cas"}, b.requests()); diff != "" {
		t.Error(diff)
	}

	cas.Result, cas.Rules = Truth, rules(Missing, 404)
	if end := withHTTP(t, "404 gone").do(cas, ""); !strings.HasPrefix(end, "failed") || !strings.HasSuffix(end, "as create") {
		t.Error(end)
	}

	b = withRedis(t, "+OK\r\n")
	b.Setup = []Request{{Words: Words("AUTH secret")}}
	b.do(Request{Words: Words("SET")}, "")
	b.do(Request{Words: Words("SET")}, "")
	if diff := cmp.Diff([]string{"n1 AUTH", "n1 SET", "n1 AUTH", "n1 SET"}, b.requests()); diff != "" {
		t.Error(diff)
	}
}

func TestUsualFieldsAreNotErrors(t *testing.T) {
	for _, c := range []struct {
		good, lacking string
		isError       bool
	}{
		{`"leader":"n1"`, `{"leader":"n2"}`, false},
		{`"leader":{"id":7}`, `{"leader": {"id":8}}`, false},
		{`"via":"leader 8e9e05"`, `{"via":"leader 91bc3c"}`, false},
		{`"error":"none"`, `{"error":"none"}`, false},
		{`"leader":"n1"`, `{"leader":"n1","v":"c1`, false},
		{`"term":1`, `{"error":null,"errors":[],"timed_out":false,"transferred":7}`, false},
		{`"term":1`, `{"leader":"n2"}`, true},
		{`"leader":"n1"`, `{"leader":""}`, true},
		{`"leader":"n1"`, `{"leader":"n1","error":{}}`, true},
		{`"error":"none"`, `{"error":"busy"}`, true},
		{`"error":""`, `{"error":"7"}`, true},
		{`"errorCode":200`, `{"errorCode":503}`, true},
		{`"timed_out":false`, `{"timed_out":true}`, true},
		{`"status":"ok"`, `{"status":"ErrBusy"}`, true},
		{`"leader":"n1"`, `no leader`, true},
	} {
		var reader client
		get, op := Request{Result: Value, Field: "v"}, operation{Name: "get"}
		reader.result(get, op, answer{status: 200, text: `{"v":"a",` + c.good + "}"}, Success)
		if _, advice := reader.result(get, op, answer{status: 200, text: c.lacking}, Success); (advice != "") != c.isError {
			t.Errorf("%s after %s: advice %q", c.lacking, c.good, advice)
		}
	}
}

// An answer without a value refuses a cas that expects none, if the request is known to create keys.
func TestRefusedCreation(t *testing.T) {
	set := Request{Words: Words("SET"), Result: Truth}
	b := withRedis(t, "$-1\r\n", "+OK\r\n")
	if end := b.do(set, ""); !strings.HasSuffix(end, "as create") {
		t.Error(end)
	}
	b.carryOut(operation{Name: "cas", Server: "n2"}, time.Now().Add(time.Minute))
	if end := b.do(set, ""); end != "false from n1" {
		t.Errorf("after a creation: %s", end)
	}
	b = withRedis(t, "$-1\r\n")
	b.Create = &set
	if end := b.do(set, ""); end != "false from n1" {
		t.Errorf("with create: %s", end)
	}
	txn := Request{Words: Words("POST /"), Result: Truth, Field: "did", Rules: append(rules(Missing, 200), rules(Refused, 200)...)}
	for answer, want := range map[string]string{`200 {"did":true}`: "true from n1", "200 {}": "false from n1"} {
		if end := withHTTP(t, answer).do(txn, ""); end != want {
			t.Errorf("%s: %s", answer, end)
		}
	}
}

func TestAMissingKeyKeepsItsAnswer(t *testing.T) {
	b := withHTTP(t, "404 page not found")
	b.Operations = map[string]Request{"delete": {Words: Words("DELETE /"), Result: Removal, Rules: rules(Missing, 404)}}
	if end := b.carryOut(operation{Name: "delete", Server: "n1"}, time.Now().Add(time.Minute)); end.Is != answered || end.Text != "404 page not found" {
		t.Errorf("%+v", end)
	}
}

// While a slot moves, its new server sends a client back, unless that begins with ASKING.
func TestRedirectsOfRedisCluster(t *testing.T) {
	b := withRedis(t, "-MOVED 1 n2:6379\r\n", "-ASK 1 n1:6379\r\n")
	b.Setup = []Request{{Words: Words("AUTH secret")}}
	if end := b.do(Request{Words: Words("SET")}, "a"); !strings.HasPrefix(end, "failed") {
		t.Error(end)
	}
	want := []string{"n1 AUTH", "n1 SET", "n2 AUTH", "n2 SET", "n1 AUTH", "n1 ASKING", "n1 SET", "n2 AUTH", "n2 SET"}
	if diff := cmp.Diff(want, b.requests()[:len(want)]); diff != "" {
		t.Error(diff)
	}
}

// withHandler returns a bench with one server.
func withHandler(t *testing.T, handler http.HandlerFunc) *bench {
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	b := new(bench)
	b.add(s.Listener.Addr())
	return b
}

func TestHostAfterARedirect(t *testing.T) {
	var b *bench
	b = withHandler(t, func(w http.ResponseWriter, r *http.Request) {
		b.note(r.URL.Path, strings.Split(r.Host, ":")[0])
		next := map[string]string{"/a": "/b", "/b": "http://n1:" + b.Servers[0].Port + "/c", "/c": "/d"}[r.URL.Path]
		if next != "" {
			http.Redirect(w, r, next, http.StatusTemporaryRedirect)
		}
	})
	b.do(Request{Words: Words("PUT /a"), Headers: map[string]string{"Host": "shop"}}, "a")
	if diff := cmp.Diff([]string{"/a shop", "/b shop", "/c n1", "/d n1"}, b.requests()); diff != "" {
		t.Error(diff)
	}
}

func TestEncodedBodies(t *testing.T) {
	b := withHandler(t, func(w http.ResponseWriter, r *http.Request) {
		encoding := r.Header.Get("Accept-Encoding")
		w.Header().Set("Content-Encoding", encoding)
		var out io.WriteCloser = gzip.NewWriter(w)
		if encoding == "deflate" {
			out = zlib.NewWriter(w)
		}
		fmt.Fprint(out, "c1-1")
		out.Close()
	})
	for encoding, want := range map[string]string{"gzip": `"c1-1" from n1`, "deflate": `"c1-1" from n1`, "br": "unknown at n1: the answer has the encoding br"} {
		if end := b.do(Request{Words: Words("GET /"), Result: Value, Headers: map[string]string{"Accept-Encoding": encoding}}, "a"); !strings.HasPrefix(end, want) {
			t.Errorf("%s: %s", encoding, end)
		}
	}
}

func TestReportsSayWhatCannotBeChecked(t *testing.T) {
	get := func(b *bench, server string) report {
		b.Operations = map[string]Request{"get": {Words: Words("GET /"), Result: Value, Field: "v"}}
		return b.carryOut(operation{Name: "get", Server: server}, soon())
	}
	long := strings.Repeat("x", maxAnswerBytes+1)
	b := withHTTP(t, `200 {"v":"a"}`, `200 {"error":"busy"}`, "200 "+long, "hang up", "500 busy")
	for _, s := range b.Servers {
		if end := get(b, s.Name); end.Undeclared != (s.Name == "n2") || end.OwnError != (s.Name == "n3") {
			t.Errorf("%+v", end)
		}
	}
	if end := get(withRedis(t, "+"+long+"\r\n"), "n1"); !end.OwnError {
		t.Errorf("%+v", end)
	}
}

func TestAServerNeedOnlyAcceptASetup(t *testing.T) {
	for want, setup := range map[string]Request{"unknown at n1": {}, "failed at n1: setup": {Rules: rules(Success, 200)}} {
		b := withHTTP(t, "202 later")
		setup.Words = Words("PUT /bucket")
		b.Setup = []Request{setup}
		if got := b.do(Request{Words: Words("PUT /")}, ""); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
