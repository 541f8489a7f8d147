package workload

import (
	"fmt"
	"slices"

	"raftsim/checker"
	"raftsim/raft/client"
)

// Judge implements Session. Each answer was already checked against the promises. Judge checks all
// answers together with the model of a queue. It tries the order in which the commands took effect
// as a witness, and then Porcupine searches for any legal order. Each answer has log time. A
// command without an answer gets its log time from the log. A command that no server applied had no
// effect.
func (s *lockSession) Judge(order []checker.Execution, budget uint64) Judgement {
	j := Judgement{Violations: append([]checker.Violation(nil), s.promises.findings.All()...)}
	j.Locks.Overlaps = s.overlaps
	history := s.settled(order, &j.Stages)
	positions := checker.WitnessOrder(history, order, nil)
	model := checker.LockModel().(checker.Explainer)
	r := model.Check(history, budget)
	j.Stages.Parts, j.Stages.PorcupineSteps, j.Stages.OperationsJudged = 1, r.Steps, uint64(len(history))
	misfit, misfits, err := model.Misfit(history, positions)
	if err == nil {
		err = r.Err
	}
	tally, wrong, right := checker.ReplayLocks(history, positions)
	j.Locks.LockTally = tally
	if misfits || err != nil {
		j.Stages.WitnessNo++
	} else {
		j.Stages.WitnessYes++
	}
	violates := func(rule, detail string) {
		mark := ""
		if wrong >= 0 {
			h := &history[wrong]
			mark = lockMark(h.Input.(checker.LockInput).Op, h.Output.(*checker.LockOutput), &right)
			detail += string(appendLockAnswer(fmt.Appendf(s.Describe([]byte("; in the order of the log: "), h.Client, h.Seq), ", and not: "), &right))
		}
		j.Violations = append(j.Violations, checker.Violation{
			Property: checker.Linearizability, Rule: rule, Step: s.lastStep, Detail: detail, Against: misfit.Against(model, history, positions), Mark: mark,
		})
	}
	switch {
	case err != nil:
		j.Contradiction = fmt.Sprintf("the model of the lock service failed: %v", err)
	case r.Verdict == checker.NotLinearizable && !misfits:
		j.Contradiction = "the model of the lock service finds no legal order, but the committed one is legal"
	case r.Verdict == checker.NotLinearizable:
		j.Stages.PorcupineNo++
		violates("not-linearizable", "no order of the operations explains all answers")
	case r.Verdict == checker.Inconclusive:
		j.Stages.PorcupineUnknown++
	default:
		j.Stages.PorcupineYes++
	}
	switch {
	case r.Verdict == checker.NotLinearizable || !misfits:
	case misfit.Kind == checker.MisfitAnswer: // the machine differs from the model
		violates("not-linearizable", "an answer does not follow from the log; "+unnoticed(r.Verdict))
	case r.Verdict == checker.Inconclusive:
		j.Inconclusive++
		j.Undecided = fmt.Sprintf("model of locks: the search ran out of its %d steps, and the committed order does not explain the answers", budget)
	}
	return j
}

// settled returns the operations that the model must explain, with the log times of their commands:
// all operations with an answer, and all commands that took effect without one.
func (s *lockSession) settled(order []checker.Execution, st *Stages) []checker.GenericOperation {
	type operation struct{ client, seq uint64 }
	times := make(map[operation]int64, len(order))
	for _, e := range order {
		times[operation{e.Client, e.Seq}] = e.Time
	}
	var history []checker.GenericOperation
	for at := range s.history {
		h, a := s.history[at], &s.asked[at]
		in := h.Input.(checker.LockInput)
		took := false
		if a.read == client.ReadLog {
			in.At, took = times[operation{h.Client, h.Seq}]
		}
		switch {
		case a.void:
			st.OutOfContractReads++
			continue
		case h.Return == checker.NoReturn && !took:
			st.OperationsDroppedAsUnnoticed++
			continue
		case a.read != client.ReadLog:
			st.CurrentReads++
		}
		h.Input = in
		history = append(history, h)
	}
	return history
}

// lockMark names an operation and the first part of its answer that is not right.
func lockMark(op checker.LockOp, got, right *checker.LockOutput) string {
	part := "time"
	switch {
	case got.Status != right.Status:
		part = "status"
	case got.Own != right.Own || !slices.Equal(got.Queue, right.Queue):
		part = "queue"
	case !slices.Equal(got.Fired, right.Fired):
		part = "list of watches"
	case got.Token != right.Token || got.Value != right.Value:
		part = "resource"
	}
	names := map[checker.LockOp]string{
		checker.LockAcquire: "acquire", checker.LockChildren: "children", checker.LockRelease: "release",
		checker.LockRenew: "renew", checker.LockWrite: "write", checker.LockRead: "read",
	}
	return names[op] + " answered a wrong " + part
}
