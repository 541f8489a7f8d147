package recordfile

import (
	"bufio"
	"encoding/json"
	"encoding/json/jsontext"
	"io"
	"strconv"

	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// Write writes a record. The same record always gives the same bytes.
func Write(w io.Writer, r *record.Record) error {
	buffered := bufio.NewWriterSize(w, blockSize)
	out := json.NewEncoder(buffered)
	out.SetEscapeHTML(false) // so that grep finds n1>n2
	if err := out.Encode(headerOf(r)); err != nil {
		return err
	}
	var line []byte
	for i := range r.Events {
		line = appendEvent(line[:0], &r.Events[i])
		if _, err := buffered.Write(line); err != nil {
			return err
		}
	}
	return buffered.Flush()
}

// appendEvent appends the line of an event, with the fields of the type event.
func appendEvent(b []byte, e *record.Event) []byte {
	b = strconv.AppendUint(append(b, `{"n":`...), e.Number, 10)
	if e.Step != 0 {
		b = strconv.AppendUint(append(b, `,"step":`...), e.Step, 10)
	}
	b = appendNumber(append(b, `,"at":`...), int64(e.At))
	if e.Proc != "" {
		b = appendText(append(b, `,"proc":`...), e.Proc)
	}
	b = appendText(append(b, `,"kind":`...), e.Kind)
	if e.Cause != 0 {
		b = strconv.AppendUint(append(b, `,"cause":`...), e.Cause, 10)
	}
	if len(e.Values) > 0 {
		b = appendValues(append(b, `,"values":`...), e.Values)
	}
	if e.Text != "" {
		b = appendText(append(b, `,"text":`...), e.Text)
	}
	return append(b, "}\n"...)
}

func appendValues(b []byte, list []record.Value) []byte {
	return append(appendEach(append(b, '{'), list, appendValue), '}')
}

func appendValue(b []byte, v record.Value) []byte {
	b = append(appendText(b, v.Name), ':')
	switch is := v.Is.(type) {
	case int64:
		return appendNumber(b, is)
	case string:
		return appendText(b, is)
	case []int64:
		return appendList(b, is, appendNumber)
	case []string:
		return appendList(b, is, appendText)
	}
	return append(b, "null"...)
}

func appendList[T any](b []byte, list []T, appendItem func([]byte, T) []byte) []byte {
	if list == nil {
		return append(b, "null"...)
	}
	return append(appendEach(append(b, '['), list, appendItem), ']')
}

func appendEach[T any](b []byte, list []T, appendItem func([]byte, T) []byte) []byte {
	for i, item := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendItem(b, item)
	}
	return b
}

func appendNumber(b []byte, n int64) []byte { return strconv.AppendInt(b, n, 10) }

func appendText(b []byte, text string) []byte {
	b, _ = jsontext.AppendQuote(b, text) // a byte that is not UTF-8 becomes U+FFFD
	return b
}

func headerOf(r *record.Record) *header {
	h := &header{
		Version: version, Events: len(r.Events), System: r.System, Build: r.Build, Scenario: r.Scenario, Seed: r.Seed,
		Verdict: r.Verdict, Undecided: r.Undecided, Exemptions: r.Exemptions, Digest: scenarios.FormatDigest(r.Digest), Steps: r.Steps,
		FaultsEnd: int64(r.FaultsEnd), End: int64(r.End), Dropped: r.Dropped, WholeFrom: int64(r.WholeFrom), WholeUntil: int64(r.WholeUntil),
		Noisy: r.Noisy, ListedOperations: r.ListedOperations, Servers: r.Servers, Spares: r.Spares, Clients: r.Clients,
		Counters: r.Counters, Case: r.Case, Searched: r.Searched, CutShort: r.CutShort, Command: r.Command,
	}
	for _, p := range r.Processes {
		h.Processes = append(h.Processes, process(p))
	}
	for i := range r.Findings {
		f, to := &r.Findings[i], &r.Findings[i].Against
		against := evidence{Kind: to.Kind, Node: to.Node, Term: to.Term, Peer: to.Peer, Index: to.Index}
		for _, o := range to.Operations {
			if o.Client != 0 {
				against.Operations = append(against.Operations, [2]uint64{o.Client, o.Seq})
			}
		}
		h.Findings = append(h.Findings, finding{
			f.Signature(), f.Step, f.At, f.Node, f.Detail, f.Promise, against, f.Shows, f.Contradicts, f.Mark, f.Limitations, f.Parts, f.MissingSync, f.Race,
		})
	}
	for i := range r.Given {
		h.Given = append(h.Given, eventOf(&r.Given[i]))
	}
	if r.Accounts != nil {
		h.Accounts = make([]account, len(r.Accounts))
	}
	for i := range r.Accounts {
		h.Accounts[i] = accountOf(&r.Accounts[i])
	}
	return h
}
