package application

import (
	"bytes"
	"slices"

	"raftsim/internal/check/modelfault"
	"raftsim/scenarios/workload"
)

// responses has what the state machine has answered to one choice.
type responses struct {
	choice  *workload.Choice
	places  []place
	outputs []any           // each one once
	digests map[uint64]bool // of outputs
	// varying has the fields in which two outputs differ, see modelfault.Parts. It is nil if they have different numbers of fields.
	varying []bool

	resultsVary  bool
	showsState   bool // the same command has another result in another state
	resultOfLog  bool // the result depends on the log index or on log time, which a model does not know
	outputOfLog  bool // and so does the output
	hasObjection bool
}

// place is an operation in a history.
type place struct {
	ops []operation
	at  int
}

func (p place) op() *operation { return &p.ops[p.at] }

func (r *responses) add(p place) {
	op := p.op()
	r.places = append(r.places, p)
	r.resultsVary = r.resultsVary || !bytes.Equal(op.result, r.places[0].op().result)
	digest := modelfault.Digest(op.output)
	if r.digests[digest] {
		return
	}
	r.digests[digest] = true
	r.outputs = append(r.outputs, op.output)
	first, parts := modelfault.Parts(r.outputs[0]), modelfault.Parts(op.output)
	if len(r.outputs) == 1 {
		r.varying = make([]bool, len(parts))
	}
	if len(parts) != len(r.varying) {
		r.varying = nil
	}
	for i := range r.varying {
		r.varying[i] = r.varying[i] || parts[i] != first[i]
	}
}

// output is false if Output refuses the result or panics.
func (r *responses) output(result []byte) (output any, ok bool) {
	defer func() { _ = recover() }()
	output, err := r.choice.Output(bytes.Clone(result))
	return output, err == nil
}

// needsCheck reports whether the responses tell the client something about the state that a model can know. A write
// can do without: its Output then returns a constant.
func (r *responses) needsCheck() bool {
	switch {
	case !r.resultsVary || !r.showsState:
		return false
	case len(r.outputs) > 1:
		return !r.outputOfLog
	}
	return !r.choice.Write && !r.resultOfLog
}

// hidesResponseAsNil reports whether Output returns nil for some results only. Among errors, nil is the usual word for success.
func (r *responses) hidesResponseAsNil() bool {
	return slices.ContainsFunc(r.outputs, func(output any) bool { return output == nil }) && slices.ContainsFunc(r.outputs, isValue)
}

func isValue(output any) bool {
	_, isError := output.(error)
	return output != nil && !isError
}

// falseOutputs returns outputs that the operation at places[n] did not get. They are those of other operations, those of
// results with a flipped bit, and similar values.
func (r *responses) falseOutputs(n int) (all []any) {
	const others, flips = 4, 8
	op := r.places[n].op()
	for i := range others {
		all = append(all, r.outputs[(n*others+i)%len(r.outputs)])
	}
	for i := range min(flips, len(op.result)) {
		damaged := bytes.Clone(op.result)
		damaged[(n*flips+i)%len(damaged)] ^= 1
		if output, ok := r.output(damaged); ok {
			all = append(all, output)
		}
	}
	if len(r.outputs) > 1 || !r.resultsVary { // otherwise no result may lead to these values
		all = append(all, modelfault.Near(op.output)...)
	}
	return slices.DeleteFunc(all, func(output any) bool { return output == nil || !r.differsWhereOutputsDo(output, op.output) })
}

// differsWhereOutputsDo is false for a change of a field that never varies. A model that checks only a status would refuse that.
func (r *responses) differsWhereOutputsDo(wrong, right any) bool {
	if a, b := modelfault.Parts(wrong), modelfault.Parts(right); len(r.outputs) > 1 && len(a) == len(b) && len(a) == len(r.varying) {
		for i, varies := range r.varying {
			if !varies && a[i] != b[i] {
				return false
			}
		}
	}
	return modelfault.Digest(wrong) != modelfault.Digest(right)
}
