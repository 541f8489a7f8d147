package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/tools/txtar"

	"raftsim/internal/past/versions"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/run/tomlfile"
	"raftsim/sim"
)

// FileVersion is the version of the seed files that this program writes, and the highest version
// that it reads.
const FileVersion = 1

// SeedFileTitle is the first line of the seed files that raftsim's commands and tests write.
const SeedFileTitle = "raftsim seed file"

// SeedFile is a case as text, with the recorded result of its run. The text is a txtar archive: a
// part for people, then case.toml (options, base, masks), overrides (one disturbance a line) and
// expect. A file written by hand may lack expect.
type SeedFile struct {
	Human  string // free text; no line may look like an archive marker
	Case   *Case
	Expect Expect // Verdict is Unstated if the file has no section expect
	// Core names the Raft core of the case. Catalogue.FormatSeedFile sets it. Older files and those of other protocols have none.
	Core string
	// Undeclared has the promises beyond the paper that this core did not make, and Abilities has the other fields of
	// server.Abilities that it has set, or "none". Catalogue.FormatSeedFile sets both. Older files have no Abilities.
	Abilities, Undeclared []string
	// Recorded has the disturbances of the recorded run. Only a file of real servers with random faults keeps them: see Explicit.
	Recorded []sim.Disturbance
	// IsEdited says that the case of a file of real servers or Go tests has changed since its result was recorded.
	IsEdited bool
}

// Expect is the recorded result of a case.
type Expect struct {
	Verdict   Verdict
	Signature string
	Digest    uint64
	Steps     uint64
	// Program is the build of the program under test, if the protocol names one. Commands say so if
	// they run the file with another build.
	Program string
	// Identity is that of the violation, see checker.Violation.Identity. Files of older programs have none.
	Identity string
	// Cause is the identity of its missing sync or its race, or "".
	Cause string
	// Test is checker.Violation.Test. Files of older programs have none.
	Test string
	// Tests is checker.Violation.Tests. Files of older programs have none.
	Tests string
	// Similar says how many similar runs have shown the finding, for real servers and Go tests. It is zero if they were not counted
	// on this architecture. If an older search or runtime has made these runs, their count is in OlderSimilar instead.
	Similar Share
	// OlderSimilar is only for people: it cannot show a fix, and no new file gets it.
	OlderSimilar Share
	// Architecture is the GOARCH of the run, for real servers and Go tests. Files of older programs have none.
	Architecture string
	Logs         LogNotes
}

// caseFile is case.toml. Seeds are strings, because TOML's integers end at 2^63.
type caseFile struct {
	Version  int      `toml:"version"`
	Scenario string   `toml:"scenario"`
	Seed     seedText `toml:"seed"`
	Base     string   `toml:"base"` // "calm" or "noise SEED"
	Masks    []string `toml:"masks"`
	// Operations is "listed" for Case.ListedOperations, and otherwise left out. Programs from
	// before this key refuse a file that has it, because they would replace deleted operations by
	// others.
	Operations string `toml:"operations,omitempty"`
	Options
}

// seedText is a seed in the format of ParseSeed. It may also be a TOML number, without quotes.
type seedText string

// UnmarshalTOML implements toml.Unmarshaler.
func (s *seedText) UnmarshalTOML(value any) error {
	switch v := value.(type) {
	case string:
		*s = seedText(v)
	case int64:
		*s = seedText(strconv.FormatInt(v, 10))
	default:
		return errors.New("must be a number, like 42")
	}
	return nil
}

type expectFile struct {
	Verdict   string `toml:"verdict"`
	Signature string `toml:"signature"`
	Digest    string `toml:"digest"`
	Steps     int64  `toml:"steps"` // signed, because the decoder reads -1 as 2^64-1
	Program   string `toml:"program,omitempty"`
}

// findingComment begins the line of the section expect that has the identity. It is a comment, because
// older programs refuse a file with a new key, and bisect gives files to older programs.
const findingComment = "# finding:"

// causeComment is the same for Expect.Cause.
const causeComment = "# cause:"

// These begin the lines with Expect.Test and Expect.Tests.
const testComment, testsComment = "# failing test:", "# tests:"

func appendTests(section []byte, tests string) []byte {
	if tests == "" {
		return section
	}
	return fmt.Appendf(section, "%s %s\n", testsComment, sim.Printable(tests))
}

