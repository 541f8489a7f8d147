package requests

import (
	"fmt"
	"net/http"
	"testing"
)

func TestPlacesOfPositions(t *testing.T) {
	const largest = "18446744073709551615"
	for _, c := range []struct{ text, place, want string }{
		{text: `{"a": {"b": ` + largest + `}}`, place: "a.b", want: largest},
		{text: `{"a": "` + largest + `"}`, place: "a", want: largest},
		{text: "007", place: ".", want: "7"},
		{text: "c1-2\n5", place: "1", want: "5"},
		{place: "header:etag", want: "12"},
		{place: "header:Index"},
		{text: `{"a": -1}`, place: "a"},
		{text: `{"a": 1.5}`, place: "a"},
		{text: `{"a": null}`, place: "a"},
	} {
		got, a := "", answer{text: c.text, header: &http.Header{"Etag": {`W/"12"`}}}
		if number := a.numberAt(c.place); number != nil {
			got = fmt.Sprint(*number)
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
