package pagetest

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const example = `Text.

    $ cd a/b/
    $ echo one \
        two
    one
      two
    $ echo three

Text.

    $ cd c
    $ echo four
    four
`

func TestParse(t *testing.T) {
	want := []command{{4, "a/b", "echo one two", "one\ntwo\n"}, {8, "a/b", "echo three", ""}, {13, "c", "echo four", "four\n"}}
	for _, text := range []string{example, strings.ReplaceAll(example, "\n", "\r\n")} {
		if p := parse(text); !slices.Equal(p.commands, want) || len(p.stray) > 0 {
			t.Errorf("got %+v, want %+v", p, want)
		}
	}
}

func TestCdGoesUp(t *testing.T) {
	p := parse("    $ cd a/b\n    $ cd ../..\n    $ echo one\n")
	if want := []command{{3, ".", "echo one", ""}}; !slices.Equal(p.commands, want) {
		t.Errorf("got %+v, want %+v", p.commands, want)
	}
}

func TestCompare(t *testing.T) {
	const output = "first in mixed seed 31\n2.5s: 3/5 runs\n  no leader\n  after 10s\n"
	for result, want := range map[string]bool{
		"seed 31 no leader":        true,
		"first ... 31\n...\n10s":   true,
		"... ... leader after ...": true,
		"seed 3":                   false,
		"first in seed 31":         false,
		"leader ... mixed":         false,
		"leader ... leader":        false,
		"10s more":                 false,
		"":                         false,
		"...\n...\n":               false,
	} {
		if err := (command{result: result}).compare(output); (err == nil) != want {
			t.Errorf("%q: %v, want a match: %v", result, err, want)
		}
	}
}

func TestRun(t *testing.T) {
	root, opts := t.TempDir(), Options{CampaignFlags: "--shrink 0"}
	for c, want := range map[command]bool{
		{text: "echo violation >&2; exit 1", result: "violation"}:            true,
		{text: "echo campaign", result: "campaign --out a place --shrink 0"}: true,
		{text: "echo campaign && echo ok", result: "--shrink 0 ok"}:          true,
		{text: "echo replay", result: "--shrink"}:                            false,
		{text: "echo pass", result: "violation"}:                             false,
		{text: "echo pass", result: "pass", folder: "missing"}:               false,
	} {
		if err := c.run(root, "a place", opts); (err == nil) != want {
			t.Errorf("%+v: %v, want a match: %v", c, err, want)
		}
	}
}

func TestUnchecked(t *testing.T) {
	root := fstest.MapFS{
		"a/b/page_test.go": {Data: []byte(`pagetest.Check(t, "p.md", "a/b", pagetest.Options{})`)},
		"c/d/page_test.go": {Data: []byte(`pagetest.Check(t, "p.md", "c", pagetest.Options{})`)},
		"e/page_test.go":   {Data: []byte(`pagetest.Check(t, "other.md", "e", pagetest.Options{})`)},
	}
	if problems := parse(example).unchecked(root, "p.md"); len(problems) > 0 {
		t.Errorf("all commands have a test, but: %q", problems)
	}
	for _, more := range []string{
		"\n    go run .\n", "\nRun `go test\n.` there.\n", "\nTry `simrun list`.\n", "\n```sh\ngo run .\n```\n",
		"\n    $ cd e\n    $ echo five\n    five\n", "\n    $ cd missing\n    $ echo five\n    five\n",
	} {
		if len(parse(example+more).unchecked(root, "p.md")) == 0 {
			t.Errorf("no test runs %q, and that is not reported", more)
		}
	}
}