// commentIn returns the rest of the last line of a section that has a beginning, or "".
func commentIn(section, beginning string) (value string) {
	for line := range strings.Lines(section) {
		if rest, ok := strings.CutPrefix(strings.TrimSpace(line), beginning); ok {
			value = strings.TrimSpace(rest)
		}
	}
	return value
}

// similarComment begins the line with Expect.Similar. Each architecture reads and writes only its own line, because a bug can be
// rarer on another one, and would then look fixed.
func similarComment(architecture string) string {
	if architecture == "arm64" {
		return "# similar runs that fail on arm64:"
	}
	return "# similar runs that fail:"
}

// architectureComment begins the line with Expect.Architecture.
const architectureComment = "# architecture:"

const operationsListed = "listed"

const (
	sectionCase      = "case.toml"
	sectionOverrides = "overrides"
	sectionExpect    = "expect"
)

// Format returns the text of a seed file. v must be the vocabulary of the case's scenario. Format
// quotes unprintable characters in the part for people, so that ParseSeedFile can read every file
// that it writes.
func (f *SeedFile) Format(v *sim.Vocabulary) ([]byte, error) { return f.format(v, nil, nil) }

// format writes the options with these keys, or all if keys is nil.
func (f *SeedFile) format(v *sim.Vocabulary, keys, flags []string) ([]byte, error) {
	c := f.Case
	cf := caseFile{Version: FileVersion, Scenario: c.Scenario, Seed: seedText(FormatSeed(c.Seed)), Base: "calm", Options: c.Options}
	if keys == nil || c.Base.Noisy {
		cf.Masks = []string{} // an empty list gets its line
	}
	if c.Base.Noisy {
		cf.Base = "noise " + FormatSeed(c.Base.Seed)
	}
	if c.ListedOperations {
		cf.Operations = operationsListed
	}
	for _, m := range c.Masks {
		cf.Masks = append(cf.Masks, string(v.AppendMask(nil, m)))
	}
	head, err := tomlfile.Encode(cf)
	if err != nil {
		return nil, err
	}
	head = withOptions(string(head), c.withVersions(keys))
	failing := comment{name: testComment, value: sim.Printable(f.Expect.Test)}
	if f.Expect.Verdict == Unstated { // such a file has no section expect
		head = append(appendTests(failing.appendTo(nil, "\n"), f.Expect.Tests), head...)
	}
	head = append(comment{name: undeclaredComment, value: strings.Join(f.Undeclared, " ")}.appendTo(nil, "\n"), head...)
	head = append(comment{name: abilitiesComment, value: strings.Join(f.Abilities, " ")}.appendTo(nil, "\n"), head...)
	head = append(comment{name: coreComment, value: f.Core}.appendTo(seedflags.Append(nil, flags), "\n"), head...)
	var overrides []byte
	for _, d := range c.Overrides {
		overrides = append(v.AppendLine(overrides, d), '\n')
	}
	if f.Expect.Verdict == Unstated && len(f.Recorded) > 0 { // a run that did not end has its lines until then
		overrides = f.appendRecorded(overrides, "//", v, head, overrides)
	}
	sections := []txtar.File{{Name: sectionCase, Data: head}, {Name: sectionOverrides, Data: overrides}}
	if f.Expect.Verdict != Unstated {
		expect, err := tomlfile.Encode(expectFile{
			Verdict: f.Expect.Verdict.String(), Signature: sim.Printable(f.Expect.Signature),
			Digest: FormatDigest(f.Expect.Digest), Steps: int64(f.Expect.Steps), Program: f.Expect.Program,
		})
		if err != nil {
			return nil, err
		}
		if f.Expect.Architecture != "" {
			expect = fmt.Appendf(expect, "%s %s\n", architectureComment, sim.Printable(f.Expect.Architecture))
		}
		if f.Expect.Identity != "" {
			expect = fmt.Appendf(expect, "%s %s\n", findingComment, sim.Printable(f.Expect.Identity))
		}
		if f.Expect.Cause != "" {
			expect = fmt.Appendf(expect, "%s %s\n", causeComment, sim.Printable(f.Expect.Cause))
		}
		expect = failing.appendTo(expect, "\n")
		expect = appendTests(expect, f.Expect.Tests)
		for _, c := range append(f.Expect.Similar.comments(), f.Expect.Logs.comments()...) {
			expect = c.appendTo(expect, "\n")
		}
		sections = append(sections, txtar.File{Name: sectionExpect, Data: f.appendRecorded(expect, "#", v, head, overrides)})
	}
	human := strings.TrimRight(printableLines(f.Human), "\n") + "\n\n"
	var comment []byte
	for line := range strings.Lines(human) {
		name, exact := sectionMark(line)
		if exact && name != "" {
			return nil, errors.New("the human part of a seed file must not contain a line like \"-- name --\"")
		}
		// ParseSeedFile read the line as text, because of spaces at its end; keep it as text.
		if name != "" {
			comment = append(comment, ' ')
		}
		comment = append(comment, line...)
	}
	return txtar.Format(&txtar.Archive{Comment: comment, Files: sections}), nil
}

