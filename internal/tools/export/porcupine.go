package export

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"raftsim/checker"
	"raftsim/internal/run/kind"
	"raftsim/scenarios/record"
)

// ErrLinearizable says that Porcupine has no error to show.
var ErrLinearizable = errors.New("no violation of the run shows in a history that is not linearizable, so Porcupine has nothing to draw")

// searchSteps limits Porcupine's search. It counts steps of the model, so the outcome is the same on every machine.
const searchSteps = 3_000_000

// Porcupine writes Porcupine's page for the first violation of a run whose history is not linearizable. The page has one key,
// or one partition of a model, up to the wrong response. Faults are its annotations.
//
// own is the model of a workload.Custom, whose record must not come from a file. It is nil for the built-in models.
func Porcupine(w io.Writer, rec *record.Record, own checker.Model) error {
	if rec.Accounts == nil {
		return ErrNoAccounts
	}
	var accounts []*checker.Account
	for i := range rec.Accounts {
		if a := &rec.Accounts[i]; !a.Weak && !a.Failed {
			accounts = append(accounts, a)
		}
	}
	for _, f := range rec.Findings {
		named := f.Against.Operations[0]
		at := slices.IndexFunc(accounts, func(a *checker.Account) bool { return a.Client == named.Client && a.Seq == named.Seq })
		if at < 0 || !slices.Contains([]string{"not-linearizable", "write-lost", "dropped-took-effect"}, f.Rule) {
			continue
		}
		h, err := historyAround(accounts[at], accounts, own)
		if err != nil {
			return err
		}
		for _, end := range h.ends {
			if err := h.draw(w, rec, end); err != ErrLinearizable {
				return err
			}
		}
	}
	return ErrLinearizable
}

// ForPorcupine is the record.Filter for the events that Porcupine needs.
func ForPorcupine(e *record.Event) bool {
	switch e.Kind {
	case kind.Invoked, kind.Completed, kind.Fault, kind.Held, kind.Released, kind.SetupStep:
		return true
	}
	return false
}

// history is what Porcupine needs to find a violation. The operations of its model have an *Account as Metadata.
type history struct {
	model      porcupine.Model
	operations []porcupine.Operation // their times are positions: see checker.Account
	ends       []uint64              // the positions at which the page may end, the best one first
}

// historyAround returns the part of all operations that a wrong one belongs to.
func historyAround(wrong *checker.Account, all []*checker.Account, own checker.Model) (*history, error) {
	if own == nil {
		return historyOfKey(wrong, all)
	}
	source, isPorcupine := own.(interface{ Porcupine() porcupine.Model })
	if !isPorcupine {
		return nil, fmt.Errorf("the model %s is not one of Porcupine: make it with checker.PorcupineModel", own.Name())
	}
	h := &history{model: source.Porcupine(), ends: []uint64{cmp.Or(wrong.Return, checker.NoReturn), checker.NoReturn}}
	for _, a := range all {
		h.operations = append(h.operations, operationOf(a, a.Asked, a.Answer))
	}
	if h.model.Partition != nil {
		isWrong := func(o porcupine.Operation) bool { return o.Call == int64(wrong.Call) }
		parts := h.model.Partition(h.operations)
		h.operations = slices.Concat(slices.DeleteFunc(parts, func(part []porcupine.Operation) bool { return !slices.ContainsFunc(part, isWrong) })...)
	}
	return h, nil
}

func operationOf(a *checker.Account, input, output any) porcupine.Operation {
	return porcupine.Operation{Input: input, Output: output, Call: int64(a.Call), Return: int64(cmp.Or(a.Return, noResponse)), Metadata: a}
}

// draw writes the page of the history up to a position, if that part is not linearizable.
func (h *history) draw(w io.Writer, rec *record.Record, end uint64) error {
	operations := timed(h.operations, rec, end)
	model, steps := h.model, 0
	model.Partition = nil
	model.DescribeOperationMetadata = func(text any) string { return html.EscapeString(text.(string)) }
	model.DescribeState = func(state any) string { // Porcupine's page takes it as markup
		if h.model.DescribeState == nil {
			return html.EscapeString(fmt.Sprint(state))
		}
		return html.EscapeString(h.model.DescribeState(state))
	}
	limited := model
	limited.Step, limited.StepContext = nil, func(ctx context.Context, state, input, output any) (bool, any) {
		steps++
		switch {
		case steps > searchSteps:
			return false, state
		case model.StepContext != nil:
			return model.StepContext(ctx, state, input, output)
		}
		return model.Step(state, input, output)
	}
	result, info := porcupine.CheckOperationsVerbose(limited, operations, 0)
	if result == porcupine.Ok {
		return ErrLinearizable
	} else if steps > searchSteps {
		return fmt.Errorf("the search of Porcupine needs more than %d steps for these %d operations: shrink the seed file first", searchSteps, len(operations))
	}
	last := slices.MaxFunc(operations, func(a, b porcupine.Operation) int { return cmp.Compare(a.Return, b.Return) })
	info.AddAnnotations(annotationsOf(rec, last.Return))
	if err := porcupine.Visualize(model, info, w); err != nil {
		return err
	}
	_, err := io.WriteString(w, toFirstError)
	return err
}

