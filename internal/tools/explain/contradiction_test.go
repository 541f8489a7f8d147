package explain

import (
	"slices"
	"testing"

	"raftsim/checker"
)

func account(client, call, ret uint64, verb string, value any) checker.Account {
	return checker.Account{Client: client, Seq: 1, Call: call, Return: ret, Verb: verb, Answer: []any{"k0", value}}
}

func failed(a checker.Account) checker.Account {
	a.Failed = true
	return a
}

func TestContradictions(t *testing.T) {
	const noEffect = ", which its client had counted as without effect."
	for want, accounts := range map[string][]checker.Account{
		"c2#1 reads the value of c1#1" + noEffect: {failed(account(1, 1, 2, "write", "a")), account(2, 3, 4, "read", "a")},
		"c3#1 reads the value of c1#1" + noEffect: {failed(account(1, 1, 2, "cas", []any{nil, "a"})), account(3, 3, 4, "read", "a")},
		"c3#1 reads the value of c2#1" + noEffect: {
			account(1, 1, 2, "append", "a"), failed(account(2, 3, 4, "append", "b")), account(3, 5, 6, "read", []any{"a", "b"}),
		},
		"The write c1#1 had ended before c3#1 began, but c3#1 finds no value. The client had counted the delete c2#1 as without effect.": {
			account(1, 1, 2, "write", "a"), failed(account(2, 3, 4, "write", nil)), account(3, 5, 6, "read", nil),
		},
		"c2#1 reads the value of c3#1, which began only later.": {
			failed(account(1, 1, 2, "write", "a")), account(2, 3, 4, "read", "a"), account(3, 5, 6, "write", "a"),
		},
		"c1#1 reads a value that no client wrote to k0.":                       {account(1, 1, 2, "read", "a")},
		"c1#1 reads the value of c2#1, which began only later.":                {account(1, 1, 2, "read", "a"), account(2, 3, 4, "write", "a")},
		"The write c1#1 had ended before c2#1 began, but c2#1 finds no value.": {account(1, 1, 2, "write", "a"), account(2, 3, 4, "read", nil)},
		"c2#1 had read the value of c1#1 before c3#1 began, but c3#1 finds no value.": {
			account(1, 1, 0, "write", "a"), account(2, 2, 3, "read", "a"), account(3, 4, 5, "read", nil),
		},
		"c4#1 had read the value of c2#1 before c5#1 began, but c5#1 reads the older value of c1#1, which c3#1 had read before c4#1 began.": {
			account(1, 1, 0, "write", "a"), account(2, 2, 0, "write", "b"), account(3, 3, 4, "read", "a"), account(4, 5, 6, "read", "b"), account(5, 7, 8, "read", "a"),
		},
	} {
		if got := contradiction(accounts, nil); got == nil || got.why != want {
			t.Errorf("%+v, want %q", got, want)
		}
	}
}

// All histories of two writes and two reads: a contradiction is found exactly if no order explains the answers.
func TestContradictionsAreTrue(t *testing.T) {
	values, histories := []any{nil, "a", "b"}, 0
	var interleave func(accounts []checker.Account, position uint64)
	interleave = func(accounts []checker.Account, position uint64) {
		if position > 8 {
			histories++
			if got := contradiction(accounts, nil); (got == nil) != ordered(accounts, nil) {
				t.Fatalf("%+v: %+v", accounts, got)
			}
			return
		}
		for i := range accounts {
			for _, place := range []*uint64{&accounts[i].Call, &accounts[i].Return} {
				if *place == 0 {
					*place = position
					interleave(accounts, position+1)
					*place = 0
					break
				}
			}
		}
	}
	for _, first := range values {
		for _, second := range values {
			interleave([]checker.Account{account(1, 0, 0, "write", "a"), account(2, 0, 0, "write", "b"), account(3, 0, 0, "read", first), account(4, 0, 0, "read", second)}, 1)
		}
	}
	if histories != 9*2520 {
		t.Errorf("%d histories", histories)
	}
}

// ordered tries all orders of operations on a key that has a value.
func ordered(rest []checker.Account, value any) bool {
	for i, a := range rest {
		its := a.Answer.([]any)[1]
		if (a.Verb == "write" || its == value) && !slices.ContainsFunc(rest, func(b checker.Account) bool { return b.Return < a.Call }) &&
			ordered(slices.Delete(slices.Clone(rest), i, i+1), its) {
			return true
		}
	}
	return len(rest) == 0
}
