package application

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/check/modelfault"
)

// These are the sizes of the trial of a model. It uses no seed of a test, so few seeds do not change its verdict.
const (
	leastHistories = 12
	historyLength  = 96
	mostPlaces     = 64 // operations of one choice that get false outputs
	searchSteps    = 1 << 20
)

// TryModel shows false outputs to the model. It returns the reason why a pass with this model would prove too little, or "".
//
// A model may permit several outputs for one operation. So it need not refuse each false output, but only one
// for each choice that needs a check, and at least one in all.
func (s *Subject) TryModel() string {
	t := trial{Subject: s}
	for i := range s.app.Choices {
		t.all = append(t.all, &responses{choice: &s.app.Choices[i], digests: map[uint64]bool{}})
	}
	if problem := t.problem(); problem != "" {
		return fmt.Sprintf("the model %s %s", s.app.Model.Name(), problem)
	}
	return ""
}

type trial struct {
	*Subject
	all       []*responses // by choice
	histories [][]operation
	// refusesTruth: the model has refused a true history, so it can fail. The runs say whether the state machine is wrong.
	refusesTruth bool
}

func (t *trial) problem() string {
	for seed := range uint64(max(leastHistories, len(t.all))) {
		ops := slices.DeleteFunc(t.draw(seed+1, historyLength), func(op operation) bool { return op.hasFailed })
		if replay, ok := modelfault.NewReplay(t.app.Model, historyOf(ops)); ok && seed < 2 {
			if problem := replay.ChangesOldState(); problem != "" {
				return problem
			}
		}
		for len(ops) > 0 && !t.accepts(historyOf(ops)) {
			t.refusesTruth = true
			ops = ops[:len(ops)/2]
		}
		t.learn(ops)
	}
	if problem := t.dropped(); problem != "" {
		return problem
	}
	for _, r := range t.all {
		r.hasObjection = r.needsCheck() && t.objects(r, r.falseOutputs)
	}
	for _, r := range t.all {
		switch {
		case !r.needsCheck():
		case !r.hasObjection:
			return t.acceptsAll(r)
		case r.hidesResponseAsNil() && !t.objects(r, r.nilOutput):
			return fmt.Sprintf("cannot check all responses to %s: Output returns nil for some, and nil means that the client got no response; return another value", r.choice.Text)
		}
	}
	canFail := func(r *responses) bool { return r.hasObjection || t.objects(r, r.falseOutputs) }
	answered := slices.IndexFunc(t.all, func(r *responses) bool { return len(r.places) > 0 })
	if answered < 0 || t.refusesTruth || slices.ContainsFunc(t.all, canFail) {
		return ""
	}
	return t.acceptsAll(t.all[answered])
}

// learn notes the responses of a history, and finds out what they depend on. For that, another instance gets
// the commands at other indexes and times, and then once more.
func (t *trial) learn(ops []operation) {
	t.histories = append(t.histories, ops)
	twin := t.app.Machine()
	var index uint64
	var now int64
	again := func(op *operation) (result []byte, differs bool) {
		index += 3
		now += int64(time.Second)
		step := op.Step
		step.Index, step.Now = index, now
		result, err := step.Apply(twin)
		return result, err == nil && !bytes.Equal(result, op.result)
	}
	for at := range ops {
		r := t.all[ops[at].choice]
		r.add(place{ops, at})
		if result, differs := again(&ops[at]); differs {
			output, ok := r.output(result)
			r.resultOfLog = true
			r.outputOfLog = r.outputOfLog || ok && modelfault.Digest(output) != modelfault.Digest(ops[at].output)
		}
	}
	for at := range ops {
		if _, differs := again(&ops[at]); differs {
			t.all[ops[at].choice].showsState = true
		}
	}
}

// dropped finds a Partition that keeps a response from the model.
func (t *trial) dropped() string {
	for _, ops := range t.histories {
		replay, ok := modelfault.NewReplay(t.app.Model, historyOf(ops))
		if !ok {
			break
		}
		for _, at := range replay.Dropped() {
			if r := t.all[ops[at].choice]; r.needsCheck() {
				return fmt.Sprintf("cannot check all responses to %s: its Partition drops an operation with the input %v", r.choice.Text, ops[at].input)
			}
		}
	}
	return ""
}

// objects reports whether the model refuses a history in which one operation has one of the false outputs.
func (t *trial) objects(r *responses, falseOutputs func(n int) []any) bool {
	tries := min(len(r.places), mostPlaces)
	for try := range tries {
		n := try * len(r.places) / tries
		history := historyOf(r.places[n].ops)
		for _, output := range falseOutputs(n) {
			history[r.places[n].at].Output = output
			if !t.accepts(history) {
				return true
			}
		}
	}
	return false
}

// nilOutput is like falseOutputs.
func (r *responses) nilOutput(int) []any { return []any{nil} }

// accepts is false if the model panics, because that fails a run too.
func (t *trial) accepts(history []checker.GenericOperation) (ok bool) {
	defer func() { _ = recover() }()
	return t.app.Model.Check(history, searchSteps).Verdict == checker.Linearizable
}

// acceptsAll describes a choice whose responses the model does not check, with the likely cause.
func (t *trial) acceptsAll(r *responses) string {
	text := "accepted all false responses to " + r.choice.Text
	last := r.places[len(r.places)-1]
	if r.resultsVary && len(r.outputs) == 1 || last.op().output == nil {
		return fmt.Sprintf("%s: Output returns %v for different results", text, last.op().output)
	}
	if replay, ok := modelfault.NewReplay(t.app.Model, historyOf(last.ops)); ok {
		if problem := replay.IgnoresType(last.at); problem != "" {
			return text + ": it " + problem
		}
	}
	text += fmt.Sprintf(": Step must compare the output, which has the type %T, with its state, and Partition must keep dependent operations together", last.op().output)
	if r.choice.Write && slices.ContainsFunc(t.all, func(r *responses) bool { return r.hasObjection }) {
		text += "; if the response of this write needs no check, let its Output return a constant"
	}
	return text
}

// historyOf lets each operation end before the next one begins.
func historyOf(ops []operation) []checker.GenericOperation {
	history := make([]checker.GenericOperation, len(ops))
	for i, op := range ops {
		begin := uint64(2*i + 1)
		history[i] = checker.GenericOperation{Client: op.client, Seq: op.seq, Input: op.input, Output: op.output, Invoke: begin, Return: begin + 1}
	}
	return history
}
