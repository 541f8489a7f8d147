package requests

import (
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
