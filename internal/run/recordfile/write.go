package recordfile

import (
	"bufio"
	"encoding/json"
	"io"

	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// Write writes a record. The same record always gives the same bytes.
func Write(w io.Writer, r *record.Record) error {
	buffered := bufio.NewWriter(w)
	out := encoder(buffered)
	if err := out.Encode(headerOf(r)); err != nil {
		return err
	}
	for i := range r.Events {
		if err := out.Encode(eventOf(&r.Events[i])); err != nil {
			return err
		}
	}
	return buffered.Flush()
}

func encoder(w io.Writer) *json.Encoder {
	out := json.NewEncoder(w)
	out.SetEscapeHTML(false) // so that grep finds n1>n2
	return out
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