// FormatDigest renders a digest as 16 hexadecimal digits.
func FormatDigest(d uint64) string { return fmt.Sprintf("%016x", d) }

// FormatSeed returns a seed in the format of ParseSeed.
func FormatSeed(seed uint64) string { return strconv.FormatUint(seed, 10) }

// ParseSeed parses a seed: a decimal number, a hexadecimal one with 0x, or a commit hash that is
// not a decimal number. A hash has 7 to 40 hexadecimal digits, or up to 64 in a repository with
// SHA-256. Only its first 16 digits count.
func ParseSeed(s string) (uint64, error) {
	digits, base := s, 10
	if rest, ok := strings.CutPrefix(s, "0x"); ok {
		digits, base = rest, 16
	}
	if n, err := strconv.ParseUint(digits, base, 64); err == nil {
		return n, nil
	}
	decimal := strings.Trim(s, "0123456789") == "" // a number that is too large, not a hash
	if !decimal && len(s) >= 7 && len(s) <= 64 && strings.Trim(s, "0123456789abcdefABCDEF") == "" {
		if n, err := strconv.ParseUint(s[:min(16, len(s))], 16, 64); err == nil {
			return n, nil
		}
	}
	return 0, fmt.Errorf("%q is not a seed: write a number below 2^64 (42, 0x2a) or a commit hash", s)
}

// ParseSeedFile parses a seed file strictly. The error for unknown content names the line. The
// editor that saved the file does not matter: it accepts a byte-order mark, spaces and tabs at the
// ends of lines, CR LF, and a last line without a line end.
func (cat *Catalogue) ParseSeedFile(name string, data []byte) (*SeedFile, error) {
	p := &fileParser{name: name, kind: "seed file", needs: []string{sectionCase, sectionOverrides}, may: []string{sectionExpect}}
	if err := p.read(data); err != nil {
		return nil, err
	}
	_, expects := p.text[sectionExpect]
	if !expects && p.open && strings.HasPrefix(p.human, SeedFileTitle) {
		return nil, p.fail(0, "the last line has no line end, and section %q is missing: the file is cut short (if it is complete, add a line end)", sectionExpect)
	}
	c, err := p.parseCase(cat)
	if err != nil {
		return nil, err
	}
	f := &SeedFile{Human: p.human, Case: c, Expect: Expect{Verdict: Unstated}}
	scenario, err := cat.Lookup(c.Scenario)
	if err != nil {
		return nil, p.fail(p.lineOf(sectionCase, "scenario"), "%v", err)
	}
	v, err := cat.Vocabulary(c.Scenario)
	if err != nil {
		return nil, p.fail(p.lineOf(sectionCase, "scenario"), "%v", err)
	}
	if err := cmp.Or(p.checkCore(scenario, f), p.parseOverrides(v, scenario, c)); err != nil {
		return nil, err
	}
	p.translate(c)
	if !expects {
		f.Expect.Test = commentIn(p.text[sectionCase], testComment)
		f.Expect.Tests = commentIn(p.text[sectionCase], testsComment)
		if err := p.parseRecorded(sectionOverrides, "//", v, f); err != nil {
			return nil, err
		}
		return f, nil
	}
	if f.Expect, err = p.parseExpect(); err != nil {
		return nil, err
	}
	f.setOlderCountAside()
	if err := p.parseRecorded(sectionExpect, "#", v, f); err != nil {
		return nil, err
	}
	return f, nil
}

