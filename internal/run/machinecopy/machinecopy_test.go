//go:build unix

package machinecopy

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

func TestMoments(t *testing.T) {
	for text, want := range map[string]string{
		" 4.620000": "after-4.620000", "before:4620ms": "before-4.620000", "after:5.810725926s": "after-5.810725", "the end": "end",
		"": "", "-1s": "", "before:end": "", "before:after:1": "", "99999999999": "",
	} {
		m, err := ParseMoment(text)
		if (err != nil) != (want == "") || err == nil && m.Folder() != want {
			t.Errorf("%q: %s, %v", text, m.Folder(), err)
		}
	}
}

// export writes the machine n1 at the end of a run, and returns the folder above the export.
func export(t *testing.T, files []File, events ...record.Event) (string, error) {
	dir, _ := filepath.EvalSymlinks(t.TempDir())
	end, _ := ParseMoment("end")
	c := NewCollector(end)
	c.Watch(func() []Machine { return []Machine{{Name: "n1", Files: files}} })
	c.Observe()
	_, err := c.Write(dir, &record.Record{Events: events})
	return dir, err
}

func TestLinksStayInside(t *testing.T) {
	for target, want := range map[string]string{
		"db": "/data/db", "/data/db": "/data/db", "../../../../data/db": "/data/db", "top/../..": "/", "top/../data/db": "/data/db",
		t.TempDir(): "", "link": "", "db/..": "", "missing/../../../..": "",
	} {
		dir, err := export(t, []File{
			{Path: "/data/db"}, {Path: "/data/top", Type: TypeLink, Target: "/"}, {Path: "/data/link", Type: TypeLink, Target: target},
		})
		if err != nil {
			t.Fatal(err)
		}
		link := dir + "/end/n1/files/data/link"
		got, _ := filepath.EvalSymlinks(link)
		notes, _ := os.ReadFile(dir + "/end/notes")
		_, err = os.Lstat(link)
		isLeftOut := err != nil && strings.Contains(string(notes), "/data/link is left out")
		if isLeftOut != (want == "") || !isLeftOut && got != filepath.Join(dir, "end/n1/files", want) {
			t.Errorf("a link to %s leads to %q; notes: %s", target, got, notes)
		}
	}
}

func TestNamesStayInside(t *testing.T) {
	dir, err := export(t, []File{{Path: "/../../../file"}, {Path: "/good", Inode: 1}}, record.Event{Kind: kind.Log, Proc: ".."})
	entries, _ := os.ReadDir(dir)
	if err == nil || len(entries) != 1 {
		t.Errorf("the folder has %v, and the error is %v", entries, err)
	}
	if _, err := os.Stat(dir + "/end/n1/files/good"); err != nil {
		t.Error(err)
	}
}

func TestViolationNamesItsRule(t *testing.T) {
	rule := []record.Value{{Name: "rule", Is: "ES/term-went-back"}}
	dir, err := export(t, nil, record.Event{Number: 1, Proc: "n1", Kind: kind.Violation, Text: "term 0 after term 1", Values: rule})
	events, _ := os.ReadFile(dir + "/end/events")
	if err != nil || !strings.Contains(string(events), "n1 breaks ES/term-went-back: term 0 after term 1\n") {
		t.Errorf("%v\n%s", err, events)
	}
}

func TestSortKeepsTheOrder(t *testing.T) {
	dir, err := export(t, nil,
		record.Event{Number: 9, At: 9e9, Proc: "n1", Kind: kind.Log, Text: "c\n"},
		record.Event{Number: 10, At: 9e9, Proc: "n1", Kind: kind.Log, Text: "b"},
		record.Event{Number: 11, At: 10e9, Proc: "n1", Kind: kind.Log, Text: "a"})
	log, _ := os.ReadFile(dir + "/end/n1/log")
	lines := slices.Collect(strings.Lines(string(log)))
	if err != nil || len(lines) != 3 || !slices.IsSorted(lines) {
		t.Errorf("%v\n%s", err, log)
	}
}

func TestModesAreKeptButHarmless(t *testing.T) {
	files := []File{
		{Path: "/vault", Type: TypeFolder, Mode: 0o700}, {Path: "/vault/seal", Inode: 1, Mode: 0o400}, {Path: "/shared", Inode: 2, Mode: 0o666},
		{Path: "/shut", Type: TypeFolder, Mode: 0o2000}, {Path: "/shut/file", Inode: 3}, {Path: "/setuid", Inode: 4, Mode: 0o6755},
	}
	dir, err := export(t, files)
	if err != nil {
		t.Fatal(err)
	}
	notes, _ := os.ReadFile(dir + "/end/notes")
	for i, want := range []os.FileMode{0o700, 0o400, 0o666, 0o700, 0o400, 0o755} {
		f := files[i]
		info, err := os.Stat(dir + "/end/n1/files" + f.Path)
		if err != nil || info.Mode()&^os.ModeDir != want {
			t.Errorf("%s: %v, %v", f.Path, info, err)
		}
		if strings.Contains(string(notes), f.Path+" has the mode") == (f.Mode == uint32(want)) {
			t.Errorf("%s: the notes are %s", f.Path, notes)
		}
	}
}
