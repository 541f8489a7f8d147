package checkcmd

import (
	"bufio"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/checker/recorded"
	"raftsim/internal/check/txn"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/document"
	"raftsim/internal/cli/exit"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/usage"
	"raftsim/internal/run/recordfile"
	"raftsim/sim"
)

// NewCheck returns the command check.
func NewCheck(con *console.Console) *cobra.Command {
	a := &app{con}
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
operation may have taken effect, may do so later, or never. For a key without
a value, write "value": null.
A cas that found another value has "ok": false. Leave out operations that
certainly had no effect.

The models and their operations:

  register  read, write, cas
  kv        get, put, delete, cas, append; each with a key
  lock      acquire, release; each with a client
  txn       Jepsen's transactions; also named list-append and rw-register

FILE may have 1 GiB for txn, and 256 MiB for the other models.

For transactions, --isolation is read-committed, snapshot or serializable. The
last two may begin with session- or strict-. Elle's names for them work too.

The command also reads the histories of Jepsen and Maelstrom: history.edn,
history.txt, a whole jepsen.log, and the same events as JSON.

Some files can be read in more than one way. The report then says which way it
took, and names the flag for the other one.

Exit codes: 0 no violation, 1 violation, 2 mistake in the command line or
in FILE, 3 undecided, or no read or cas has a response.`,
		Args: usage.Exactly(1, "the file of a history"),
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
		cmd.Flags().String(c.Name, "", c.Question+": "+layout.List(c.Ways))
	}
	return cmd
}

func checkModelName(model string) error {
	var names []string
	for _, m := range append(recorded.Models(), recorded.TransactionModels()...) {
		names = append(names, string(m))
	}
	switch near := sim.Nearest(model, names); {
	case model == "":
		return fmt.Errorf("--model is missing: it must be one of %s", layout.List(names))
	case near != model && near != "":
		return fmt.Errorf("--model %q: did you mean %q?", model, near)
	case near != model:
		return fmt.Errorf("--model %q: must be one of %s", model, layout.List(names))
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
		verdict, words = "violation", "not linearizable"
		a.SetCode(exit.Violation)
	case j.Answered == 0:
		verdict, words = "inconclusive", "no answer"
		a.SetCode(exit.Inconclusive)
	case j.Verdict == checker.Inconclusive:
		verdict, words = "inconclusive", "undecided"
		a.SetCode(exit.Inconclusive)
	case j.Observed == 0:
		verdict, words = "inconclusive", "only writes"
		a.SetCode(exit.Inconclusive)
	}
	if !a.IsJSON() {
		w := bufio.NewWriter(a.Out())
		writeJudgement(w, h, j, words, steps)
		return exit.Unwritten(w.Flush())
	}
	r := &document.CheckReport{
		Verdict: words, Model: model, Operations: j.Operations, Answered: j.Answered, Failed: j.Failed, Keys: j.Keys,
		Refused: []document.RefusalReport{}, Undecided: append([]string{}, j.Undecided...), Readings: append([]recorded.Reading{}, j.Readings...),
	}
	for i := range j.Refused {
		refusal := &j.Refused[i]
		r.Refused = append(r.Refused, document.RefusalReport{
			Key: refusal.Key, Order: recordedReports(h, refusal.Order...), Misfit: recordedReports(h, refusal.Misfit)[0],
			Writers: recordedReports(h, refusal.Writers...), Open: recordedReports(h, refusal.Open...),
		})
	}
	return a.WriteJSON("check", &document.Report{Verdict: verdict, Check: r, Counts: map[string]uint64{"operations": uint64(j.Operations), "keys": uint64(j.Keys), "steps": j.Steps}})
}

// orRecord replaces the error for a file that is a record.
func orRecord(path string, err error) error {
	if !errors.Is(err, recorded.ErrTooLarge) && recordfile.Is(path) {
		return fmt.Errorf("%s: it is a record, and check needs a history: export --jepsen writes one", path)
	}
	return err
}

func recordedReports(h *recorded.History, ops ...*recorded.Operation) []document.RecordedReport {
	reports := make([]document.RecordedReport, len(ops))
	for i, o := range ops {
		reports[i] = document.RecordedReport{Line: o.Line, Client: o.Client, Text: h.Describe(o)}
		if o.EndLine != o.Line {
			reports[i].EndLine = o.EndLine
		}
	}
	return reports
}
