package requests

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestMessagesAndReceipts(t *testing.T) {
	for _, c := range []struct {
		text, field, row, receipt string
		isRedis, isBase64         bool
		want                      string // the messages, and the receipt of the last one
	}{
		{text: "a", receipt: "header:X-Receipt", want: "[a] h"},
		{text: `{"body": "a", "job": {"id": 7}}`, field: "body", receipt: "job.id", want: "[a] 7"},
		{text: `{"body": "YQ=="}`, field: "body", isBase64: true, receipt: "id", want: "[a] "},
		{text: `[{"b": "a", "id": 1}, null, {"b": "c", "id": 2}]`, row: "b", receipt: "id", want: "[a c] 2"},
		{text: `{"all": [{"b": "a"}], "token": "t"}`, field: "all", row: "b", receipt: "token", want: "[a] t"},
		{text: `{"job": {"b": "a", "id": 3}}`, field: "job", row: "b", receipt: "id", want: "[a] 3"},
		{text: "k0\n5-0\nbody\na", field: "3", isRedis: true, receipt: "1", want: "[a] 5-0"},
		{text: "a\nc", isRedis: true, receipt: "9", want: "[a c] "},
		{field: "body", want: "[]"},
		{text: `{"body": ""}`, field: "body", want: "[]"},
		{text: `{"all": null}`, field: "all", row: "b", want: "[]"},
		{text: "[]", row: "b", want: "[]"},
		{text: `{"error": "busy"}`, field: "body", want: "advice"},
		{text: `[{"id": 1}]`, row: "b", want: "advice"},
	} {
		taker := client{Table: Table{Redis: c.isRedis}}
		r := Request{Result: Messages, Field: c.field, Base64: c.isBase64, Extras: Extras{RowValue: c.row}}
		values, advice := taker.messagesIn(r, answer{text: c.text, header: &http.Header{"X-Receipt": {"h"}}}, Success)
		got := fmt.Sprint(values)
		if len(values) > 0 {
			receipt, _ := taker.taken[values[len(values)-1]].field(c.receipt)
			got += " " + receipt
		}
		if advice != "" {
			got = "advice"
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestAckSendsItsReceipt(t *testing.T) {
	for place, want := range map[string]string{"id": "ok n1 DELETE /a%2Fb", "other": "failed n1 POST /take"} {
		b := withHTTP(t, `200 {"body": "c1-1", "id": "a/b"}`)
		b.Operations = map[string]Request{
			"take": {Words: Words("POST /take"), Result: Messages, Field: "body"},
			"ack":  {Words: Words("DELETE /${receipt " + place + "}"), Result: Truth},
		}
		deadline := time.Now().Add(time.Minute)
		b.carryOut(operation{Name: "take", Server: "n1", Value: "c1-2"}, deadline)
		end := b.carryOut(operation{Name: "ack", Server: "n1", Value: "c1-1"}, deadline)
		sent := b.requests()
		if got := end.Is + " " + sent[len(sent)-1]; got != want || end.Is == failed && !strings.Contains(end.Text, "no field other") {
			t.Errorf("%s: got %q and %q", place, got, end.Text)
		}
	}
}
