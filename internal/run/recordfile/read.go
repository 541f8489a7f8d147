package recordfile

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftsim/checker"
	"raftsim/internal/report/sentences"
	"raftsim/internal/run/savedtext"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Read refuses larger files, and runs with more steps or processes.
const (
	maxBytes     = 1 << 30
	maxSteps     = 1 << 27
	maxProcesses = 4096
)

const howToMake = "export --record writes one"

// Is reports whether a file is meant to be a record: it begins as one, or is named *.record and is no seed file.
func Is(path string) bool {
	named := strings.EqualFold(filepath.Ext(path), ".record")
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return named
	}
	f, err := os.Open(path)
	if err != nil {
		return named
	}
	defer f.Close()
	head := make([]byte, 64<<10)
	text := savedtext.NewReader(f)
	n, _ := io.ReadFull(text, head)
	if isObject(head[:n]) && bytes.IndexByte(head[:n], '\n') < 0 {
		rest, _ := bufio.NewReader(io.LimitReader(text, maxBytes)).ReadBytes('\n')
		return named || Begins(append(head[:n], rest...))
	}
	return Begins(head[:n]) || named && !isSeedFile(head[:n])
}

func isSeedFile(data []byte) bool {
	for line := range bytes.Lines(data) {
		if string(bytes.Join(bytes.Fields(line), nil)) == "--case.toml--" {
			return true
		}
	}
	return false
}

// Begins reports whether a decoded file begins as a record.
func Begins(data []byte) bool {
	head := bytes.ReplaceAll(data[:min(len(data), 128)], []byte{0}, nil) // also in UTF-16 without its mark, which Read refuses
	if isObject(data) && !bytes.Contains(head, []byte(marker)) {         // a tool may have sorted the fields
		head, _, _ = bytes.Cut(data, []byte("\n"))
	}
	return bytes.Contains(head, []byte(marker))
}

func isObject(data []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(data, " \t"), []byte("{"))
}

// Read reads a record. Its errors are a *scenarios.FileError: one line that names the file.
func Read(path string) (*record.Record, error) { return ReadPart(path, nil) }

// ReadPart is Read for a tool that needs only some events. choose gets the summary, and returns their filter, or nil for all.
// The events that findings name stay too.
func ReadPart(path string, choose func(*record.Summary) record.Filter) (*record.Record, error) {
	info, err := os.Stat(path)
	var file *os.File
	switch {
	case err != nil:
	case !info.Mode().IsRegular():
		err = errors.New("it is not a file: name a record")
	case info.Size() > maxBytes:
		err = errors.New("not a record: it has more than 1 GiB")
	default:
		file, err = os.Open(path)
	}
	if err != nil {
		return nil, fileError(path, err)
	}
	defer file.Close()
	return (&parser{name: path, size: info.Size(), choose: choose}).parse(file)
}

func fileError(name string, err error) error {
	if reason, hasPath := errors.AsType[*fs.PathError](err); hasPath {
		err = reason.Err
	}
	return &scenarios.FileError{File: name, Problem: err.Error()}
}

// Parse is Read for the content of a file. Tools can rely on the result: numbers and times of events
// ascend, a cause comes before its effect, steps lie within the run, and findings point at events.
func Parse(name string, data []byte) (*record.Record, error) {
	return (&parser{name: name, size: int64(len(data))}).parse(bytes.NewReader(data))
}

// parser reads a record line by line.
type parser struct {
	name   string
	size   int64 // of the file
	choose func(*record.Summary) record.Filter

	record *record.Record // nil before the first line
	filter record.Filter
	reader eventReader
	event  record.Event // the newest one
	events int          // that the file must have
	seen   int          // of them
	step   uint64       // the newest one
}

func (p *parser) parse(file io.Reader) (*record.Record, error) {
	var mistake error // the first one; a later byte that is not text explains more
	number := 0
	for line, err := range textLines(p.name, file) {
		if err != nil {
			return nil, err
		}
		if number++; mistake != nil || len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		if err := p.read(line); err != nil {
			mistake = &scenarios.FileError{File: p.name, Line: number, Problem: sim.Printable(err.Error())}
		}
	}
	if mistake != nil {
		return nil, mistake
	}
	if err := p.end(); err != nil {
		return nil, &scenarios.FileError{File: p.name, Line: number, Problem: err.Error()}
	}
	return p.record, nil
}

