package requests

import (
	"bufio"
	"fmt"
	"strings"
	"testing"
)

func TestRowsOfListings(t *testing.T) {
	etcd := Request{Field: "kvs", Base64: true, Extras: Extras{RowKey: "key", RowValue: "value"}}
	for _, c := range []struct {
		request       Request
		listing, want string
	}{
		{listing: "a\n\nb", want: "[{ a} { b}] <nil>"},
		{listing: `["a", null]`, want: "[{ a}] <nil>"},
		{listing: `{"k0": "a", "k0": "b"}`, want: "[{k0 a} {k0 b}] <nil>"},
		{listing: `{"rows": ["a"]}`, want: "is not a value"},
		{request: etcd, listing: `{"kvs": []}`, want: "[] <nil>"},
		{request: etcd, listing: `{"kvs": [{"key": "azA=", "value": "YQ=="}]}`, want: "[{k0 a}] <nil>"},
		{request: etcd, listing: `{"kvs": [{"key": "t/k0", "value": "YQ=="}]}`, want: "[{t/k0 a}] <nil>"},
		{request: etcd, listing: `{"kvs": [{"key": "azA="}]}`, want: "has no field value"},
	} {
		c.request.Result = List
		if got := fmt.Sprint(c.request.rowsIn(c.listing)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.listing, got, c.want)
		}
	}
}

func TestMulti(t *testing.T) {
	const queued = "+OK\n+QUEUED\n+QUEUED\n"
	r := Request{Words: Words("MULTI; GET a; SET b c; EXEC"), Result: Value}
	for responses, want := range map[string]answer{
		queued + "*2\n+x\n+OK\n":  {text: "x"},
		queued + "*2\n$-1\n+OK\n": {},
		queued + "*2\n+x\n-OOM\n": {text: "OOM", failed: true},
		queued + "*-1\n":          {text: "EXEC returned nil", failed: true},
		"-LOADING\n":              {text: "LOADING", failed: true},
	} {
		in := bufio.NewReader(strings.NewReader(responses))
		got, err := r.sendMulti(func(Request) (answer, error) { return readRedis(in) })
		if err != nil || got != want {
			t.Errorf("%q: got %v, %v", responses, got, err)
		}
	}
}
