package export

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/tools/explain"
	"raftsim/sim"
)

// ErrNoAccounts says that nothing is known about the operations of clients.
var ErrNoAccounts = errors.New("the application does not keep what its clients ask for and see (workload.Accountant)")

// Jepsen writes the history of the clients as EDN, with one event of Jepsen in each line. "simrun check"
// reads it. Knossos needs a conversion and a model: see docs/reference/recorded-histories.md.
//
// As in Jepsen, a process does one operation after the other, and ends with the first one whose outcome
// is unknown. Client c1 begins as process 1. After an unknown outcome it continues as process 1 + the
// number of clients, and so on.
//
// Reads that may return old values are left out: the checkers of Jepsen would call them wrong.
// The history needs no moments, only the times of the steps.
func Jepsen(w io.Writer, r *explain.Recording) error {
	if r.Accounts == nil {
		return ErrNoAccounts
	}
	out := bufio.NewWriterSize(w, blockSize)
	for i, e := range events(r) {
		fmt.Fprintf(out, "{:index %d, :time %d, :process %d, :type :%s, :f :%s, :value ", i, e.at, e.process, e.kind, keyword(e.account.Verb))
		value := e.account.Asked
		if e.kind == "ok" {
			value = e.account.Answer
		}
		out.Write(appendEDN(nil, value))
		if e.kind == "fail" && e.account.Shown {
			fmt.Fprintf(out, ", :ok false, :found %s", appendEDN(nil, e.account.Found))
		} else if e.kind == "fail" && e.account.Refused && e.account.Verb == casTransaction {
			out.WriteString(", :ok false")
		}
		if e.kind == "fail" && e.account.Failed {
			out.WriteString(", :error :no-effect")
		}
		if e.kind == "info" {
			out.WriteString(", :error :no-answer")
		}
		fmt.Fprintf(out, ", :operation \"c%d#%d\"}\n", e.account.Client, e.account.Seq) // an error comes again with Flush
	}
	return out.Flush()
}

// event is the beginning or the end of an operation.
type event struct {
	account *checker.Account
	kind    string // invoke, ok, fail or info
	at      sim.Time
	order   uint64
	process uint64
}

func events(r *explain.Recording) (all []event) {
	clients := uint64(1)
	accounts := asTransactions(r.Accounts)
	for i := range accounts {
		a := &accounts[i]
		clients = max(clients, a.Client)
		if a.Weak {
			continue
		}
		all = append(all, event{account: a, kind: "invoke", at: r.Times.Of(a.Begun), order: a.Call})
		switch {
		case a.Return == 0:
			all = append(all, event{account: a, kind: "info", at: r.Result.Virtual, order: checker.NoReturn})
		case a.Refused || a.Failed:
			all = append(all, event{account: a, kind: "fail", at: r.Times.Of(a.Ended), order: a.Return})
		default:
			all = append(all, event{account: a, kind: "ok", at: r.Times.Of(a.Ended), order: a.Return})
		}
	}
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.order, b.order) })
	busy := make(map[uint64]bool) // processes; for lookups only
	process := make(map[*checker.Account]uint64)
	for i := range all {
		e := &all[i]
		if e.kind == "invoke" {
			p := e.account.Client
			for busy[p] {
				p += clients
			}
			busy[p], process[e.account] = true, p
		}
		e.process = process[e.account]
		if e.kind == "ok" || e.kind == "fail" {
			busy[e.process] = false
		}
	}
	return all
}

// keyword returns a word that can follow the colon of a keyword in EDN.
func keyword(text string) string {
	text = strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_.*+!?", r) {
			return r
		}
		return '-'
	}, text)
	if text = strings.Trim(text, "-."); text == "" || text[0] >= '0' && text[0] <= '9' || text[0] == '+' {
		return "op-" + text
	}
	return text
}

var ednEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// appendEDN appends a value. Lists become vectors. Values of other types become texts.
func appendEDN(dst []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(dst, "nil"...)
	case []any:
		dst = append(dst, '[')
		for i, item := range v {
			if i > 0 {
				dst = append(dst, ' ')
			}
			dst = appendEDN(dst, item)
		}
		return append(dst, ']')
	case bool, int, int8, int16, int32, int64, uint8, uint16, uint32, uint64, uint:
		return fmt.Append(dst, v)
	case stepName:
		return append(append(dst, ':'), keyword(string(v))...)
	case []byte:
		value = string(v)
	}
	text := ednEscapes.Replace(sim.Printable(fmt.Sprintf("%+v", value)))
	return append(append(append(dst, '"'), text...), '"')
}