// OtherBuild reports whether a seed file is known to be from another build of the program under test. Its
// case is still valid, but may lead to another run. See Description.Build.
func (c *Catalogue) OtherBuild(f *SeedFile) bool {
	now, _ := c.BuildOf(f.Case) // a run reports the error
	then := f.Expect.Program
	hashNow, versionNow, _ := strings.Cut(now, "/")
	hashThen, versionThen, _ := strings.Cut(then, "/")
	programsNow, _, _ := strings.Cut(hashNow, "+") // earlier files of real servers lack the hash of their cluster.toml
	return now != "" && then != "" && versionNow == versionThen && hashNow != hashThen && programsNow != hashThen
}

func (p *fileParser) parseCase(cat *Catalogue) (*Case, error) {
	// Check the version first, because a newer file may have keys that this program does not know.
	if version, ok := versionOf(p.text[sectionCase]); ok && version != FileVersion {
		line := p.lineOf(sectionCase, "version")
		if version > FileVersion {
			return nil, p.fail(line, "version %d is newer than this program, which reads version %d: use a newer simrun", version, FileVersion)
		}
		return nil, p.fail(line, "version %d: must be %d", version, FileVersion)
	}
	// A missing key has its default, so that old files stay valid when options are added.
	cf := caseFile{Options: Defaults()}
	if err := p.decode(sectionCase, &cf); err != nil {
		return nil, err
	}
	if implied := versions.Implied(cf.Run.Behaviour); implied.Version != 0 { // it gives two options other defaults
		cf.Run.Runtime, cf.Run.Revision = implied.Runtime, implied.Revision
		_ = p.decode(sectionCase, &cf) // the first call has found no error
	}
	for _, required := range [...]struct{ key, value, example string }{
		{"scenario", cf.Scenario, "mixed"}, {"seed", string(cf.Seed), "42"}, {"base", cf.Base, "calm"},
	} {
		if required.value == "" {
			return nil, p.fail(p.lineOf(sectionCase, required.key), "the case has no %s: write a line like %s = %q", required.key, required.key, required.example)
		}
	}
	c := &Case{Scenario: cf.Scenario, Options: cf.Options}
	var err error
	if c.Seed, err = ParseSeed(string(cf.Seed)); err != nil {
		return nil, p.fail(p.lineOf(sectionCase, "seed"), "%v", err)
	}
	if cf.Base != "calm" {
		seed, ok := strings.CutPrefix(cf.Base, "noise ")
		if !ok {
			return nil, p.fail(p.lineOf(sectionCase, "base"), "base %q: must be \"calm\" or \"noise SEED\"", cf.Base)
		}
		c.Base.Noisy = true
		if c.Base.Seed, err = ParseSeed(seed); err != nil {
			return nil, p.fail(p.lineOf(sectionCase, "base"), "%v", err)
		}
	}
	if err := p.checkEngine(cat, c); err != nil {
		return nil, err
	}
	scenario, err := cat.Lookup(c.Scenario)
	if err != nil {
		return nil, p.fail(p.lineOf(sectionCase, "scenario"), "%v", err)
	}
	if err := scenario.check(&c.Options); err != nil {
		key := ""
		if oe, ok := err.(*OptionError); ok {
			key = oe.Key
		}
		return nil, p.fail(p.lineOf(sectionCase, key), "%v", err)
	}
	v, err := cat.Vocabulary(c.Scenario)
	if err != nil {
		return nil, p.fail(p.lineOf(sectionCase, "scenario"), "%v", err)
	}
	switch {
	case cf.Operations == "":
	case cf.Operations != operationsListed:
		return nil, p.fail(p.lineOf(sectionCase, "operations"), "operations %q: must be %q, or delete the line", cf.Operations, operationsListed)
	case !scenario.listsOperations():
		return nil, p.fail(p.lineOf(sectionCase, "operations"), "operations: scenario %s does not support listed operations", c.Scenario)
	}
	c.ListedOperations = cf.Operations == operationsListed
	for _, text := range cf.Masks {
		m, err := v.ParseMask(text)
		if err != nil {
			return nil, p.fail(p.lineOf(sectionCase, "masks"), "%v", err)
		}
		c.Masks = append(c.Masks, m)
	}
	return c, nil
}

