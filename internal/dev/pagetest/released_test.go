package pagetest

// The programs, commands and names of a released manual must still work. Other exported names may change.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

// takeReleasedFiles gives the reader the pages of the release, and the programs that they copy.
func (r *reader) takeReleasedFiles(t *testing.T) {
	t.Helper()
	if Released() == "" {
		return
	}
	for _, folder := range []string{"docs", "scenarios/naive", "testdata/library", "testdata/racy"} {
		copied := filepath.Join(r.root, folder)
		if err := os.RemoveAll(copied); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(copied, os.DirFS(filepath.Join(Released(), folder))); err != nil {
			t.Fatal(err)
		}
	}
}

// goRefuses matches the reports of the go command for a program that does not build, or that exits with cli.ExitUsage.
var goRefuses = regexp.MustCompile(`(?m)^exit status 2$|\[(build|setup) failed\]|^\S+\.go:\d+:\d+: |^go: .*(error|cannot|invalid|unknown)`)

// judge is compare for today's manual. Words and runs change after a release, so a released command only has to be accepted.
func (c command) judge(code int, output string) error {
	differs := c.compare(output)
	isAccepted := code >= 0 && code <= cli.ExitInconclusive && code != cli.ExitUsage && !goRefuses.MatchString(output)
	switch {
	case differs == nil, Released() == "":
		return differs
	case isAccepted && c.result != "":
		return nil
	}
	return fmt.Errorf("exit code %d:\n%s", code, output)
}

var (
	dottedName = regexp.MustCompile(`\w+(\.[A-Z]\w*)+`)
	keyOfTable = regexp.MustCompile("(?m)^\\| `[^`]+` \\|")
)

// The sentences and the short listings of the manual have names of Go that no whole program uses.
func TestReleasedNamesAreStillDeclared(t *testing.T) {
	skipWithoutRelease(t)
	before, today := declaredNames(t, Released()), declaredNames(t, "../../..")
	shown := 0
	for _, page := range Pages(Released()) {
		if filepath.Base(page) == "add-a-system.md" { // upgrading.md has the step: a system now lives in a clone
			continue
		}
		for _, dotted := range dottedName.FindAllString(readText(t, page), -1) {
			parts := strings.Split(dotted, ".")
			for i := range parts[1:] {
				name := parts[i] + "." + parts[i+1]
				if !before[name] || MayShowRemoved(page, parts[0]) {
					continue
				}
				shown++
				if !today[name] {
					t.Errorf("%s of the release has %s, which is gone", filepath.Base(page), name)
				}
			}
		}
	}
	if shown == 0 {
		t.Error("the manual has no names of Go")
	}
}

// A test of package clusterfile writes this page from the keys that the parser takes.
func TestReleasedKeysOfClusterFilesStay(t *testing.T) {
	skipWithoutRelease(t)
	const page = "/docs/reference/cluster-keys.md"
	before, today := readText(t, Released()+page), readText(t, "../../.."+page)
	for _, key := range keyOfTable.FindAllString(before, -1) {
		if strings.Count(today, "\n"+key) < strings.Count(before, "\n"+key) {
			t.Errorf("a table of cluster.toml has lost the key %s", strings.Trim(key, "| "))
		}
	}
}

func skipWithoutRelease(t *testing.T) {
	if Released() == "" {
		t.Skip(".ci/run released runs this test")
	}
}

func readText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// declaredNames returns each PACKAGE.NAME and TYPE.MEMBER that users can import from a repository.
func declaredNames(t *testing.T, root string) map[string]bool {
	names := map[string]bool{}
	err := fs.WalkDir(sources{os.DirFS(root)}, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "internal", entry.Name() == "testdata":
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go"), strings.HasSuffix(name, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, name), nil, parser.SkipObjectResolution)
		if err == nil {
			addNames(names, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func addNames(names map[string]bool, file *ast.File) {
	add := func(owner string, members ...*ast.Ident) {
		for _, member := range members {
			names[owner+"."+member.Name] = true
		}
	}
	owner := file.Name.Name // of the fields that follow
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if node.Recv == nil {
				add(file.Name.Name, node.Name)
			} else {
				add(strings.TrimPrefix(types.ExprString(node.Recv.List[0].Type), "*"), node.Name)
			}
			return false
		case *ast.ValueSpec:
			add(file.Name.Name, node.Names...)
			return false
		case *ast.TypeSpec:
			add(file.Name.Name, node.Name)
			owner = node.Name.Name
		case *ast.Field:
			add(owner, node.Names...)
		}
		return true
	})
}
