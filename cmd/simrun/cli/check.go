package cli

import (
	"bufio"
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/check/txn"
	"raftsim/internal/run/recordfile"
	"raftsim/sim"
)

func newCheck(a *app) *cobra.Command {
	var model, isolation string
	var steps uint64
	cmd := &cobra.Command{
		Use:   "check FILE --model register|kv|lock|txn",
		Short: "Check a history that another program has recorded",
		Long: `Check whether a history is linearizable: whether one order of the operations
explains every response and respects real time.

FILE has a line of JSON for each operation:

  {"client": 1, "op": "put", "key": "x", "value": "a", "start": 10, "end": 25}
  {"client": 2, "op": "get", "key": "x", "value": "a", "start": 12, "end": 31}
  {"client": 1, "op": "cas", "key": "x", "old": "a", "value": "b", "start": 40}

start and end are times of one clock. If one operation ends at the time when
another one starts, they overlap. Without end the outcome is unknown: the
operation may have taken effect, may do so later, or never. A missing value is
null. A cas that found another value has "ok": false. Leave out operations that
certainly had no effect.

The models and their operations:

  register  read, write, cas
  kv        get, put, delete, cas, append; each with a key
  lock      acquire, release; each with a client
  txn       Jepsen's transactions; also named list-append and rw-register

For transactions, --isolation is read-committed, snapshot or serializable. The
last two may begin with session- or strict-. Elle's names for them work too.

The command also reads the histories of Jepsen and Maelstrom: history.edn,
history.txt, a whole jepsen.log, and the same events as JSON.

Some files can be read in more than one way. The report then says which way it
took, and names the flag for the other one.

Exit codes: 0 no violation, 1 violation, 2 mistake in the command line or
in FILE, 3 undecided, or no read or cas has a response.`,
		Args: exactly(1, "the file of a history"),
		RunE: func(cmd *cobra.Command, args []string) error {
			options := recorded.Options{}
			for _, c := range recorded.Choices() {
				if flag := cmd.Flags().Lookup(c.Name); flag.Changed {
					options[c.Name] = flag.Value.String()
				}
			}
			if err := checkModelName(model); err != nil {
				return err
			}
			defer debug.SetGCPercent(debug.SetGCPercent(40)) // long histories would take twice the memory
			if slices.Contains(recorded.TransactionModels(), recorded.Model(model)) {
				return a.checkTransactions(args[0], model, isolation, steps, options)
			}
			if cmd.Flags().Changed("isolation") {
				return fmt.Errorf("--isolation needs --model txn: the model %s has no transactions", model)
			}
			return a.check(args[0], model, steps, options)
		},
	}
	cmd.Flags().StringVar(&model, "model", "", "type of the object that the clients used: register, kv, lock or txn")
	cmd.Flags().StringVar(&isolation, "isolation", txn.StrictSerializable.String(), "the `level` that transactions must have")
	cmd.Flags().Uint64Var(&steps, "steps", recorded.DefaultSteps, "give up the search for an order after this many steps")
	for _, c := range recorded.Choices() {
		if c.Ways == nil {
			cmd.Flags().String(c.Name, "", c.Question)
			continue
		}
		cmd.Flags().String(c.Name, "", c.Question+": "+list(c.Ways))
	}
	return cmd
}

// CheckReport is the verdict on a history that another program has recorded.
type CheckReport struct {
	Verdict    string             `json:"verdict"` // linearizable, not linearizable, undecided, no answer or only writes
	Model      string             `json:"model"`
	Operations int                `json:"operations"` // without those that failed
	Answered   int                `json:"answered"`   // of them; the outcome of the others is unknown
	Failed     int                `json:"failed"`     // operations that had no effect
	Keys       int                `json:"keys"`
	Refused    []RefusalReport    `json:"refused"`   // keys whose history is not linearizable
	Undecided  []string           `json:"undecided"` // keys that need more steps
	Readings   []recorded.Reading `json:"readings"`  // how the file was read where it can be read in another way

	Transactions *TransactionsReport `json:"transactions,omitempty"` // with it, the first two verdicts are valid and invalid
}

