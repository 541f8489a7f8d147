package scenarios

// Another raftsim can choose other random faults for the same seed. So a seed file of real servers with random faults also has the
// lines of its recorded run, as comments. They belong to the case as it was written, so a checksum tells whether a user has edited it.

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"raftsim/sim"
)

const (
	checksumComment = " checksum of the case:"
	recordedComment = " recorded:"
)

// Explicit returns the case with the recorded lines in place of its random faults, or nil if the file has none.
func (f *SeedFile) Explicit() *Case {
	if len(f.Recorded) == 0 {
		return nil
	}
	return f.Case.Explicit(f.Recorded)
}

// appendRecorded ends a section whose comments begin with a sign. It gets the texts of the sections with the case.
func (f *SeedFile) appendRecorded(text []byte, sign string, v *sim.Vocabulary, head, overrides []byte) []byte {
	if f.Expect.Architecture == "" && !f.Case.Options.hasRealServers() { // the runs of other systems do not depend on the build
		return text
	}
	text = comment{name: sign + checksumComment, value: checksumOf(string(head), string(overrides))}.appendTo(text, "\n")
	if !f.Case.Base.Noisy || !f.Case.Options.hasRealServers() {
		return text
	}
	lines := slices.Clone(f.Recorded)
	sim.SortDisturbances(lines)
	for _, d := range slices.CompactFunc(lines, func(a, b sim.Disturbance) bool { return a.Key == b.Key }) {
		text = comment{name: sign + recordedComment, value: v.Line(d)}.appendTo(text, "\n")
	}
	return text
}

// parseRecorded sets SeedFile.IsEdited and SeedFile.Recorded from such a section.
func (p *fileParser) parseRecorded(section, sign string, v *sim.Vocabulary, f *SeedFile) error {
	written := commentIn(p.text[section], sign+checksumComment)
	f.IsEdited = written != "" && written != checksumOf(p.text[sectionCase], p.text[sectionOverrides])
	if written == "" || f.IsEdited {
		return nil
	}
	at := p.first[section] - 1
	for line := range strings.Lines(p.text[section]) {
		at++
		text, isRecorded := strings.CutPrefix(strings.TrimSpace(line), sign+recordedComment)
		if !isRecorded {
			continue
		}
		d, err := v.ParseLine(strings.TrimSpace(text))
		if err != nil {
			return p.fail(at, "%v. The file also works without its lines that begin with %q", err, sign+recordedComment)
		}
		f.Recorded = append(f.Recorded, d)
	}
	return nil
}

// checksumOf leaves out comments and spaces, which editors and tools may change.
func checksumOf(head, overrides string) string {
	var words []string
	for line := range strings.Lines(head) {
		line, _, _ = strings.Cut(line, "#")
		words = append(words, strings.Fields(line)...)
	}
	for line := range strings.Lines(overrides) {
		line, _, _ = strings.Cut(line, "//")
		words = append(words, strings.Fields(line)...)
	}
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(strings.Join(words, ""))))
}