func (p *parser) read(line []byte) error {
	if p.record == nil {
		return p.readHeader(string(line))
	}
	r, e, last := p.record, &p.event, p.event
	if !p.reader.read(line, e) {
		var s event
		if err := decode(string(line), &s); err != nil {
			return err
		}
		*e = s.event()
	}
	switch {
	case p.seen == p.events:
		return fmt.Errorf("the record has more than the %d events that its first line announces: a file holds one record", p.events)
	case e.Kind == "" || e.Number <= last.Number || e.At < last.At:
		return errors.New("an event needs a kind, a higher number n than the one before it, and no earlier time")
	case e.Cause >= e.Number:
		return errors.New("the cause of an event must be an earlier event")
	case e.Step > r.Steps || e.Step != 0 && e.Step < p.step:
		return fmt.Errorf("the step of this event must be 0, or from %d to %d", p.step, r.Steps)
	}
	p.seen++
	p.step = max(p.step, e.Step)
	r.Sift(e, p.filter)
	if p.seen == p.events/sampleShare { // a list that grows would leave its copies behind
		p.makeRoom((len(r.Events) + 1) * (sampleShare + 1))
	}
	return nil
}

func (p *parser) readHeader(line string) error {
	if !strings.HasPrefix(strings.TrimLeft(line, " \t"), "{") || !strings.Contains(line, marker) {
		return errors.New("not a record of a run: " + howToMake)
	}
	var only struct {
		Version int `json:"raftsim_record"`
	}
	if err := decode(line, &only); err != nil {
		return err
	} else if only.Version != version {
		return fmt.Errorf("the record has version %d, and this program reads version %d: use the program that wrote it", only.Version, version)
	}
	var h header
	if err := decode(line, &h); err != nil {
		return err
	}
	s, err := h.summary()
	p.record, p.events = &record.Record{Summary: s}, h.Events
	if err == nil {
		p.chooseEvents()
	}
	return err
}

// The events that stay of this fraction of a record show how many will stay of the rest.
const sampleShare = 32

// makeRoom makes room for a number of events in all.
func (p *parser) makeRoom(events int) {
	const shortLine = 64 // the first line of a corrupted file can announce any number
	all := p.record.Events
	events = min(events, p.events, int(p.size/shortLine))
	p.record.Events = slices.Grow(all, max(events-len(all), 0))
}

// chooseEvents sets the filter.
func (p *parser) chooseEvents() {
	var wanted record.Filter
	if p.choose != nil {
		wanted = p.choose(&p.record.Summary)
	}
	if wanted == nil {
		return
	}
	named := make(map[uint64]bool)
	for _, f := range p.record.Findings {
		for _, n := range eventsOf(&f) {
			named[n] = true
		}
	}
	p.filter = func(e *record.Event) bool { return wanted(e) || named[e.Number] }
}

// eventsOf returns the numbers of the events that a finding names.
func eventsOf(f *record.Finding) []uint64 { return append(slices.Clip(f.Contradicts), f.Shows) }

func (p *parser) end() error {
	r := p.record
	switch {
	case r == nil:
		return errors.New("the file is empty, so it is not a record: " + howToMake)
	case p.seen != p.events:
		return fmt.Errorf("the record is cut: it has %d of %d events; copy or export it again", p.seen, p.events)
	}
	for _, f := range r.Findings {
		for _, n := range eventsOf(&f) {
			if r.Event(n) == nil {
				return fmt.Errorf("the record is corrupted: a finding names event %d, which it lacks; export it again", n)
			}
		}
	}
	return nil
}

func decoder(text []byte) *json.Decoder {
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	return in
}

// decode reads the one JSON value of a line.
func decode(line string, into any) error {
	in := decoder([]byte(line))
	err := in.Decode(into)
	var wrong *json.UnmarshalTypeError
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("the record is cut in this line: copy or export it again")
	case errors.As(err, &wrong):
		return fmt.Errorf("the record is corrupted: the field %q cannot be this %.40s; export it again", wrong.Field, wrong.Value)
	case err != nil:
		return fmt.Errorf("the record is corrupted: %w; export it again", err)
	case strings.TrimSpace(line[in.InputOffset():]) != "":
		return errors.New("the record is corrupted: a line must have one JSON object; export it again")
	}
	return nil
}

