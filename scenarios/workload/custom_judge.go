package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/raft/client"
)

// Judge implements Session. It has two stages. The known order in which the commands took effect is
// tried as a witness, if the model supports that. Then the model searches for a legal order, see search.
//
// If the model rejects a step of the known order, the state machine differs from the model: it
// executed these commands in this order and gave another answer. This is a violation even if the
// search finds another order that explains what the clients saw. It is not a violation if an
// earlier answer is unknown, because the model's state may then differ from the machine's.
//
// Reads outside the log with a linearizable guarantee take part in both stages. In the witness they
// follow the entry whose state they read. judgeReads checks the other reads.
func (s *customSession) Judge(order []checker.Execution, budget uint64) (j Judgement) {
	name := s.app.Model.Name()
	defer func() {
		if p := recover(); p != nil {
			j.Broken = fmt.Sprintf("its model %s failed: it panicked: %v", name, p)
		}
	}()
	j = Judgement{Stages: Stages{Parts: 1, OperationsJudged: uint64(len(s.history))}}
	var wrong checker.Violation
	fits, misfit, why := s.try(order, &wrong)
	r := s.search(order, fits, budget)
	if r.Err != nil {
		j.Broken = fmt.Sprintf("its model %s failed: %v", name, r.Err)
		return j
	}
	isRefused := misfit != nil && misfit.Kind == checker.MisfitAnswer
	if isRefused || fits && r.Verdict == checker.NotLinearizable {
		if mistake, isCertain := s.mistakeOfModel(order, fits); isCertain {
			j.Broken = fmt.Sprintf("its model %s %s", name, mistake)
			return j
		} else if mistake != "" {
			why += "; the model may be wrong: it " + mistake
		}
	}
	j.Stages.PorcupineSteps = r.Steps
	if fits {
		j.Stages.WitnessYes++
	} else {
		j.Stages.WitnessNo++
	}
	violates := func(rule, detail string) {
		v := checker.Violation{Property: checker.Linearizability, Rule: rule, Detail: "model " + name + ": " + detail}
		if misfit != nil && misfit.At >= 0 {
			v.Step, v.Against, v.Mark = s.notes[misfit.At].step, wrong.Against, wrong.Mark
		}
		j.Violations = append(j.Violations, v)
	}
	switch {
	case r.Verdict == checker.NotLinearizable && fits:
		j.Broken = fmt.Sprintf("its model %s contradicts itself: it accepts every step of the committed order, but its search finds no legal "+
			"order: check Equal, Hash, Partition, and the result of Step for a nil output", name)
	case r.Verdict == checker.NotLinearizable:
		j.Stages.PorcupineNo++
		detail := "no order of the operations explains the answers"
		if r.Partitions > 1 {
			detail += fmt.Sprintf(" (partition %d of %d)", r.Illegal+1, r.Partitions)
		}
		if why != "" {
			detail += "; " + why
		}
		violates("not-linearizable", detail)
	default:
		if r.Verdict == checker.Inconclusive {
			j.Stages.PorcupineUnknown++
		} else {
			j.Stages.PorcupineYes++
		}
		switch {
		case isRefused && !misfit.Unknown:
			violates("not-linearizable", "the state machine does not answer like the model; "+why+"; "+unnoticed(r.Verdict))
		case r.Verdict == checker.Inconclusive && !fits:
			j.Inconclusive++
			j.Undecided = fmt.Sprintf("model %s: the search ran out of its %d steps", name, budget)
			if why != "" {
				j.Undecided += "; " + why
			}
		}
	}
	if len(s.readers) > 0 {
		s.judgeReads(order, &j)
	}
	return j
}

// unnoticed says what clients know of an answer that does not follow from the log, after a search
// that found no contradiction between the answers.
func unnoticed(search checker.Verdict) string {
	if search == checker.Inconclusive {
		return "whether another order of the operations explains the answers is not known, because the search for one was too long"
	}
	return "clients cannot tell, because another order of the operations explains their answers"
}

// search asks the model for any legal order.
//
// If the committed order fits, the search only tests the model. So a short one is enough, provided that the model also
// accepts that order without the outputs that clients did not get.
func (s *customSession) search(order []checker.Execution, fits bool, budget uint64) checker.ModelReport {
	judged, _ := s.linearizable(s.history)
	const stepsPerOperation, leastSteps = 4, 500
	if short := leastSteps + stepsPerOperation*uint64(len(judged)); fits && short < budget {
		r := s.app.Model.Check(judged, short)
		if r.Verdict != checker.Inconclusive || r.Err != nil || s.acceptsUnheard(judged, order) {
			return r
		}
	}
	return s.app.Model.Check(judged, budget)
}

