package simclient

// Other returns the second key of put-both and get-put, and the value that put-both writes to it.
// A get-put reads that key, writes op.Value to op.Key, and returns what it has read.
func Other(op Op) (key, value string) { return input(op, "other"), input(op, "other_value") }

// Row is an element of a listing. A scan returns a []Row, a map[string]string, or only the values as a []string.
type Row struct{ Key, Value string }

// Step is a read or a write in a transaction. The Value "" stands for a missing key, so its write is a delete.
type Step struct {
	Write      bool
	Key, Value string
}

// Steps returns what the operation txn must do in one transaction. Set the Value of each read, and return the list.
// If the transaction aborts, return a NoEffect error.
func Steps(op Op) []Step {
	var in struct{ Steps []Step }
	inputs(op, &in)
	return in.Steps
}

// SetSteps replaces the Steps of a txn with your own, on any keys. Call it before you send a write, again if the list grows.
// Each written value must be new: op.Value, or op.Value with "-" and any suffix.
func SetSteps(op Op, steps []Step) { report(op, struct{ Steps []Step }{steps}) }
