package requests

import "testing"

func TestWholeRequestCanBeSentByHand(t *testing.T) {
	put := []string{"PUT", "/${key}"}
	for _, c := range []struct {
		isRedis bool
		request Request
		want    string
	}{
		{false, Request{Words: put}, "PUT /k"},
		{false, Request{Words: put, Body: "{}"}, "PUT /k [Content-Type: application/json] {}"},
		{false, Request{Words: put, Body: "{}", Headers: map[string]string{"content-type": "a/b"}}, "PUT /k [content-type: a/b] {}"},
		{true, Request{Words: []string{"EVAL", "return 1", "1", "${key}", "${old}", "${value}"}}, `EVAL "return 1" 1 k "" v`},
	} {
		table := Table{Redis: c.isRedis}
		if got := table.WholeRequest(c.request, Asked{Name: "cas", Key: "k", Value: "v"}); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
