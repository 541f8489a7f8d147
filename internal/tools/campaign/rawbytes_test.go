package campaign

import (
	"encoding/binary"
	"os"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/raft/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/workload"
)

// amnesiac counts, and forgets every fiftieth addition. It answers with eight bytes.
type amnesiac struct{ value, additions uint64 }

func (f *amnesiac) Apply(_ uint64, _, dst []byte) []byte {
	if f.additions++; f.additions%50 != 0 {
		f.value++
	}
	return binary.BigEndian.AppendUint64(dst, f.value)
}

func (f *amnesiac) Hash() uint64 { return f.value<<32 ^ f.additions }

type heard struct{ lines strings.Builder }

func (h *heard) Tell(line []byte) { h.lines.Write(append(line, '\n')) }

// The seed file of a finding can be replayed, and people can read it, though the answers in it are
// raw bytes.
func TestRawAnswersInSeedFiles(t *testing.T) {
	cat, err := scenarios.NewCatalogue(scenarios.Scenario{Name: "amnesiac", Doc: "forgets additions", Make: scenarios.MakeMixed, Application: &workload.Custom{
		AppName: "amnesiac",
		Machine: func() statemachine.StateMachine { return new(amnesiac) },
		Choices: []workload.Choice{{
			Text: "add", Weight: 1, Write: true,
			Command: func(dst []byte, _, _ uint64) ([]byte, any) { return append(dst, '+'), "+" },
			Output:  func(result []byte) (any, error) { return string(result), nil },
		}},
		Model: checker.PorcupineModel("counter", porcupine.Model{
			Init: func() any { return uint64(0) },
			Step: func(state, _, output any) (bool, any) {
				value := state.(uint64) + 1
				return output == nil || output == string(binary.BigEndian.AppendUint64(nil, value)), value
			},
		}),
	}})
	if err != nil {
		t.Fatal(err)
	}
	c, err := cat.Case("amnesiac", 1)
	if err != nil {
		t.Fatal(err)
	}
	res, err := Record(cat, c, time.Minute)
	if err != nil || res.Verdict != scenarios.Violation || !strings.Contains(res.Violations[0].Detail, `\x00\x00`) {
		t.Fatalf("%+v, %v", res, err)
	}
	path, err := Keep(cat, c, res, t.TempDir(), Hints{Program: "simrun"})
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(path)
	if err != nil || !utf8.Valid(text) || strings.ContainsFunc(string(text), func(r rune) bool { return r < ' ' && r != '\n' }) {
		t.Errorf("not for people (%v): %.600q", err, text)
	}
	f, err := Read(cat, path)
	if err != nil {
		t.Fatal(err)
	}
	var story heard
	r, err := Replay(cat, f, scenarios.RunOptions{Narrator: &story}, time.Minute)
	if err != nil || r.Outcome != Reproduced || !r.SameDigest {
		t.Errorf("%+v, %v", r, err)
	}
	if told := story.lines.String(); !strings.Contains(told, `\x00`) || strings.Contains(told, "\x00") {
		t.Error("the story has answers as raw bytes, or none")
	}
}
