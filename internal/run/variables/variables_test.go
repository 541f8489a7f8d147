package variables

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/scenarios/record"
)

func TestATextCarriesEachLongValueThatIsNotPublic(t *testing.T) {
	here := t.TempDir()
	t.Chdir(here)
	for name, value := range map[string]string{
		"A": "made-up-1", "B": "made-up-1", "LONGER": "made-up-12", "SHORT": "made-up", "SLASH": "/made/up/key", "BRACES": "made${up}2",
		"PAIR": "K=made-up-4", "POINTER": "LICENCE_KEY", "DB": "customers", "USER": "made-up-user", "OWNER": "made-up-user",
		"WORKSPACE": here, "BELOW": here + "/keys", "CI_JOB_NAME": "job-of-customers", "ONLY": "TestStore/concurrent", "SUBTEST": "three-nodes",
	} {
		t.Setenv(name, value)
	}
	env := ReadEnvironment()
	for _, c := range []struct {
		hide       func(string) string
		text, want string
	}{
		{hide: env.Hide, text: "-l=made-up-1 xmade-up-12y -db=customers", want: "-l=${env:A} x${env:LONGER}y -db=${env:DB}"},
		{hide: env.Hide, text: "$made-up-1,made${up}2", want: "${$}${env:A},${env:BRACES}"},
		{hide: env.Hide, text: here + "/keys", want: "${env:BELOW}"},
		{hide: env.Hide, text: "made-up,made-up-user,job-of-customers," + here + "/data"},
		{hide: env.HideAfterName, text: "K=made-up-4", want: "K=${env:PAIR#*=}"},
		{hide: env.HideAfterName, text: "customers=/made/up/key", want: "customers=${env:SLASH}"},
		{hide: env.HideInPattern, text: "TestStore/concurrent|TestOther/three-nodes", want: "TestStore/concurrent|TestOther/${env:SUBTEST}"},
	} {
		got := c.hide(c.text)
		if got != cmp.Or(c.want, c.text) || c.hide(got) != got || Expand(got) != c.text {
			t.Errorf("%s becomes %s, then %s, and %s for a program", c.text, got, c.hide(got), Expand(got))
		}
	}
	if got := env.Hide("${env:LICENCE_KEY}") + Expand(" $${env:A}"); got != "${env:LICENCE_KEY} ${env:A}" {
		t.Error(got)
	}
	if got := env.Checksums("night-customers"); !regexp.MustCompile(`^night-[0-9a-f]{12}$`).MatchString(got) || got == env.Checksums("night-made-up-1") {
		t.Error(got)
	}
}

func TestEachValueLeavesAPathButPackagesStay(t *testing.T) {
	here := filepath.Join(t.TempDir(), "repo")
	if err := os.Mkdir(here, 0o755); err != nil {
		t.Fatal(err)
	}
	t.Chdir(here)
	for name, value := range map[string]string{"APP": "kvserver", "BRANCH": "made-up-branch", "DIR": "/made/up_dir"} {
		t.Setenv(name, value)
	}
	const packages = " example.com/kvserver/raft.Step example.com/repo/kvserver example.com/repo/cmd/kvserver"
	for path, want := range map[string]string{
		"kvserver/made-up-branch": "${APP}/${BRANCH}", "kvserver-made-up-branch": "${APP}-${BRANCH}", "/made/up_dir/kvserver": "${DIR}/${APP}",
		"./kvserver": "./${APP}", "cmd/kvserver": "cmd/${APP}", "../other/kvserver": "../other/${APP}",
		here + "/cmd/kvserver": here + "/cmd/${APP}",
	} {
		var paths Paths
		paths.Add(path)
		if got := paths.Text(path + packages); got != want+packages {
			t.Errorf("%s becomes %s", path, got)
		}
	}
}