// RefusalReport says why the history of a key is not linearizable.
type RefusalReport struct {
	Key     string           `json:"key"`
	Order   []RecordedReport `json:"order"`   // explains all answers before the misfit's
	Misfit  RecordedReport   `json:"misfit"`  // the first operation that fits into no order
	Writers []RecordedReport `json:"writers"` // write what the misfit saw, whatever their outcome
	Open    []RecordedReport `json:"open"`    // may change the key, and have no place in the order
}

// RecordedReport is an operation of a recorded history.
type RecordedReport struct {
	Line    int    `json:"line"`
	EndLine int    `json:"end_line,omitempty"` // if its answer is in another line
	Client  string `json:"client"`
	Text    string `json:"text"`
}

func checkModelName(model string) error {
	var names []string
	for _, m := range append(recorded.Models(), recorded.TransactionModels()...) {
		names = append(names, string(m))
	}
	switch near := sim.Nearest(model, names); {
	case model == "":
		return fmt.Errorf("--model is missing: it must be one of %s", list(names))
	case near != model && near != "":
		return fmt.Errorf("--model %q: did you mean %q?", model, near)
	case near != model:
		return fmt.Errorf("--model %q: must be one of %s", model, list(names))
	}
	return nil
}

func (a *app) check(path, model string, steps uint64, options recorded.Options) error {
	h, err := options.Read(path, recorded.Model(model))
	if err != nil {
		return orRecord(path, err)
	}
	j, err := h.Judge(steps)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	verdict, words := "pass", "linearizable"
	switch {
	case j.Verdict == checker.NotLinearizable:
		verdict, words, a.code = "violation", "not linearizable", ExitViolation
	case j.Answered == 0:
		verdict, words, a.code = "inconclusive", "no answer", ExitInconclusive
	case j.Verdict == checker.Inconclusive:
		verdict, words, a.code = "inconclusive", "undecided", ExitInconclusive
	case j.Observed == 0:
		verdict, words, a.code = "inconclusive", "only writes", ExitInconclusive
	}
	if !a.json() {
		w := bufio.NewWriter(a.out)
		writeJudgement(w, h, j, words, steps)
		return a.wrote(w.Flush())
	}
	r := &CheckReport{
		Verdict: words, Model: model, Operations: j.Operations, Answered: j.Answered, Failed: j.Failed, Keys: j.Keys,
		Refused: []RefusalReport{}, Undecided: append([]string{}, j.Undecided...), Readings: append([]recorded.Reading{}, j.Readings...),
	}
	for i := range j.Refused {
		refusal := &j.Refused[i]
		r.Refused = append(r.Refused, RefusalReport{
			Key: refusal.Key, Order: recordedReports(h, refusal.Order...), Misfit: recordedReports(h, refusal.Misfit)[0],
			Writers: recordedReports(h, refusal.Writers...), Open: recordedReports(h, refusal.Open...),
		})
	}
	return a.writeJSON("check", &Report{Verdict: verdict, Check: r, Counts: map[string]uint64{"operations": uint64(j.Operations), "keys": uint64(j.Keys), "steps": j.Steps}})
}

// orRecord replaces the error for a file that is a record.
func orRecord(path string, err error) error {
	if recordfile.Is(path) {
		return fmt.Errorf("%s: it is a record, and check needs a history: export --jepsen writes one", path)
	}
	return err
}

func recordedReports(h *recorded.History, ops ...*recorded.Operation) []RecordedReport {
	reports := make([]RecordedReport, len(ops))
	for i, o := range ops {
		reports[i] = RecordedReport{Line: o.Line, Client: o.Client, Text: h.Describe(o)}
		if o.EndLine != o.Line {
			reports[i].EndLine = o.EndLine
		}
	}
	return reports
}
