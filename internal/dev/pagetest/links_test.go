package pagetest

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	link    = regexp.MustCompile(`\]\(([^):\s]+)\)`)                                   // in a page; it has no scheme
	mention = regexp.MustCompile(`\bdocs/([a-z]+/)?[a-z-]+\.md(#[a-z0-9-]*[a-z0-9])?`) // in source and scripts
	heading = regexp.MustCompile(`(?m)^#+ ([^\r\n]+)`)
	unsaid  = regexp.MustCompile(`[^a-z0-9 _-]`) // what GitHub leaves out of an anchor
)

// leads reports whether a file exists, and has the heading that follows a "#".
func leads(root fs.FS, target string) bool {
	file, anchor, hasAnchor := strings.Cut(target, "#")
	if !hasAnchor {
		_, err := fs.Stat(root, file)
		return err == nil
	}
	text, err := fs.ReadFile(root, file)
	return err == nil && slices.ContainsFunc(heading.FindAllStringSubmatch(string(text), -1), func(m []string) bool {
		return strings.ReplaceAll(unsaid.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-") == anchor
	})
}

// brokenLinks returns the relative links of pages that lead nowhere, and such names of pages in source
// and scripts.
func brokenLinks(t *testing.T, root fs.FS) (broken []string) {
	t.Helper()
	err := fs.WalkDir(root, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (file == "simrun-out" || file == "dist" || file[0] == '.' && file != "." && file != ".ci"):
			return fs.SkipDir
		case entry.IsDir() || file == "internal/dev/pagetest/links_test.go":
			return nil
		case path.Dir(file) != ".ci" && !slices.Contains([]string{".md", ".go", ".toml", ".txtar"}, path.Ext(file)):
			return nil
		}
		text, err := fs.ReadFile(root, file)
		targets := mention.FindAllString(string(text), -1)
		if path.Ext(file) == ".md" {
			targets = nil
			for _, m := range link.FindAllStringSubmatch(string(text), -1) {
				if m[1][0] == '#' {
					targets = append(targets, file+m[1])
				} else {
					targets = append(targets, path.Join(path.Dir(file), m[1]))
				}
			}
		}
		for _, target := range targets {
			if !leads(root, target) {
				broken = append(broken, file+": "+target)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return broken
}

func TestLinksOfTheRepository(t *testing.T) {
	for _, problem := range brokenLinks(t, os.DirFS("../../..")) {
		t.Errorf("%s does not exist", problem)
	}
}

func TestIndexListsEachPage(t *testing.T) {
	docs := os.DirFS("../../../docs")
	index, err := fs.ReadFile(docs, "README.md")
	if err != nil {
		t.Fatal(err)
	}
	pages, _ := fs.Glob(docs, "*/*.md") // the pattern is valid
	for _, page := range pages {
		if !strings.Contains(string(index), "]("+page+")") {
			t.Errorf("docs/README.md has no link to %s", page)
		}
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	got := brokenLinks(t, fstest.MapFS{
		"a.go":      {Data: []byte("// See docs/a.md#etcds-raft and docs/b.md.")},
		"docs/a.md": {Data: []byte("## etcd's Raft\n[1](#etcds-raft) [2](../a.go) [3](https://a.example) [4](#raft) [5](a.go)")},
	})
	if want := []string{"a.go: docs/b.md", "docs/a.md: docs/a.md#raft", "docs/a.md: docs/a.go"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