func TestPathsLoseTheirValuesButWordsStay(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, value := range map[string]string{"OUT": "findings", "SCENARIO": "long-faults", "DIR": "/made/up_dir/", "LIST": "customers", "OTHER": "elsewhere"} {
		t.Setenv(name, value)
	}
	var paths Paths
	for typed, want := range map[string]string{
		"findings": "./findings", "stores/long-faults": "stores/long-faults", "${env:DIR}a": "/made/up_dir/a", "${LIST}.toml": "customers.toml",
	} {
		if got := paths.Add(typed); got != want {
			t.Errorf("%s opens %s", typed, got)
		}
	}
	const words = `{"findings": 2, "scenario": "long-faults"} customers elsewhere/`
	var out strings.Builder
	stream := paths.Stream(&out)
	for _, piece := range []string{words, " ./findings find", "ings/a.seed stores/long-faults\n", `/made/up\_dir/a customers.toml:3`} {
		_, _ = io.WriteString(stream, piece) // a builder gives no error
	}
	_ = stream.Flush()
	if want := words + " ./${OUT} ${OUT}/a.seed stores/${SCENARIO}\n${DIR}/a ${LIST}.toml:3"; out.String() != want {
		t.Errorf("%s, want %s", &out, want)
	}
}

func TestAWordRenamesNoStackAndNoFinding(t *testing.T) {
	t.Setenv("DB", "postgres")
	t.Setenv("MODE", "deadlock")
	t.Setenv("UNIT", "goroutine")
	t.Setenv("ONLY", "concurrent")
	t.Setenv("KEY", "made-up-key-4711")
	m := NewMask([]string{"DB", "MODE", "UNIT", "KEY"}, "ONLY")
	const stack = "\n\ngoroutine 7 [running]:\nmine/postgres.(*DB).Open(0xc000010000, {0x1?, 0x2})\n\tmine/postgres/open.go:12 +0x1d\n" +
		"created by mine/postgres.Start in goroutine 1\n"
	if got := m.Text("panic: no postgres, concurrent" + stack); got != "panic: no ${env:DB}, ${env:ONLY}"+stack {
		t.Error(got)
	}
	for text, want := range map[string]string{
		"LIVE/no-progress: a deadlock in postgres.Open, in mine/postgres": "",
		"TestStore/concurrent": "",
		`opens /data/postgres.db and @postgres, reads "postgres" from postgres:5432 with -db=postgres in TestStore/postgres`: `opens /data/$.db and @$, reads "$" from $:5432 with -db=$ in TestStore/$`,
	} {
		if got := m.ownText(text); got != cmp.Or(strings.ReplaceAll(want, "$", "${env:DB}"), text) {
			t.Error(got)
		}
	}
	if got := m.Start("server: made-up-key-"); got != "server: ${env:KEY}" {
		t.Error(got)
	}
}

