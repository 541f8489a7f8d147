package scenarios

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"raftsim/internal/run/fieldtags"
)

// Every option has a doc tag of one sentence, which takes at most two lines of 80 columns. A doc
// that explains the words that the option may have takes at most four.
func TestOptionDocs(t *testing.T) {
	puzzling := regexp.MustCompile(`(?i)\b(who|whoever|whom|nobody|none|wants?|wanted|is no)\b`)
	for _, o := range fieldtags.Sections(Options{}) {
		limit := 2 * 80
		if strings.Count(o.Doc, " (") >= 2 {
			limit = 4 * 80
		}
		switch length := utf8.RuneCountInString(o.Doc); {
		case length < 8:
			t.Errorf("%s has no doc tag that explains it: %q", o.Key, o.Doc)
		case length > limit:
			t.Errorf("%s: the doc tag has %d characters, more than %d: %s", o.Key, length, limit, o.Doc)
		case strings.Contains(o.Doc, ". ") || strings.HasSuffix(o.Doc, ".") || strings.ContainsAny(o.Doc, "\n\t"):
			t.Errorf("%s: the doc tag must be one sentence without a full stop: %s", o.Key, o.Doc)
		case puzzling.MatchString(o.Doc):
			t.Errorf("%s: %q puzzles readers: name who acts and what happens: %s", o.Key, puzzling.FindString(o.Doc), o.Doc)
		}
	}
}

// The options that are listed are those of files, in the same order.
func TestListOptions(t *testing.T) {
	lines, listed, tagged := optionLines(Defaults()), ListOptions(), fieldtags.Sections(Options{})
	if len(listed) != len(lines) || len(tagged) != len(lines) {
		t.Fatalf("%d options in files, %d listed, %d with tags", len(lines), len(listed), len(tagged))
	}
	for i, l := range lines {
		if want := (Option{Key: l.key, Default: l.value, Doc: tagged[i].Doc}); tagged[i].Key != l.key || listed[i] != want {
			t.Errorf("option %d is listed as %+v, want %+v", i, listed[i], want)
		}
	}
	if doc := optionDoc("cluster.nothing"); doc != "" {
		t.Errorf("an option that does not exist is %q", doc)
	}
}

// Each option that differs from its default can get it back.
func TestResetOptions(t *testing.T) {
	c := mustCase(t, builtin(t), "mixed", 7)
	all := c.Options.Differences()
	if len(all) < 10 {
		t.Fatalf("%d differences", len(all))
	}
	for _, d := range all {
		if !c.Options.Reset(d.Key) {
			t.Errorf("no option %s", d.Key)
		}
	}
	if left := c.Options.Differences(); len(left) > 0 || c.Options.Reset("cluster.no_such_option") {
		t.Errorf("left: %v", left)
	}
}

// One option alone has the same text as in a whole seed file.
func TestOptionValue(t *testing.T) {
	for _, o := range []Options{Defaults(), MakeMixed(1).Options, MakeMixed(2).Options} {
		for _, line := range optionLines(o) {
			if got := optionValue(o, line.key); got != line.value {
				t.Errorf("%s = %s, want %s", line.key, got, line.value)
			}
		}
	}
	for _, key := range []string{"", "cluster", "cluster.", "cluster.nodes.more", "nodes"} {
		if got := optionValue(Defaults(), key); got != "" {
			t.Errorf("the unknown key %q has the value %s", key, got)
		}
	}
}
