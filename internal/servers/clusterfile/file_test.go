package clusterfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/linux/files"
	"raftsim/scenarios"
)

var testFaults = Faults{Names: []string{"messages", "partition", "kill", "power", "rot", "upgrade"}}

func init() {
	testFaults.Check = func(name, more string) error {
		if slices.Contains(testFaults.Names, name) {
			return nil
		}
		return fmt.Errorf("%q is unknown: the faults are %s%s", name, strings.Join(testFaults.Names, ", "), more)
	}
}

func sample(t *testing.T) string {
	t.Helper()
	data, err := os.ReadFile("testdata/version1.toml")
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func mustParse(t *testing.T, text string) *File {
	t.Helper()
	f, err := Parse("cluster.toml", []byte(text), testFaults)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestVersion1(t *testing.T) {
	f := mustParse(t, sample(t))
	db := build.Source{Dir: "db", DirName: "db", Package: "example.com/db/cmd/db", Version: "v1.2.3", Tags: []string{"small"}}
	newer := db
	newer.Version = "v1.3.0"
	first, joiner := f.Servers[0], f.Servers[2]
	p := Place{Proc: 2, Servers: make([]*Role, 3), Settings: f.Settings, Values: []string{"17", "fast"}}
	var texts []string
	for _, text := range append(slices.Clone(first.Args), first.Env[0].Value, first.Files[0].Value) {
		text, _ = p.Expand(text)
		texts = append(texts, text)
	}
	for _, c := range []struct{ got, want any }{
		{first.Builds, []build.Source{db, newer}},
		{texts, []string{"--name=n2", "--peers=n1=10.0.0.1:7000,n3=10.0.0.3:7000", "--cache=17", "2 of 3", "servers { 10.0.0.1,10.0.0.2,10.0.0.3 } mode = fast ${HOME}"}},
		{[]any{first.ReadyPort, first.ReadyLog, first.LeadsLog, first.Restart, first.MayExit.Always}, []any{uint16(7000), "serves", "became leader", true, false}},
		{[]any{joiner.GivesUp, f.Work}, []any{[]string{"disk has failed"}, 3 * time.Second}},
		{[]any{joiner.After, joiner.Restart, joiner.MayExit.Always, len(f.Servers), len(f.Clients)}, []any{first, false, true, 3, 3}},
		{[]any{f.ServerCounts(), f.RoleOf(3, 5), f.RoleOf(4, 5)}, []any{[]int{3, 5}, first, joiner}},
		{f.Settings, []Setting{{Name: "cache", Low: 1, High: 1000}, {Name: "mode", Values: []string{"safe", "fast"}}}},
		{[]time.Duration{f.Timeout, f.Window, f.Recovery, f.Plan.Pause, f.Plan.Timeout}, []time.Duration{2e9, 15e9, 60e9, 30e6, 2e9}},
		{[]any{f.Survives, f.Disk, f.Plan.Keys}, []any{[]string{"partition", "kill", "power"}, files.Ext4, 5}},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%v, want %v", c.got, c.want)
		}
	}
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	text := sample(t)
	wide := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	want := mustParse(t, text)
	for name, saved := range map[string]string{
		"byte-order mark and CRLF": "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"UTF-16":                   string(wide),
		"capitals and blanks":      strings.NewReplacer("[[server]]", "  [[Server]] ", "count", "Count", `"ext4"`, `"Ext4 "`, `"kill"`, `"Kill"`).Replace(text),
		"a single table":           strings.Replace(text[:strings.LastIndex(text, "[[client]]")], "[[client]]\npackage = \"./client\"\ncount = 2", "[client]\npackage = \"./client\"\ncount = 3", 1) + text[strings.Index(text, "[settings]"):],
	} {
		got := mustParse(t, saved)
		if len(got.Servers) != 3 || len(got.Clients) != 3 || got.Disk != want.Disk || !slices.Equal(got.Survives, want.Survives) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// Each mistake is in the line that has the new text.
func TestMistakes(t *testing.T) {
	for _, c := range []struct{ old, wrong, says string }{
		{"version = 1\n", "version = 2\n", "newer simrun"},
		{"count = 2\nafter", "cuont = 2\nafter", "the keys here are name, package"},
		{"count = 2\nafter", "count = \"2\"\nafter", "a whole number from 1 to 31"},
		{"count = 2\nafter", "count = 31\nafter", "at most 31 servers"},
		{"count = 2\n\n", "count = 0\n\n", "client.count: must be a whole number from 1 to 30"},
		{"count = 2\nafter", "count = [2, 4]\nafter", "only one table may have a list"},
		{`[1, 3, 1]`, `[1, 0]`, "or a list of such numbers"},
		{`[1, 3, 1]`, `["1"]`, "or a list of such numbers"},
		{`[1, 3, 1]`, `[]`, "or a list of such numbers"},
		{"count = 2\n\n", "count = [2, 3]\n\n", "client.count: must be a whole number"},
		{`["compact", "add-member"]`, `[]`, "must name operations"},
		{`["compact", "add-member"]`, `["Add member"]`, "client.operations has \"Add member\": a name consists"},
		{`["compact", "add-member"]`, `["put"]`, "the other clients need"},
		{`["settle"]`, `["cas"]`, "give it a weight in workload.operations"},
		{`pause = "1s"`, `pause = 1`, "a duration"},
		{`always = ["compact"]`, `always = ["compress"]`, "there are only the operations"},
		{`["cannot reach a peer"]`, `"cannot reach a peer"`, "true, false, or a list"},
		{`["cannot reach a peer"]`, `[" "]`, "true, false, or a list"},
		{`after = "first"`, `except = ["partition"]`, "move it to except under [faults]"},
		{`after = "first"`, `except = ["upgrade"]`, "remove that key"},
		{`after = "first"`, `except = ["powr"]`, "the faults are messages"},
		{`after = "first"`, `after = "joiner"`, "an earlier table"},
		{`name = "joiner"`, `name = "First"`, "its own name"},
		{`version = "v1.2.3"`, `version = 3`, "text in quotes"},
		{`package = "./cmd/db"`, `package = "db@v1"`, "its own key"},
		{`module = "example.com/db"`, `module = "example.com/db@v1"`, "without a version"},
		{`require = ["example.com/sdk@v1.4.0"]`, `require = ["example.com/sdk"]`, "its lowest version"},
		{`package = "./client"`, `package = ./client`, "a line looks like"},
		{`package = "./client"`, "package = \u201c./client\u201d", "straight quotes"},
		{`"--cache=${setting cache}"`, "\"--cache=${setting cash}\"", "must have the key cash"},
		{`"--name=${name}"`, "\"--name=${nmae}\"", "the placeholders are"},
		{`${count}`, "${count", "has no }"},
		{`"/etc/db.conf"`, `"db.conf"`, "the whole path"},
		{`port = 7000`, `port = 70000`, "1 to 65535"},
		{`ready = { port = 7000, log = "serves" }`, `ready = 7000`, "a table"},
		{`ready = { port = 7000, log = "serves" }`, `ready = {}`, "{ port = 7000 } or"},
		{`log = "serves"`, `log = "serves\n"`, "a part of one line"},
		{`"/etc/db.conf"`, `"/data"`, "is a folder"},
		{`"/etc/db.conf"`, `"/etc"`, "is a folder"},
		{`"/etc/db.conf"`, `"/etc/hosts/db"`, "/etc/hosts is a file"},
		{`"--name=${name}"`, `"--name=\u0000"`, "a zero byte"},
		{`tags = ["small"]`, `tags = "small"`, "a list"},
		{`min = 1, max = 1000`, `min = 1`, "{ min = 1, max = 100 }"},
		{`window = "15s"`, `window = 15`, `in quotes, like "20s"`},
		{`except = ["rot"]`, `except = ["rust"]`, "the faults are messages, partition"},
		{`model = "ext4"`, `model = "zfs"`, `"posix" or "ext4"`},
		{`model = "kv"`, `model = "stack"`, "register"},
		{`[faults]`, `[fault]`, "the keys here are version"},
	} {
		text := sample(t)
		line := 1 + strings.Count(text[:strings.Index(text, c.old)], "\n")
		_, err := Parse("cluster.toml", []byte(strings.Replace(text, c.old, c.wrong, 1)), testFaults)
		var wrong *scenarios.FileError
		if !errors.As(err, &wrong) || wrong.Line != line || !strings.Contains(wrong.Problem, c.says) || strings.Contains(wrong.Problem, "\n") {
			t.Errorf("%s: %v; want line %d and %q", c.wrong, err, line, c.says)
		}
	}
}

func TestEndlessFileIsRefused(t *testing.T) {
	name := filepath.Join(t.TempDir(), FileName)
	if err := errors.Join(os.WriteFile(name, nil, 0o600), os.Truncate(name, 1<<40)); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(name, testFaults); err == nil || !strings.Contains(err.Error(), "too large") {
		t.Error(err)
	}
}

// Allocations stand for the work, which grew with the square of the lines.
func TestLateMistakeIsFoundInOnePass(t *testing.T) {
	const lines = 2000
	text := "version = 1\n[[server]]\npackage = '.'\nfiles = { '/a' = '''\n" + strings.Repeat("${name}\n", lines) + "${HOME}''' }\n"
	var err error
	allocations := testing.AllocsPerRun(1, func() { _, err = Parse(FileName, []byte(text), testFaults) })
	if err == nil || !strings.Contains(err.Error(), ":2005: ") || allocations > 20*lines {
		t.Errorf("%v, after %v allocations", err, allocations)
	}
}
