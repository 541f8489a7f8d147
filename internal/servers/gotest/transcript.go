package gotest

import (
	"bytes"
	"compress/flate"
	"io"
)

// transcript is the whole output of a run. It is compressed, because the results of several runs wait for their report.
// All its errors would be those of a buffer, which has none.
type transcript struct {
	packed bytes.Buffer
	packer *flate.Writer
}

func newTranscript() *transcript {
	t := new(transcript)
	t.packer, _ = flate.NewWriter(&t.packed, flate.BestSpeed)
	return t
}

func (t *transcript) add(b []byte) { _, _ = t.packer.Write(b) }

// close returns the value for scenarios.Result.Output.
func (t *transcript) close() []byte {
	_ = t.packer.Close()
	return t.packed.Bytes()
}

// ReadOutput passes on each line in the Output of a result.
func ReadOutput(output []byte, take func(Line)) {
	lines := Lines{Take: take}
	_, _ = io.Copy(&lines, flate.NewReader(bytes.NewReader(output)))
	lines.Flush()
}