func TestScriptsGetTheVariablesOfTheShell(t *testing.T) {
	got := ForShell(`a ${env:A} 'b${env:B}' "'${env:C}" \'${env:D}`)
	if want := `a ${A} 'b'"${B}"'' "'${C}" \'${D}`; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestMaskFindsEachSpelling(t *testing.T) {
	const value = "/made up\"<&>'\\\té+"
	t.Setenv("KEY", value)
	t.Setenv("PEM", "first made-up line\nsecond made-up line\n")
	t.Setenv("SHORT", "made-up")
	m := NewMask([]string{"KEY", "PEM", "SHORT"})
	inJSON := func(text string) string { b, _ := json.Marshal(text); return string(b) }
	var inXML strings.Builder
	_ = xml.EscapeText(&inXML, []byte(value))
	for _, text := range []string{
		value, fmt.Sprintf("%q", value), fmt.Sprintf("%+q", value), fmt.Sprintf("%x", value), inJSON(value), inJSON(fmt.Sprintf("%q", value)),
		inXML.String(), url.QueryEscape(value), strings.ReplaceAll(value, "'", `'\''`), base64.StdEncoding.EncodeToString([]byte(value)),
	} {
		if got := m.Text(text); strings.Trim(got, `\"`) != "${env:KEY}" {
			t.Errorf("%s becomes %s", text, got)
		}
	}
	for _, user := range []string{"a:", "ab:", "abc:"} {
		if got := m.Text(base64.StdEncoding.EncodeToString([]byte(user + value + "!"))); !strings.Contains(got, "${env:KEY}") {
			t.Errorf("after %s: %s", user, got)
		}
	}
	if got := m.Text("made-up: second made-up line"); got != "made-up: ${env:PEM}" {
		t.Error(got)
	}
	data := []byte("\x00" + value + value + "\x01")
	if !m.Blank(data) || string(data) != "\x00"+strings.Repeat("*", 2*len(value))+"\x01" {
		t.Errorf("%q", data)
	}
	if NewMask([]string{"SHORT"}) != nil {
		t.Error("a short value has a mask")
	}
}

func TestMaskCoversARunButRenamesNoRule(t *testing.T) {
	t.Setenv("KEY", "made-up-key")
	t.Setenv("MODE", "linearizable")
	events, path := new(record.Writer), "/data/"+os.Getenv("KEY")
	o, err := NewMask([]string{"KEY", "MODE"}).Run(contract.Config{Events: events}, func(c contract.Config) (*contract.Outcome, error) {
		c.Events.Add(1, kind.Command, "opens "+path, "args", []string{path, "linearizable"})
		v := checker.Violation{Rule: "not-linearizable", MissingSync: checker.MissingSync{Path: path}}
		return &contract.Outcome{Violations: []checker.Violation{v}}, fmt.Errorf("%s: %w", path, io.EOF)
	})
	all := fmt.Sprintf("%#v %v %v", o.Violations, err, events.Finish(record.Summary{}).Events)
	if strings.Contains(all, "made-up") || !strings.Contains(all, "${env:MODE}") || o.Violations[0].Rule != "not-linearizable" || !errors.Is(err, io.EOF) {
		t.Error(all)
	}
}

func TestCopyOfADiskLacksAValueInTwoBlocks(t *testing.T) {
	t.Setenv("KEY", "made-up-key")
	file := machinecopy.File{Path: "/data/made-up-key", Size: 16}
	file.SetBlock([]byte("abcmade-"), 0)
	file.SetBlock([]byte("up-keyde"), 8)
	end, _ := machinecopy.ParseMoment("end")
	c, dir := machinecopy.NewCollector(end), t.TempDir()
	c.Mask = NewMask([]string{"KEY"})
	c.Watch(func() []machinecopy.Machine {
		return []machinecopy.Machine{{Name: "n1", Files: []machinecopy.File{file}}}
	})
	c.Observe()
	_, err := c.Write(dir, new(record.Record))
	if got, _ := os.ReadFile(dir + "/end/n1/files/data/${env:KEY}"); string(got) != "abc***********de" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestAStandInHidesAWordThatTheSourceLacks(t *testing.T) {
	isInSource := func(word string) bool { return word == "testdata" || word == "app" }
	for _, c := range []struct{ value, name, want string }{
		{value: "customers", name: "/src/a-customers/1", want: "/src/a-#/1"},
		{value: "./testdata/made-up.json", name: "/src/testdata/made-up.json", want: "/src/testdata/#.json"},
		{value: "made.up-at-the-end", name: "/src/made.up-at-the-end", want: "/src/#"},
		{value: "/opt/made-up/app/", name: "/opt/made-up/app/server", want: "/opt/#/app/server"},
		{value: "testdata/app", name: "/src/testdata/app/1", want: "/src/testdata/app/1"},
		{value: "results/app", name: "/src/results/1", want: "/src/results/1"},
	} {
		t.Setenv("DATA", c.value)
		var paths Paths
		paths.Add(c.value)
		got := paths.StandIns([]string{c.name}, isInSource).Replace(c.name)
		if regexp.MustCompile(`[0-9a-f]{12}`).ReplaceAllString(got, "#") != c.want || RealNames([]string{"DATA"}).Replace(got) != c.name {
			t.Errorf("with %s, %s becomes %s", c.value, c.name, got)
		}
	}
}

func TestAStoredPathAndTheOwnFolderCarryNothing(t *testing.T) {
	t.Setenv("APP", "kvserver")
	t.Setenv("OUT", "./"+OwnFolder)
	var paths Paths
	paths.Add("./" + OwnFolder)
	paths.Follow("kvserver/cluster.toml")
	if !paths.IsEmpty() || !paths.HasValue(paths.Follow("${APP}/cluster.toml")) {
		t.Error(paths.carried)
	}
}
