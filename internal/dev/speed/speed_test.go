//go:build linux

package main

import (
	"path/filepath"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/checker/recorded"
)

func TestHistoriesHaveTheirVerdicts(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history")
	for _, o := range others {
		_, model, isCheck := strings.Cut(o.command, "--model ")
		if !isCheck {
			continue
		}
		if err := writeHistory(path, o.history, 500, 1); err != nil {
			t.Fatal(err)
		}
		if passes, err := judge(path, recorded.Model(model), o.unit); err != nil || passes != (o.exit == 0) {
			t.Errorf("%s passes: %v, %v", o.name, passes, err)
		}
	}
}

func judge(path string, model recorded.Model, unit string) (passes bool, err error) {
	if unit == "transactions" {
		got, err := recorded.Options{}.CheckTransactions(path, model, "strict-serializable", recorded.DefaultSteps)
		return err == nil && got.Anomalies == nil, err
	}
	h, err := recorded.Read(path, model)
	if err != nil {
		return false, err
	}
	j, err := h.Judge(recorded.DefaultSteps)
	return err == nil && j.Verdict == checker.Linearizable, err
}

// A command that fails early would look fast.
func TestWrongExitCodeIsAnError(t *testing.T) {
	b := &bench{work: t.TempDir(), done: map[string]bool{}}
	if _, err := b.measure(job{input: "echo $N >size", command: "cat size; exit 2"}, 30); err == nil || !strings.HasSuffix(err.Error(), "exit 2\n30\n") {
		t.Error(err)
	}
}
