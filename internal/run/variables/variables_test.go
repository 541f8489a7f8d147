package variables

import (
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/contract"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/machinecopy"
	"raftsim/scenarios/record"
)

func TestFlagsCarryValuesButNoAccidents(t *testing.T) {
	here := t.TempDir()
	t.Chdir(here)
	for name, value := range map[string]string{
		"A": "made-up-1", "B": "made-up-1", "LONGER": "made-up-12", "SHORT": "made-up", "SLASH": "/made/up/key", "BRACES": "made${up}2",
		"PAIR": "K=made-up-4", "A_COPY": "made-up-3", "Z_TOKEN": "made-up-3", "POINTER": "LICENCE_KEY", "WORD": "linearizable", "PASSWORD": "madeupword",
		"USER": "made-up-user", "OWNER": "made-up-user", "WORKSPACE": here, "CI_JOB_NAME": "made-up-job", "ONLY": "TestMadeUp", "PART": "MadeUpName",
		"X": "qzkfhwpxmrtv", "T": "TestStore/concurrent", "PATTERN": "^Test[A-Z]+(Put|Get)$", "SUBTEST": "three-nodes",
	} {
		t.Setenv(name, value)
	}
	for line, want := range map[string]string{
		"--server-arg=-l=made-up-1":               "--server-arg=-l=${env:A}",
		"--server-arg xmade-up-12y":               "--server-arg x${env:LONGER}y",
		"--server-arg=made-up-3":                  "--server-arg=${env:Z_TOKEN}",
		"--server-arg=$made-up-1,made${up}2":      "--server-arg=${$}${env:A},${env:BRACES}",
		"--env K=made-up-4":                       "--env K=${env:PAIR#*=}",
		"--setting zone=/made/up/key":             "--setting zone=${env:SLASH}",
		"-env K=/made/up/key --env=SHORT=made-up": "-env K=${env:SLASH} --env=SHORT",
		"test -test.skip=made-up-1 -tags made-up-1 -args made-up-1 --out made-up-1": "test -test.skip=${env:A} -tags ${env:A} -args ${env:A} --out ${env:A}",
		"--server-arg=madeupword --env KEY=linearizable":                            "--server-arg=${env:PASSWORD} --env KEY=${env:WORD}",
		"--server-arg=-db=qzkfhwpxmrtv":                                             "--server-arg=-db=${env:X}",
		"-args -password linearizable":                                              "-args -password ${env:WORD}",

		"--server-arg=-reads=linearizable,made-up,made-up-user,made-up-job":   "",
		"--server-arg=-dir=" + here + "/data":                                 "",
		"--server-arg=${env:LICENCE_KEY}":                                     "",
		"--run TestStore/concurrent --skip ^Test[A-Z]+(Put|Get)$/three-nodes": "",
		"--run MadeUpName --env NAME=TestMadeUp":                              "",
		"--out /made/up/key --night made-up-1 run made-up-1 --env":            "",
	} {
		if want == "" {
			want = line
		}
		got := WithPlaceholders(strings.Fields(line))
		if strings.Join(got, " ") != want {
			t.Errorf("%s becomes %s, want %s", line, got, want)
		}
		if again := WithPlaceholders(got); !slices.Equal(again, got) {
			t.Errorf("the printed command %s becomes %s", got, again)
		}
	}
	if got := Expand("${$}${env:A} ${env:BRACES} $${env:A} ${env:PAIR#*=}"); got != "$made-up-1 made${up}2 ${env:A} made-up-4" {
		t.Error(got)
	}
}

func TestRandomLettersAreRarelyAWord(t *testing.T) {
	for word := range strings.FieldsSeq("linearizable serializable Production development localhost postgres snapshot heartbeat checkpoint rollback shutdown deadlock") {
		if !isWord(word) {
			t.Errorf("%s is no word", word)
		}
	}
	chance := rand.New(rand.NewPCG(1, 2))
	for _, tc := range []struct{ letters, most int }{{letters: 8, most: 300}, {letters: 12, most: 30}} {
		words, token := 0, make([]byte, tc.letters)
		for range 10_000 {
			for i := range token {
				token[i] = 'a' + byte(chance.IntN(26))
			}
			if isWord(string(token)) {
				words++
			}
		}
		if t.Log(tc.letters, words); words > tc.most {
			t.Errorf("%d of 10,000 tokens of %d letters are words", words, tc.letters)
		}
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