// acceptsUnheard reports whether the model's search accepts the operations one after the other: first the committed
// order, and then those that never took effect.
func (s *customSession) acceptsUnheard(judged []checker.GenericOperation, order []checker.Execution) bool {
	count := uint64(len(judged))
	serial := slices.Clone(judged)
	for i := range serial {
		serial[i].Invoke = count + uint64(i)
	}
	for place, at := range checker.WitnessOrder(judged, order, nil) {
		serial[at].Invoke = uint64(place)
	}
	for i := range serial {
		serial[i].Return = serial[i].Invoke
	}
	return s.app.Model.Check(serial, count).Verdict == checker.Linearizable
}

// try checks the committed order with the model. If the order fits, or the model cannot name the
// misfit, misfit is nil and why is empty. Otherwise try sets the evidence and the mark of wrong.
func (s *customSession) try(order []checker.Execution, wrong *checker.Violation) (fits bool, misfit *checker.Misfit, why string) {
	explainer, can := s.app.Model.(checker.Explainer)
	if !can {
		w, ok := s.app.Model.(checker.Witness)
		judged, _ := s.linearizable(s.history)
		return ok && w.Fits(judged, checker.WitnessOrder(judged, order, nil)), nil, ""
	}
	judged, places := s.linearizable(s.heard())
	positions := checker.WitnessOrder(judged, order, nil)
	m, found, err := explainer.Misfit(judged, positions)
	if err != nil {
		return false, nil, err.Error()
	}
	if !found {
		return true, nil, ""
	}
	wrong.Against = m.Against(explainer, judged, positions)
	if m.At >= 0 {
		wrong.Mark = s.operationName(places[m.At]) + " " + m.Mark(explainer, judged, positions)
		m.At = places[m.At]
	}
	if m.Kind == checker.MisfitTime {
		m.Other = places[m.Other]
	}
	return false, &m, s.explain(&m, order)
}

// operationName returns the text of an operation's choice without its numbers: "add" for "add 3" and for "add3".
// So one bug has one mark, although its operation has a choice for each key or amount.
func (s *customSession) operationName(at int) string {
	choice, _ := parted(s.notes[at].choice)
	words := strings.Fields(s.app.Choices[choice].Text)
	rest := slices.DeleteFunc(words[1:], func(word string) bool { return len(word) == 1 || strings.ContainsAny(word, digits) })
	return strings.Join(append([]string{cmp.Or(strings.TrimRight(words[0], digits+"-_:="), words[0])}, rest...), " ")
}

const digits = "0123456789"

// heard returns the history as if clients had received the results of all executed commands.
func (s *customSession) heard() []checker.GenericOperation {
	all := append([]checker.GenericOperation(nil), s.history...)
	for i := range all {
		if g := &all[i]; g.Return == checker.NoReturn && s.notes[i].executed {
			if output, err := s.output(i, s.notes[i].answer); err == nil {
				g.Output, g.Return = output, s.clock+1
			}
		}
	}
	return all
}

// explain names the first operation that does not fit the committed order.
func (s *customSession) explain(m *checker.Misfit, order []checker.Execution) string {
	if m.At < 0 {
		return "in the order of the log, the model disagrees with an answer, but its Partition hides which"
	}
	name := func(at int) string {
		g := &s.history[at]
		return string(s.Describe(nil, g.Client, g.Seq))
	}
	index := func(at int) (index uint64) {
		if s.notes[at].outside.read != client.ReadLog {
			return s.notes[at].outside.index
		}
		for _, e := range order {
			if e.Client == s.history[at].Client && e.Seq == s.history[at].Seq {
				return e.Index
			}
		}
		return 0
	}
	switch m.Kind {
	case checker.MisfitTime:
		return fmt.Sprintf("the order of the log contradicts real time: %s (index %d) was answered before %s (index %d) was asked",
			name(m.At), index(m.At), name(m.Other), index(m.Other))
	case checker.MisfitRepeated:
		return fmt.Sprintf("the log executes %s twice", name(m.At))
	case checker.MisfitMissing:
		return fmt.Sprintf("%s was answered, but the log does not execute it", name(m.At))
	}
	text := fmt.Sprintf("first wrong answer in the order of the log: %s at index %d: ",
		name(m.At), index(m.At))
	if m.Answer != "" {
		text += m.Answer
	} else {
		text += fmt.Sprintf("%v -> %s", s.history[m.At].Input, s.answeredWith(m.At))
	}
	if m.State != "" {
		text += "; the model's state before: " + m.State
	}
	if m.Unknown {
		text += "; some answers before are unknown, so the machine may have had another state"
	}
	return text
}

// answeredWith returns the answer to an operation as text.
func (s *customSession) answeredWith(at int) string {
	g, n := &s.history[at], &s.notes[at]
	machine := ""
	if n.executed {
		machine = string(s.Interpret(nil, g.Client, g.Seq, n.answer))
	}
	if g.Return == checker.NoReturn {
		return machine + " (no client heard it)"
	}
	told := fmt.Sprintf("%v", g.Output)
	if n.executed && machine != told {
		return fmt.Sprintf("%s (the machine had answered %s)", told, machine)
	}
	return told
}
