package checker

import (
	"reflect"
	"slices"
)

// This file makes the marks of wrong answers. It runs only after a violation.

// markOfRead says how an operation that fits into no order has seen its key.
func (h *History) markOfRead(o *Operation) string {
	name := o.Kind.String()
	if o.Read != ReadLogged {
		name += " outside the log"
	}
	seen, shows := h.seenMarks(o, never)
	if !shows {
		return name
	}
	if o.Kind == OpCAS && !o.Swapped && o.Observed == o.Expected {
		return name + " refused the expected value"
	}
	for i, id := range seen {
		if slices.Contains(seen[:i], id) && !slices.ContainsFunc(h.ops, func(w Operation) bool { return w.Kind != OpAppend && slices.Contains(h.writtenMarks(&w), id) }) {
			return name + " saw an append twice"
		}
		if !slices.ContainsFunc(h.ops, func(w Operation) bool { return w.key == o.key && slices.Contains(h.writtenMarks(&w), id) }) {
			return name + " saw a value that no client wrote"
		}
	}
	return name + " missed a write"
}

// Mark says in a few words what is wrong with the operation, for the mark of a violation: "answered too much".
// The words follow the name of the operation. The arguments are those of Against.
func (m Misfit) Mark(model Model, history []GenericOperation, order []int) string {
	switch m.Kind {
	case MisfitTime:
		return "took effect too late"
	case MisfitRepeated:
		return "took effect twice"
	case MisfitMissing:
		return "was answered without effect"
	}
	if own, ok := model.(porcupineModel); ok && m.At >= 0 {
		if how := own.wrongness(history, order, m.At); how != "" {
			return "answered " + how
		}
	}
	return "answered wrongly"
}

// wrongness says how a refused answer differs from one that the model accepts, or returns "". A model does not
// tell the right answer, so wrongness tries similar ones.
func (m porcupineModel) wrongness(history []GenericOperation, order []int, refused int) string {
	defer func() { _ = recover() }() // the model need not expect these answers
	before, op := m.partitionUpTo(history, order, refused)
	if op == nil || op.Output == nil {
		return ""
	}
	step, state := stepOf(&m.model), m.model.Init()
	for i := range before {
		_, state = step(state, before[i].Input, before[i].Output)
	}
	given := reflect.ValueOf(op.Output)
	pointer := given.Kind() == reflect.Pointer
	if given = reflect.Indirect(given); !given.IsValid() {
		return nothing
	}
	other := reflect.New(given.Type())
	other.Elem().Set(given)
	accepts := func() (ok bool) {
		if pointer {
			ok, _ = step(state, op.Input, other.Interface())
		} else {
			ok, _ = step(state, op.Input, other.Elem().Interface())
		}
		return ok
	}
	if given.Kind() != reflect.Struct {
		return vary(other.Elem(), accepts)
	}
	for i := range given.NumField() {
		if field := other.Elem().Field(i); field.CanSet() {
			if how := vary(field, accepts); how != "" && how != nothing { // an empty field may well be right
				return how + " in " + given.Type().Field(i).Name
			}
			field.Set(given.Field(i))
		}
	}
	return ""
}

// nothing describes an empty answer.
const nothing = "nothing"

// nearby is how far vary looks from a number.
const nearby = 1 << 10

// vary changes a value until the model accepts it, and says what was wrong with it. It returns "" if it does not
// find out.
func vary(v reflect.Value, accepts func() bool) string {
	switch {
	case v.CanInt() || v.CanUint():
		given := reflect.ValueOf(v.Interface())
		for distance := int64(1); distance <= nearby; distance++ {
			for i, d := range [...]int64{-distance, distance} {
				if v.CanInt() {
					v.SetInt(given.Int() + d)
				} else {
					v.SetUint(given.Uint() + uint64(d))
				}
				if accepts() {
					return [...]string{"too much", "too little"}[i]
				}
			}
		}
	case v.Kind() == reflect.Bool:
		if v.SetBool(!v.Bool()); accepts() {
			return map[bool]string{true: "false", false: "true"}[v.Bool()]
		}
	case v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0:
		return nothing
	default:
		if v.SetZero(); accepts() {
			return "something in place of nothing"
		}
	}
	return ""
}
