package messages

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"
)

func TestLinesAgreeWithPackageJSON(t *testing.T) {
	const ok = `{"Version":1,"Is":"ok","Answer":`
	for _, line := range []string{
		`{"Version":1,"Is":"next"}`, `{"Version":2,"Is":"next"}`, ok + `null}`, ok + ` {"a":[1]} }`, ok + `"}"}`, ok + `1,"Is":"failed"}`, ok + `}`, ok + `1`,
	} {
		var want Message
		wantErr := json.Unmarshal([]byte(line), &want)
		if got, err := Parse([]byte(line)); !reflect.DeepEqual(got, want) || (err == nil) != (wantErr == nil) {
			t.Errorf("%s: got %+v, %v; want %+v, %v", line, got, err, want, wantErr)
		}
	}
	for _, r := range []Reply{{}, {Wait: time.Hour}, {Op: &Op{Old: `"`}, Timeout: time.Second}} {
		if want, _ := json.Marshal(r); string(r.AppendTo(nil)) != string(want) {
			t.Errorf("got %s, want %s", r.AppendTo(nil), want)
		}
	}
}
