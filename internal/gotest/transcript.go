package gotest

import (
	"bytes"
	"compress/flate"
	"io"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/run/variables"
)

// transcript is the whole output of a run. It is compressed, because the results of several runs wait for their report.
// All its errors would be those of a buffer, which has none.
type transcript struct {
	packed bytes.Buffer
	packer *flate.Writer
	mask   *variables.Mask
	open   []byte // a line without an end, which may stop within a value
}

func newTranscript(mask *variables.Mask) *transcript {
	t := &transcript{mask: mask}
	t.packer, _ = flate.NewWriter(&t.packed, flate.BestSpeed)
	return t
}

func (t *transcript) add(b []byte) {
	end := bytes.LastIndexByte(b, '\n') + 1
	if end > 0 {
		_, _ = t.packer.Write(t.mask.Bytes(append(t.open, b[:end]...)))
		t.open = t.open[:0]
	}
	t.open = append(t.open, b[end:]...)
}

// close returns the value for scenarios.Result.Output. Its first line has the top-level tests that got their results in a
// control: see restarts.go.
func (t *transcript) close(controlled map[string]bool) []byte {
	_, _ = t.packer.Write(t.mask.Bytes(t.open))
	_ = t.packer.Close()
	return append([]byte(strings.Join(slices.Sorted(maps.Keys(controlled)), " ")+"\n"), t.packed.Bytes()...)
}

// ReadOutput passes on the lines in the Output of a result. Each test has only those of the starts that count for it.
func ReadOutput(output []byte, take func(Line)) {
	names, packed, _ := bytes.Cut(output, []byte("\n"))
	controlled, start := setOf(strings.Fields(string(names))), ""
	lines := Lines{Take: func(l Line) {
		switch {
		case l.Text == againWithRest, l.Text == againAsControl:
			start = l.Text
			take(l)
		case start == "", controlled[topLevel(l.Test)] == (start == againAsControl):
			take(l)
		}
	}}
	_, _ = io.Copy(&lines, flate.NewReader(bytes.NewReader(packed)))
	lines.Flush()
}