func (h *header) summary() (record.Summary, error) {
	text := sim.Printable
	s := record.Summary{
		System: text(h.System), Build: text(h.Build), Scenario: text(h.Scenario), Seed: h.Seed, Case: sentences.PrintableLines(h.Case),
		Searched: h.Searched, CutShort: h.CutShort, Command: text(h.Command),
		Noisy: h.Noisy, ListedOperations: h.ListedOperations, Servers: h.Servers, Spares: h.Spares, Clients: h.Clients,
		Verdict: h.Verdict, Undecided: text(h.Undecided), Steps: h.Steps, FaultsEnd: sim.Time(h.FaultsEnd), End: sim.Time(h.End),
		Counters: h.Counters, Dropped: h.Dropped, WholeFrom: sim.Time(h.WholeFrom), WholeUntil: sim.Time(h.WholeUntil),
	}
	verdict, err := scenarios.ParseVerdict(h.Verdict)
	if err != nil {
		return s, err
	}
	if s.Digest, err = strconv.ParseUint(strings.TrimPrefix(h.Digest, "0x"), 16, 64); err != nil {
		return s, errors.New("the digest must be a hexadecimal number")
	}
	switch {
	case h.Steps > maxSteps || len(h.Processes) > maxProcesses:
		return s, fmt.Errorf("a record has at most %d steps and %d processes", maxSteps, maxProcesses)
	case min(h.Events, h.Servers, h.Spares, h.Clients) < 0 || min(h.End, h.FaultsEnd, h.WholeFrom, h.WholeUntil) < 0:
		return s, errors.New("no count or time of a record is negative")
	case verdict == scenarios.Violation != (len(h.Findings) > 0):
		return s, errors.New("a record has findings if, and only if, its verdict is violation")
	}
	for _, name := range h.Exemptions {
		s.Exemptions = append(s.Exemptions, text(name))
	}
	for _, p := range h.Processes {
		s.Processes = append(s.Processes, record.Process{Name: text(p.Name), Role: text(p.Role)})
	}
	for i := range h.Given {
		s.Given = append(s.Given, h.Given[i].event())
	}
	if h.Accounts != nil {
		s.Accounts = make([]checker.Account, len(h.Accounts))
	}
	for i := range h.Accounts {
		a := &h.Accounts[i]
		if s.Accounts[i] = a.account(); max(a.Begun, a.Ended) > h.Steps {
			return s, fmt.Errorf("operation c%d#%d must lie within the %d steps of the run", a.Client, a.Seq, h.Steps)
		}
	}
	for i := range h.Findings {
		f, err := h.Findings[i].finding()
		if err != nil {
			return s, err
		}
		s.Findings = append(s.Findings, f)
	}
	return s, nil
}

func (s *finding) finding() (record.Finding, error) {
	code, rule, _ := strings.Cut(s.Rule, "/")
	property, known := checker.ParseProperty(code)
	to := &s.Against
	f := record.Finding{Promise: sim.Printable(s.Promise), Shows: s.Shows, Contradicts: s.Contradicts, Violation: checker.Violation{
		Property: property, Rule: sim.Printable(rule), Step: s.Step, At: s.At, Node: s.Node, Detail: sim.Printable(s.Detail), Mark: sim.Printable(s.Mark),
		Against: checker.Evidence{Kind: to.Kind, Node: to.Node, Term: to.Term, Peer: to.Peer, Index: to.Index},
	}}
	f.MissingSync = s.MissingSync
	f.MissingSync.Identity = sim.Printable(f.MissingSync.Identity)
	f.Race = s.Race
	f.Race.Identity = sim.Printable(f.Race.Identity)
	f.Parts = cmp.Or(s.Parts, olderParts(&f.Violation))
	f.Parts.Headline = sim.Printable(f.Parts.Headline)
	f.Parts.Operations, f.Parts.OnCase = sim.Printable(f.Parts.Operations), sim.Printable(f.Parts.OnCase)
	for line := range strings.Lines(s.Limitations) {
		f.Limitations += sim.Printable(strings.TrimSuffix(line, "\n")) + "\n"
	}
	for i, o := range to.Operations[:min(len(to.Operations), len(f.Against.Operations))] {
		f.Against.Operations[i].Client, f.Against.Operations[i].Seq = o[0], o[1]
	}
	if !known && code != checker.PropertyNone.String() {
		return f, fmt.Errorf("the rule %.60q must begin with the code of a property, as in ES/two-leaders-in-term", s.Rule)
	}
	return f, nil
}
