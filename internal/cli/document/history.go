package document

import "raftsim/checker/recorded"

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

// TransactionsReport is the part of a [CheckReport] that only transactions have.
type TransactionsReport struct {
	Isolation string          `json:"isolation"`
	Reads     int             `json:"reads"`
	Ambiguous int             `json:"ambiguous"` // reads that fit several writes
	Exact     bool            `json:"exact"`     // there is an anomaly, or the search found a legal order
	Anomalies []AnomalyReport `json:"anomalies"`
}

// AnomalyReport shows that transactions violate their isolation level.
type AnomalyReport struct {
	Name  string       `json:"name"`  // like "write skew (G2-item)"
	Code  string       `json:"code"`  // like "G2-item"
	Lines []int        `json:"lines"` // of the last event of each transaction
	Text  []string     `json:"text"`
	Cycle []EdgeReport `json:"cycle,omitempty"`
}

// EdgeReport says why the transaction of one line comes before that of another one.
type EdgeReport struct {
	From  int    `json:"from"`
	To    int    `json:"to"`
	Kind  string `json:"kind"` // ww, wr, rw, process or realtime
	Key   string `json:"key,omitempty"`
	Value string `json:"value,omitempty"` // what From wrote or read; of a list, the last item
	Newer string `json:"newer,omitempty"` // what To wrote
}