// toFirstError opens Porcupine's page at its error. The page fades all that is not on the way there, which would include the faults.
const toFirstError = `<style>g:has(> g > .client-annotation-rect) { opacity: 1 }</style>
<script>document.querySelector("#jump-link").dispatchEvent(new Event("click"))</script>
`

// timed returns the operations that begin before a position, with virtual times, rows and words. One that has no response by
// then lasts to the end. Events of the same time get later nanoseconds, so that they keep their order.
func timed(all []porcupine.Operation, rec *record.Record, end uint64) []porcupine.Operation {
	all = slices.DeleteFunc(slices.Clone(all), func(o porcupine.Operation) bool { return uint64(o.Call) > end })
	slices.SortFunc(all, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	type name struct {
		client string
		number int64
	}
	began, ended, servers := make(map[name]int64), make(map[name]int64), make(map[name]string)
	for _, e := range rec.Events {
		switch n := (name{e.Proc, e.Int("number")}); e.Kind {
		case kind.Invoked:
			began[n] = cmp.Or(e.Int("began"), int64(e.At))
		case kind.Completed:
			ended[n], servers[n] = int64(e.At), e.Str("server")
		}
	}
	times := make(map[int64]int64) // by position
	busy := make(map[int]int64)    // by row: the position at which it is free again
	for i := range all {
		o, a := &all[i], all[i].Metadata.(*checker.Account)
		n := name{fmt.Sprint("c", a.Client), int64(a.Seq)}
		o.ClientId, o.Metadata = int(a.Client), strings.TrimSuffix(fmt.Sprintf("%s#%d, from %s", n.client, n.number, servers[n]), ", from ")
		times[o.Call] = began[n]
		if a.Return == 0 || a.Return > end {
			o.Output, o.Return, o.ClientId = nil, noResponse, rec.Clients+1
		} else {
			times[o.Return] = ended[n]
		}
		for busy[o.ClientId] > o.Call { // row n is that of client n, and further rows have the operations that would overlap there
			o.ClientId = max(o.ClientId, rec.Clients) + 1
		}
		busy[o.ClientId] = o.Return
	}
	var last int64
	for _, position := range slices.Sorted(maps.Keys(times)) {
		last = max(last+1, times[position])
		times[position] = last
	}
	times[noResponse] = last + 1
	for i := range all {
		all[i].Call, all[i].Return = times[all[i].Call], times[all[i].Return]
	}
	return all
}

// noResponse is a position after all others.
const noResponse = 1 << 62

// annotationsOf returns the faults up to a time, in rows without overlaps. It leaves out those of single messages, unless they are few.
func annotationsOf(rec *record.Record, until int64) (all []porcupine.Annotation) {
	const few, colour = 40, "#ffe9bd"
	var faults []record.Event
	for _, e := range rec.Events {
		isFault := e.Kind == kind.Fault && (e.Str("class") == "fault" || e.Int("timed") == 1) && e.Str("name") != "hold-goroutine"
		if int64(e.At) <= until && (isFault || e.Kind == kind.Held || e.Kind == kind.SetupStep) {
			faults = append(faults, e)
		}
	}
	busy := make(map[int]int64) // by row: the time at which it is free again
	for _, e := range faults {
		if e.Int("message") == 1 && len(faults) > few {
			continue
		}
		row := 1
		for busy[row] > int64(e.At) {
			row++
		}
		end, text := min(endOfFault(rec, e), until), e.Text
		if e.Kind != kind.Fault {
			text = strings.TrimSpace(e.Proc + " " + text)
		}
		busy[row] = end + 1
		all = append(all, porcupine.Annotation{
			Tag: fmt.Sprintf("faults %2d", row), Start: int64(e.At), End: end, BackgroundColor: colour,
			Description: text, Details: fmt.Sprintf("%v: %s", e.At, cmp.Or(e.Str("line"), text)),
		})
	}
	return all
}

// endOfFault looks for the release of a held goroutine. Other faults have their length.
func endOfFault(rec *record.Record, e record.Event) int64 {
	if e.Kind != kind.Held {
		return int64(e.At) + e.Int("for")
	}
	for _, later := range rec.Events {
		if later.Kind == kind.Released && later.At >= e.At && later.Proc == e.Proc && later.Str("place") == e.Str("place") {
			return int64(later.At)
		}
	}
	return math.MaxInt64
}
