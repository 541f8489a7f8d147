package workload

import (
	"strings"
	"testing"

	"raftsim/raft/statemachine"
)

// silent is a session that describes no command.
type silent struct{ Session }

func TestCommandText(t *testing.T) {
	app := &Custom{AppName: "tally", Choices: []Choice{{Text: "add", Weight: 1, Write: true, Command: func(dst []byte, client, seq uint64) ([]byte, any) {
		return append(dst, 0, byte(client), byte(seq)), map[string]uint64{"by": seq}
	}}}}
	custom := &customSession{app: app, last: []int{-1, -1, -1}, outputs: make([][]any, 3)}
	for seq := uint64(1); seq < 4; seq++ {
		if _, err := custom.Invoke(2, seq, 1, 0, nil); err != nil {
			t.Fatal(err)
		}
	}
	for _, tc := range []struct {
		session Session
		command string
		want    string
	}{
		{custom, "transfer cat dan 13", "transfer cat dan 13"},
		{custom, "\x00\x02\x02", "c2#2 add map[by:2]"},
		{custom, "\x00\x02\x09", `"\x00\x02\t"`},
		{custom, "", `""`},
		{KV{}.NewSession(), string(statemachine.AppendPut(nil, 3, []byte("v"))), `put k3 "v"`},
		{silent{}, "\x00", `"\x00"`},
		{silent{}, strings.Repeat("x", 201), strings.Repeat("x", 200) + "... (201 bytes)"},
	} {
		if got := CommandText(tc.session, []byte(tc.command)); got != tc.want {
			t.Errorf("%q: got %s, want %s", tc.command, got, tc.want)
		}
	}
}
