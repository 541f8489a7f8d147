package recorded

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/check/txn"
	"raftsim/internal/run/savedtext"
)

// The models of transactions. Txn allows both lists and registers.
const (
	Txn        Model = "txn"
	ListAppend Model = "list-append"
	RWRegister Model = "rw-register"
)

// TransactionModels returns the models for [Options.CheckTransactions].
func TransactionModels() []Model { return []Model{Txn, ListAppend, RWRegister} }

// Transactions is the verdict on a history of transactions. The ID of one is the line of its last event.
type Transactions struct {
	txn.Result
	Isolation string
	Readings  []Reading
}

const exampleTransaction = "{:process 0, :type :invoke, :value [[:r :x nil] [:w :y 1]]}"

// CheckTransactions checks a file with Jepsen's transactions against an isolation level.
func (o Options) CheckTransactions(path string, model Model, isolation string, steps uint64) (*Transactions, error) {
	level, err := txn.ParseLevel(isolation)
	if err != nil {
		return nil, fmt.Errorf("--isolation %q: %w", isolation, err)
	}
	if err := cmp.Or(o.validate(), o.validateForTransactions()); err != nil {
		return nil, err
	}
	b := &txnBuilder{builder: newBuilder(model, o), level: level, clients: map[string]int{}, open: map[int]txn.Transaction{}}
	if err := b.readFile(path); err != nil {
		return nil, inFile(path, err)
	}
	return &Transactions{Result: b.history.Check(level, steps), Isolation: level.String(), Readings: b.list}, nil
}

func (o Options) validateForTransactions() error {
	for _, name := range slices.Sorted(maps.Keys(o)) {
		switch way := o[name]; {
		case slices.Contains([]string{initialChoice, compareChoice, orderChoice, errorsChoice}, name):
		case name == failedChoice && way != judged, name == writtenChoice && way == ofCompletion:
		default:
			return fmt.Errorf("--%s %s does not apply to transactions: leave it out", name, way)
		}
	}
	return nil
}

// txnBuilder pairs the events of transactions, and passes each one on as soon as it ends.
type txnBuilder struct {
	*builder
	level   txn.Level
	history txn.History
	clients map[string]int          // by process
	open    map[int]txn.Transaction // by client
	times   txnTimes
}

func (b *txnBuilder) readFile(path string) error {
	file, err := openLimited(path, b.model)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := b.read(file); err != nil {
		return err
	}
	return b.finish()
}

// read takes EDN and JSON block by block, and any other file as a whole.
func (b *txnBuilder) read(file io.Reader) error {
	file = savedtext.NewReader(file)
	s := &stream{reader: reader{line: 1}, rest: file, example: exampleTransaction}
	if err := s.extend(); err != nil {
		return err
	}
	if !endsLinesWithCR(s.text) {
		if err := b.eachMap(s, b.addMap); err == nil || b.entries > 0 {
			return err
		}
	}
	data, err := io.ReadAll(io.MultiReader(strings.NewReader(s.text), file)) // the stream drops no text before its first map
	if err != nil {
		return err
	}
	text := textOf(data)
	s = &stream{reader: reader{text: text, line: 1}, example: exampleTransaction}
	err = cmp.Or(checkEncoding(text), b.eachMap(s, b.addMap))
	if err == nil || b.entries > 0 || !isLog(text) {
		return err
	}
	return b.addLog(text, func(e *entry) error { return b.addEntry(e, false) })
}

func (b *txnBuilder) finish() error {
	if b.entries == 0 {
		return problemAt(0, "the file has no transactions: write lines like %s", exampleTransaction)
	}
	for _, client := range slices.Sorted(maps.Keys(b.open)) {
		if err := b.add(b.open[client]); err != nil {
			return err
		}
	}
	b.remarkUnjudged()
	return b.checkOrder()
}

func (b *txnBuilder) add(t txn.Transaction) error {
	if err := b.history.Add(t); err != nil {
		return problemAt(t.ID, "%v", err)
	}
	return nil
}

