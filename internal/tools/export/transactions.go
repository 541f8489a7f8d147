package export

import (
	"fmt"
	"slices"

	"raftsim/checker"
)

// casTransaction tells "simrun check" that the read of a transaction is its condition.
const casTransaction = "cas-txn"

// stepName is a keyword of EDN.
type stepName string

// asTransactions turns each operation into a transaction of Jepsen's rw-register, if the history has any transaction.
func asTransactions(all []checker.Account) []checker.Account {
	if !slices.ContainsFunc(all, checker.Account.IsTransaction) {
		return all
	}
	all = slices.Clone(all)
	for i, a := range all {
		all[i].Verb, all[i].Asked, all[i].Answer = "txn", stepsOf(a.Verb, a.Asked), stepsOf(a.Verb, a.Answer)
		if a.Verb == "cas" {
			all[i].Verb = casTransaction
		}
	}
	return all
}

func stepsOf(verb string, value any) (steps []any) {
	add := func(name, key, value any) { steps = append(steps, []any{stepName(fmt.Sprint(name)), key, value}) }
	switch list, _ := value.([]any); {
	case verb == "txn":
		for _, element := range list {
			if step, _ := element.([]any); len(step) == 3 {
				add(step[0], step[1], step[2])
			}
		}
	case len(list) != 2:
	case verb == "read":
		add("r", list[0], list[1])
	case verb == "write":
		add("w", list[0], list[1])
	default:
		if cas, _ := list[1].([]any); len(cas) == 2 {
			add("r", list[0], cas[0])
			add("w", list[0], cas[1])
		}
	}
	return steps
}
