package tomlfile

import (
	"slices"
	"testing"
)

func TestLinesOfKeys(t *testing.T) {
	keys := KeysOf(`version = 1 # port = 2
note = """
port = 3
"""
[[server]]
args = [
  "port = 4", ["x"],
]
env = { A = 1, "b.c" = { port = 5 } }
[[ Server ]]
'Port' = 6
ready.log = "]"
steps = [{ a = 1 },
  { b = 2 }]
[server.files]
a = 1
`)
	for _, c := range []struct {
		name       string
		from, want int
	}{
		{"version", 0, 1}, {"port", 0, 0}, {"server", 0, 5}, {"server.args", 5, 6}, {"server.env.b.c.port", 5, 9}, {"server.env.other", 5, 9},
		{"server.port", 0, 11}, {"server.port", 5, 0}, {"server.port", 10, 11}, {"server.ready", 10, 12}, {"server.steps.b", 10, 14},
		{"server.files", 10, 15}, {"server.files.a", 15, 16},
	} {
		if got := keys.Line(c.name, c.from); got != c.want {
			t.Errorf("%s from line %d: line %d, want %d", c.name, c.from, got, c.want)
		}
	}
	if got := keys.Lines("server", ListedTable); !slices.Equal(got, []int{5, 10}) {
		t.Errorf("the servers begin in the lines %v", got)
	}
}

func TestMistakesHaveTheirLines(t *testing.T) {
	for text, want := range map[string]Error{
		"\n[disk]\nsize = big": {Line: 3, Kind: Syntax, Key: "disk.size"},
		"[disk]\n\nsise = 1":   {Line: 3, Kind: UnknownKey, Key: "disk.sise"},
		"[disk]\nSize = 'big'": {Line: 2, Kind: WrongType, Key: "disk.Size", Want: ANumber},
		"\ndisk = 3":           {Line: 2, Kind: WrongType, Key: "disk", Want: ATable},
	} {
		var into struct{ Disk struct{ Size int } }
		_, err := Decode(text, &into)
		if err == nil || err.Problem == "" {
			t.Fatalf("%q: %v", text, err)
		}
		if err.Problem = ""; *err != want {
			t.Errorf("%q: %+v, want %+v", text, *err, want)
		}
	}
}

func TestAURLIsNoComment(t *testing.T) {
	if got := Hint("url = http://n1", "other"); got != "other" {
		t.Error(got)
	}
}