// chooseValues decides at the first event how values are compared.
func (b *txnBuilder) chooseValues(json bool) error {
	if json {
		b.compare = asJSON
	}
	b.compare = b.options.way(compareChoice, b.compare)
	err := b.readInitial()
	b.history.Initial = b.valueOf(b.initial)
	return err
}

func (b *txnBuilder) addMap(line int, fields []value, json bool) error {
	e, err := b.entryOf(line, fields)
	if err != nil {
		return err
	}
	return b.addEntry(&e, json)
}

// inTest keeps the keys and the clients of several tests in one log apart.
func (b *txnBuilder) inTest(name string) string {
	if b.test == 0 {
		return name
	}
	return fmt.Sprintf("%s of test %d", name, b.test+1)
}

func (b *txnBuilder) addEntry(e *entry, json bool) (err error) {
	line := e.line
	if b.entries == 0 {
		err = b.chooseValues(json)
	}
	b.entries++
	switch {
	case err != nil:
		return err
	case !slices.Contains([]string{"invoke", "ok", "fail", "info"}, e.kind):
		return problemAt(line, "the type must be invoke, ok, fail or info, as in %s", exampleTransaction)
	case isNemesis(e.client, e.verb):
		return nil
	case e.client == "" && b.level.Sessions():
		return problemAt(line, "the event has no process, which --isolation %s needs: add the number of the client", b.level)
	case e.key != nil:
		return problemAt(line, "the event has a key, but each step must name its own, as in %s", exampleTransaction)
	case e.refused && !e.refusesCas():
		b.unjudged(line, "ok")
	}
	b.events++
	b.noteOtherFields(e)
	client, known := b.clients[b.inTest(e.client)]
	if !known {
		client = len(b.clients)
		b.clients[strings.Clone(b.inTest(e.client))] = client
	}
	if e.kind == "invoke" {
		return b.begin(client, e)
	}
	return b.complete(client, e)
}

func (b *txnBuilder) begin(client int, e *entry) (err error) {
	if t, open := b.open[client]; open {
		return problemAt(e.line, "the transaction of line %d has not ended: "+
			"end it with the type info, or give each client its own process", t.ID)
	}
	t := txn.Transaction{ID: e.line, Client: client}
	t.Steps, err = b.stepsOf(e)
	if err != nil {
		return err
	}
	for i := range t.Steps { // a transaction that never ends must not keep a block of the file
		s := &t.Steps[i]
		s.Key, s.Value.Text = strings.Clone(s.Key), strings.Clone(s.Value.Text)
	}
	t.Start, err = b.timeOf(client, e)
	b.open[client] = t
	return err
}

func (b *txnBuilder) complete(client int, e *entry) error {
	t, open := b.open[client]
	switch {
	case !open && e.kind == "info":
		b.remark(e.line, "an event with the type info has no invocation before it. It is left out.")
		return nil
	case !open:
		return problemAt(e.line, "the transaction has not begun: its process needs an event with the type invoke before this one")
	}
	delete(b.open, client)
	if e.refusesCas() {
		return b.addRefusal(t, e)
	}
	t.Outcome = b.outcomeOf(e)
	if t.Outcome == txn.Committed {
		steps, err := b.stepsOf(e)
		if err != nil {
			return err
		}
		if b.options[writtenChoice] == "" && !slices.EqualFunc(t.Steps, steps, sameRequest) {
			return problemAt(e.line, "the steps differ from those of the invocation in line %d: "+
				"repeat them, or add --written completion", t.ID)
		}
		t.Steps = steps
		t.End, err = b.timeOf(client, e)
		if err != nil {
			return err
		}
	}
	t.ID = e.line
	return b.add(t)
}

// casTransaction is the operation of an exported cas. Its steps are the expected read, and the write.
const casTransaction = "cas-txn"

func (e *entry) refusesCas() bool { return e.verb == casTransaction && e.kind == "fail" && e.refused }

