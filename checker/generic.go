package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"
)

// GenericOperation is one operation on any state machine.
type GenericOperation struct {
	Client, Seq uint64
	Input       any
	Output      any // nil if the outcome is unknown
	// Invoke and Return are times of one clock. If one operation returns at the time when another
	// one is invoked, the two overlap. Return is NoReturn if the outcome is unknown.
	Invoke, Return uint64
	// ReadAt is for linearizable reads that a server answered outside the log. It is the last index
	// that the server had applied. For all other operations it is 0. See WitnessOrder. Such a
	// history does not contain stale reads.
	ReadAt uint64
}

// WitnessOrder appends to dst the positions in the history of the operations that took effect, in
// their order. Reads outside the log follow the executions of their index, ordered by invocation.
// Pass the result to Witness.Fits. O(n log n).
func WitnessOrder(history []GenericOperation, order []Execution, dst []int) []int {
	var byID pairTable
	var reads []int
	for i := range history {
		if g := &history[i]; g.ReadAt == 0 {
			byID.put(g.Client, g.Seq, uint32(i))
		} else if g.Return != NoReturn {
			reads = append(reads, i)
		}
	}
	slices.SortFunc(reads, func(a, b int) int {
		return cmp.Or(cmp.Compare(history[a].ReadAt, history[b].ReadAt), cmp.Compare(history[a].Invoke, history[b].Invoke), cmp.Compare(a, b))
	})
	for _, e := range order {
		for len(reads) > 0 && history[reads[0]].ReadAt < e.Index {
			dst, reads = append(dst, reads[0]), reads[1:]
		}
		if at, ok := byID.find(e.Client, e.Seq); ok {
			dst = append(dst, int(at))
		}
	}
	return append(dst, reads...)
}

// ModelReport is the result of Model.Check.
type ModelReport struct {
	Verdict    Verdict
	Partitions int
	Steps      uint64 // model steps
	Illegal    int    // first partition without a legal order, or -1
	Err        error  // the model itself failed; Verdict is Inconclusive then
}

// Model judges the histories of a user's state machine.
type Model interface {
	Name() string
	// Check judges a history within budget model steps per partition. The result is the same on
	// every machine.
	Check(history []GenericOperation, budget uint64) ModelReport
}

// Witness is a Model that can also check a given order, in linear time.
type Witness interface {
	Model
	// Fits reports whether a given order explains every answer. order has positions in the history.
	// The model must accept each step, the order must respect real time, and it must have every
	// completed operation. If the result is false, another order may still exist.
	Fits(history []GenericOperation, order []int) bool
}

// PorcupineModel makes a Model from a Porcupine model. Its Step must accept a nil output, which
// stands for an unknown answer.
func PorcupineModel(name string, model porcupine.Model) Model {
	return porcupineModel{name: name, model: model}
}

type porcupineModel struct {
	name  string
	model porcupine.Model
}

func (m porcupineModel) Name() string { return m.name }

// Porcupine returns the model for Porcupine's own page.
func (m porcupineModel) Porcupine() porcupine.Model { return m.model }

// modelPanic returns the error for a panic of a model. It names the remedy for states that == cannot
// compare.
func modelPanic(p any) error {
	if e, ok := p.(error); ok && strings.Contains(e.Error(), "uncomparable type") {
		return fmt.Errorf("checker: the model panicked: %w: set Equal in the porcupine.Model", e)
	}
	return fmt.Errorf("checker: the model panicked: %v", p)
}

// Validator is a Model that can report before the first check that it cannot work.
type Validator interface{ Validate() error }

// Validate implements Validator.
func (m porcupineModel) Validate() error {
	if m.model.Init == nil || m.model.Step == nil && m.model.StepContext == nil {
		return fmt.Errorf("model %q needs Init and Step or StepContext", m.name)
	}
	return nil
}

func (m porcupineModel) Check(history []GenericOperation, budget uint64) ModelReport {
	return CheckModel(m.model, porcupineOperations(history), budget)
}

// porcupineOperations numbers the events. At equal times invocations come first, so that the
// operations overlap, as in Porcupine.
func porcupineOperations(history []GenericOperation) []porcupine.Operation {
	type event struct {
		time    uint64
		returns bool
		at      int
	}
	ops := make([]porcupine.Operation, len(history))
	events := make([]event, 0, 2*len(history))
	for i := range history {
		g := &history[i]
		ops[i] = porcupine.Operation{ClientId: int(g.Client & 0x7fffffff), Input: g.Input, Output: g.Output}
		if g.Return == NoReturn {
			ops[i].Output = nil
		}
		events = append(events, event{g.Invoke, false, i}, event{max(g.Invoke, g.Return), true, i})
	}
	slices.SortFunc(events, func(a, b event) int {
		switch {
		case a.time != b.time:
			return cmp.Compare(a.time, b.time)
		case a.returns != b.returns && a.returns:
			return 1
		case a.returns != b.returns:
			return -1
		}
		return cmp.Compare(a.at, b.at)
	})
	for place, e := range events {
		if e.returns {
			ops[e.at].Return = int64(place)
		} else {
			ops[e.at].Call = int64(place)
		}
	}
	return ops
}

// CheckModel judges a history with any model, partition by partition. For each partition it makes
// at most budget calls of Step or StepContext. If that is not enough, the partition is undecided.
// Time plays no role. CheckModel recovers a panic of the model and returns it as Err. No operation
// may return before its call. For an operation with an unknown outcome, set a Return after all
// others.
//
// The model runs on the goroutine of the caller. So it may call t.Fatal, which ends the test.
func CheckModel(model porcupine.Model, ops []porcupine.Operation, budget uint64) (report ModelReport) {
	report.Illegal = -1
	if model.Init == nil || model.Step == nil && model.StepContext == nil {
		return report.failed(fmt.Errorf("checker: the model needs Init and Step or StepContext"))
	}
	for i := range ops {
		if ops[i].Return < ops[i].Call {
			return report.failed(fmt.Errorf("checker: operation %d returns at %d, before its call at %d", i, ops[i].Return, ops[i].Call))
		}
	}
	g := guided{model: model, step: stepOf(&model), budget: budget}
	defer func() {
		if p := recover(); p != nil {
			if g.unknown {
				p = fmt.Sprintf("%v (%s)", p, nilOutput)
			}
			report.Steps += min(g.steps, budget)
			report = report.failed(modelPanic(p))
		}
	}()
	partitions := [][]porcupine.Operation{ops}
	if model.Partition != nil {
		partitions = model.Partition(ops)
	}
	report.Partitions = len(partitions)
	for i, part := range partitions {
		answer := g.search(part)
		report.Steps += min(g.steps, budget)
		g.steps = 0
		switch answer {
		case AnswerIllegal:
			report.Verdict = NotLinearizable
			if report.Illegal < 0 {
				report.Illegal = i
			}
		case AnswerUnknown:
			report.Verdict = max(report.Verdict, Inconclusive)
		}
	}
	return report
}

func (r ModelReport) failed(err error) ModelReport {
	r.Verdict, r.Err = Inconclusive, err
	return r
}

// nilOutput is added to a panic of Step that a nil output probably caused.
const nilOutput = "the output was nil, for an unknown outcome: Step must accept that"

// stepOf returns the model's step function. Porcupine prefers StepContext if both are set.
func stepOf(model *porcupine.Model) func(state, input, output any) (bool, any) {
	if model.StepContext == nil {
		return model.Step
	}
	step := model.StepContext
	return func(state, input, output any) (bool, any) { return step(context.Background(), state, input, output) }
}