// versionOf returns the version in a case.toml, or 0 if it has none. ok is false if decoding will
// report an error.
func versionOf(text string) (version int64, ok bool) {
	doc, err := parseTOML(text)
	if err != nil {
		return 0, false
	}
	for key, value := range doc.All() {
		if tomlfile.Fold(key) == "version" {
			version, ok = value.(int64)
			return version, ok
		}
	}
	return 0, true
}

// maxLine is the highest length of a disturbance's line, in bytes.
const maxLine = 1 << 16

func (p *fileParser) parseOverrides(v *sim.Vocabulary, s *Scenario, c *Case) error {
	seen := make(map[sim.Key]int)
	at := p.first[sectionOverrides] - 1
	for line := range strings.Lines(p.text[sectionOverrides]) {
		at++
		if len(line) > maxLine {
			return p.fail(at, "the line has %d bytes, but may have at most %d", len(line), maxLine)
		}
		d, err := v.ParseLine(line)
		if errors.Is(err, sim.ErrNoDisturbance) {
			continue
		}
		if err != nil {
			return p.fail(at, "%v%s", err, p.newerHint(err.Error()))
		}
		if first, twice := seen[d.Key]; twice {
			return p.fail(at, "%s already has a line: line %d", v.AppendKey(nil, d.Key), first)
		}
		seen[d.Key] = at
		if err := s.protocol().CheckDisturbance(v, d, &c.Options); err != nil {
			return p.fail(at, "%v", err)
		}
		c.Overrides = append(c.Overrides, d)
	}
	return nil
}

func (p *fileParser) parseExpect() (e Expect, err error) {
	var ef expectFile
	if err := p.decode(sectionExpect, &ef); err != nil {
		return e, err
	}
	if ef.Verdict == "" {
		return e, p.fail(p.lineOf(sectionExpect, "verdict"),
			"the section %s has no verdict: write verdict = \"pass\" (or inconclusive, or violation), or delete the section", sectionExpect)
	}
	if e.Verdict, err = ParseVerdict(ef.Verdict); err != nil {
		return e, p.fail(p.lineOf(sectionExpect, "verdict"), "%v", err)
	}
	if e.Digest, err = strconv.ParseUint(ef.Digest, 16, 64); err != nil || len(ef.Digest) != 16 {
		return e, p.fail(p.lineOf(sectionExpect, "digest"), "digest %q: must be 16 hexadecimal digits", ef.Digest)
	}
	if (e.Verdict == Violation) != (ef.Signature != "") {
		return e, p.fail(p.lineOf(sectionExpect, "signature"), "there must be a signature if the verdict is violation, and otherwise none")
	}
	if ef.Steps < 0 {
		return e, p.fail(p.lineOf(sectionExpect, "steps"), "steps %d: must be at least 0", ef.Steps)
	}
	e.Signature, e.Steps, e.Program = ef.Signature, uint64(ef.Steps), ef.Program
	at := p.first[sectionExpect] - 1
	for line := range strings.Lines(p.text[sectionExpect]) {
		at++
		if err := cmp.Or(e.Similar.read(line), e.Logs.read(line)); err != nil {
			return e, p.fail(at, "%v, or delete the line", err)
		}
		if name, ok := strings.CutPrefix(strings.TrimSpace(line), architectureComment); ok {
			e.Architecture = sim.Printable(strings.TrimSpace(name))
		}
		// After a person has changed the signature, the comment is out of date.
		if cause, ok := strings.CutPrefix(strings.TrimSpace(line), causeComment); ok && (strings.HasPrefix(cause, " DUR/") || strings.HasPrefix(cause, " RACE/")) {
			e.Cause = strings.TrimSpace(cause)
		}
		identity, ok := strings.CutPrefix(strings.TrimSpace(line), findingComment)
		if identity = strings.TrimSpace(identity); ok && e.Signature != "" && (identity == e.Signature || strings.HasPrefix(identity, e.Signature+": ")) {
			e.Identity = identity
		}
	}
	e.Test = commentIn(p.text[sectionExpect], testComment)
	e.Tests = commentIn(p.text[sectionExpect], testsComment)
	return e, nil
}

func marshalOptions(o Options) ([]byte, error) { return tomlfile.Encode(o) }
