// Package judge checks the history of a run against the promises of etcd.
//
// It needs no search, because etcd numbers its changes. The judge replays the writes in the order of their revisions
// on a model of the store, and so learns the keys at each revision. Then it compares every answer and every event with
// the model, and the order of the revisions with the order in which the clients acted.
package judge

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/scenarios/hosted/examples/etcd/history"
	"raftsim/scenarios/hosted/simclient"
)

// Judge judges a run. The automatic compaction keeps the history for the retention. With 0, it is off.
func Judge(records []simclient.Record, retention time.Duration) error {
	r, err := check(records, simclient.Faults(), retention)
	if err != nil {
		return err
	}
	for _, what := range r.leftOut {
		simclient.Exempt(what)
	}
	var all []error
	for _, f := range r.findings {
		all = append(all, simclient.Broken(f.promise, f.text, f.records...))
	}
	return errors.Join(all...)
}

func check(records []simclient.Record, faults []string, retention time.Duration) (*run, error) {
	r := &run{retention: retention, faults: faults}
	if err := r.read(records); err != nil {
		return nil, err
	}
	r.checkMembers()
	r.sortRevisions()
	r.replay()
	r.checkPermissions()
	r.checkOrder()
	r.checkAnswers()
	r.checkRefusals()
	r.checkWatches()
	r.checkLeases()
	r.checkSettledLeases()
	return r, nil
}

// run is a history, and what the judge has learned from it.
type run struct {
	retention time.Duration
	faults    []string
	reports   []*report // in the order in which their operations began
	calls     []call
	watches   []*watch
	// unfinished has the operations within which the run has ended. They have no report.
	unfinished []simclient.Record

	order
	revisions []revision // by number; a contradiction ends them
	endings   []ending

	findings []finding
	leftOut  []string
}

type report struct {
	simclient.Record
	history.Report
}

type call struct {
	*history.Call
	in *report
}

func (c call) unknown() bool { return c.Response == nil && c.Refusal == "" }

type watch struct {
	history.Watch
	in         *report
	deliveries []delivery
}

type delivery struct {
	*history.Delivery
	in *report
}

func (d delivery) arrived() time.Duration { return d.in.Ended - d.Ago }

type finding struct {
	promise, text string
	records       []simclient.Record
}

// read takes the reports out of the records.
func (r *run) read(records []simclient.Record) error {
	byID := map[int64]*watch{}
	for _, record := range records {
		in, text := &report{Record: record}, record.Answer
		if record.Unknown {
			if text = record.Attempt; len(text) == 0 {
				r.unfinished = append(r.unfinished, record)
				continue
			}
		}
		if err := json.Unmarshal(text, &in.Report); err != nil {
			return simclient.Undecided(fmt.Sprintf("operation %d of %s has no report: %v", record.Number, record.Client, err))
		}
		r.reports = append(r.reports, in)
		for i := range in.Calls {
			r.calls = append(r.calls, call{&in.Calls[i], in})
		}
		for _, asked := range in.Watches {
			byID[asked.ID] = &watch{Watch: asked, in: in}
			r.watches = append(r.watches, byID[asked.ID])
		}
		for i, d := range in.Deliveries {
			if w := byID[d.Watch]; w != nil {
				w.deliveries = append(w.deliveries, delivery{&in.Deliveries[i], in})
			} else {
				r.broken("watch-ordered", of(in), "%s got a response for its watch %d before the response \"created\"", in.Client, d.Watch)
			}
		}
	}
	return nil
}

// broken notes the first breach of a promise. The report with the wrong answer comes first.
func (r *run) broken(promise string, in []*report, format string, args ...any) {
	if slices.ContainsFunc(r.findings, func(f finding) bool { return f.promise == promise }) {
		return
	}
	f := finding{promise: promise, text: fmt.Sprintf(format, args...)}
	for i, one := range in {
		if one != nil && !slices.Contains(in[:i], one) {
			f.records = append(f.records, one.Record)
		}
	}
	r.findings = append(r.findings, f)
}

func of(reports ...*report) []*report { return reports }

// leaveOut notes a check that the judge does not make in this run.
func (r *run) leaveOut(what string) {
	if !slices.Contains(r.leftOut, what) {
		r.leftOut = append(r.leftOut, what)
	}
}

// excused reports whether an unfinished operation had begun when another one returned. Its requests are not known, so it
// explains any change. The report of the run then says so.
func (r *run) excused(in *report) bool {
	if len(r.unfinished) == 0 || r.unfinished[0].Call > in.Return {
		return false
	}
	r.leaveOut("the run ended within an operation, and the judge took that for the cause of a change that it could not explain")
	return true
}
