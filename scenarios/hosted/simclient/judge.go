package simclient

import (
	"encoding/json"
	"reflect"
	"sort"
	"time"
)

// Record is an operation that has ended, for Client.Judge. An operation without effect has no record.
type Record struct {
	Op
	// Call and Return order the beginnings and ends of all operations. They are no times. With Unknown,
	// Return is after all calls and answers.
	Call, Return int64
	Unknown      bool            // the operation may have taken effect or not
	Answer       json.RawMessage // null with Unknown
	Error        string          // with Unknown: the text of the error; "" if the operation is still under way
	Attempt      json.RawMessage // with Unknown: what the client gave to Partial; otherwise empty
	// Began and Ended are the true times since the start of the run, which no fault of a clock changes. With
	// Unknown, Ended is when the client gave up, or else the time of the verdict. The effect may come later.
	Began, Ended time.Duration
}

// Porcupine returns a Client.Judge that checks the history against any porcupine.Model. This package does not
// import Porcupine, so the program passes the function of its own version:
//
//	Judge: simclient.Porcupine(porcupine.CheckOperations, model, func(r simclient.Record) (input, output any) {
//		return r.Op, r
//	})
//
// convert returns what the step function of the model takes. That function must accept any outcome of a
// record with Unknown. The error names the first answer after which there is no legal order.
func Porcupine[Model, Operation any](check func(Model, []Operation) bool, model Model, convert func(Record) (input, output any)) func([]Record) error {
	// legal checks the history as it was at a moment.
	legal := func(history []Record, moment, end int64) bool {
		var all []Operation
		for _, r := range history {
			if r.Call > moment {
				continue
			}
			if r.Return > moment {
				r.Unknown, r.Answer, r.Return = true, json.RawMessage("null"), end
			}
			var o Operation
			input, output := convert(r)
			fields := reflect.ValueOf(&o).Elem()
			fields.FieldByName("Input").Set(reflect.ValueOf(&input).Elem())
			fields.FieldByName("Output").Set(reflect.ValueOf(&output).Elem())
			fields.FieldByName("Call").SetInt(r.Call)
			fields.FieldByName("Return").SetInt(r.Return)
			all = append(all, o)
		}
		return check(model, all)
	}
	return func(history []Record) error {
		var end int64
		for _, r := range history {
			if r.Return > end {
				end = r.Return
			}
		}
		if legal(history, end, end) {
			return nil
		}
		moment := int64(sort.Search(int(end), func(i int) bool { return !legal(history, int64(i), end) }))
		var wrong []Record
		for _, r := range history {
			if r.Return == moment && !r.Unknown {
				wrong = append(wrong, r)
			}
		}
		return Contradiction("the operations have no legal order", wrong...)
	}
}