// addRefusal adds a cas that found another value: its write has aborted, but its read counts.
func (b *txnBuilder) addRefusal(t txn.Transaction, e *entry) (err error) {
	if len(t.Steps) == 0 || t.Steps[0].Kind != txn.Expect {
		return problemAt(e.line, "the invocation in line %d must be a %s too", t.ID, casTransaction)
	}
	t.ID, t.Outcome = e.line, txn.Aborted
	if err := b.add(t); err != nil {
		return err
	}
	t.Outcome, t.Steps = txn.Committed, t.Steps[:1]
	t.Steps[0].Kind = txn.Differs
	t.End, err = b.timeOf(t.Client, e)
	return cmp.Or(err, b.add(t))
}

func sameRequest(a, b txn.Step) bool {
	reads := func(s txn.Step) bool { return s.Kind == txn.Read || s.Kind == txn.ReadList }
	same := a.Kind == b.Kind && a.Value == b.Value
	bothRead := reads(a) && reads(b)
	return a.Key == b.Key && (same || bothRead)
}

func (b *txnBuilder) outcomeOf(e *entry) txn.Outcome {
	switch {
	case e.kind == "fail" && b.options[failedChoice] != unknown:
		return txn.Aborted
	case e.kind != "ok":
		return txn.Unknown
	case e.reason != "":
		way := b.options.way(errorsChoice, ignored)
		b.chose(e.line, errorsChoice, way, [2]string{unknown, ignored}, "the type is ok, but with the error %s", shortened(e.reason))
		if way == unknown {
			return txn.Unknown
		}
	}
	return txn.Committed
}

func (b *txnBuilder) stepsOf(e *entry) ([]txn.Step, error) {
	if !e.value.isList() {
		return nil, problemAt(e.line, "the value must be a list of steps, as in %s", exampleTransaction)
	}
	steps := make([]txn.Step, len(e.value.list))
	for i := range steps {
		v := &e.value.list[i]
		if err := b.readStep(v, &steps[i]); err != nil {
			return nil, problemAt(e.line, "the step %s %v", shortened(v.notation(b.compare)), err)
		}
	}
	if e.verb == casTransaction {
		if len(steps) != 2 || steps[0].Kind != txn.Read || steps[1].Kind != txn.Write {
			return nil, problemAt(e.line, "a %s must have the expected read and a write, like [[:r :x 1] [:w :x 2]]", e.verb)
		}
		steps[0].Kind = txn.Expect
	}
	return steps, nil
}

var stepKinds = map[string]txn.StepKind{"r": txn.Read, "read": txn.Read, "w": txn.Write, "write": txn.Write, "append": txn.Append}

func (b *txnBuilder) readStep(v *value, s *txn.Step) error {
	if !v.isList() || len(v.list) != 3 {
		return errors.New("must have an operation, a key and a value, like [:r :x nil]")
	}
	kind, known := stepKinds[v.list[0].name()]
	s.Kind, s.Key = kind, b.inTest(v.list[1].notation(b.compare))
	switch content := &v.list[2]; {
	case !known:
		return errors.New("must begin with r, w or append")
	case kind == txn.Append && b.model == RWRegister, kind == txn.Write && b.model == ListAppend:
		return fmt.Errorf("is not in the model %s: use --model txn", b.model)
	case kind == txn.Append:
		s.Value = txn.Text(content.notation(b.compare))
	case !content.isList() || b.model == RWRegister:
		s.Value = b.valueOf(content)
	case kind == txn.Write:
		return errors.New("writes a whole list: use --model rw-register")
	default:
		s.Kind, s.List = txn.ReadList, make([]string, len(content.list))
		for i := range s.List {
			s.List[i] = content.list[i].notation(b.compare)
		}
	}
	return nil
}

func (b *txnBuilder) valueOf(v *value) txn.Value {
	if v.isNothing() {
		return txn.Value{}
	}
	return txn.Text(v.notation(b.compare))
}
