package requests

import "testing"

func TestFieldOf(t *testing.T) {
	const info = "# Raft\r\nindex_of_log:9\r\nindex:7\r\nhash = a:b\r\n"
	for _, c := range []struct{ answer, name, want string }{
		{`{"raft": {"index": "7"}}`, "raft.index", "7"},
		{`{"keys": {"k0": "v"}}`, "keys", `{"k0": "v"}`},
		{info, "index", "7"},
		{info, "hash", "a:b"},
		{info, ".", info},
		{info, "term", ""},
	} {
		if got, found := FieldOf(c.answer, c.name); found != (c.want != "") || found && got != c.want {
			t.Errorf("%s of %q: %q, %v", c.name, c.answer, got, found)
		}
	}
}
