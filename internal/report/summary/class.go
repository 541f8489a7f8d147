package summary

// Class says what the failure of a Go test needs. The worst one has the lowest number. Other findings have 0.
type Class uint8

// These are all classes.
const (
	Rule      Class = iota + 1 // a state that a Raft has reported breaks a rule
	Crash                      // each other failure that is not an assertion
	Order                      // it needs no long delay, or only that a goroutine is overtaken
	Unsettled                  // the experiments have shown no other class
	Clock                      // code reads the clock during delays, or they outlast a timer of the tested code
	Timing                     // delays outlast a sleep or a timeout of the test
	Always
	Limit // it comes in each seed, after the simulator has refused something
)

var classes = [...]struct{ name, heading string }{
	Rule:      {"rule", "Violations of Raft's rules"},
	Crash:     {"crash", "Panics, data races, deadlocks and exits"},
	Order:     {"order", "Failures that need only an order of goroutines, or random inputs"},
	Unsettled: {"unsettled", "Failures that the experiments could not settle"},
	Clock:     {"clock", "Failures that depend on the clock, or on a timer of the tested code"},
	Timing:    {"timing", "Delays that outlast a sleep or timeout of the test (--allow-timing)"},
	Always:    {"always", "Tests that fail in every seed"},
	Limit:     {"limit", "Tests that need something that the simulator lacks"},
}

// String returns the name in JSON and JUnit.
func (c Class) String() string { return classes[c].name }

// Diagnosis is the result of the experiments with one failure.
type Diagnosis struct {
	Class  Class
	Test   string // it may be ""
	Wait   string // for Timing: the place of the sleep or timeout
	Reason string // for people; "" for Rule and Crash

	IsCutShort bool // the experiments have not come to their end, so the class may be another one
}

// WithoutDelay is a reason for the class Order.
const WithoutDelay = "it fails without a delay"

// String returns the class with its reason.
func (d Diagnosis) String() string {
	if d.Reason == "" {
		return d.Class.String()
	}
	return d.Class.String() + ": " + d.Reason
}

func (f Finding) heading() string {
	if f.Class != 0 {
		return classes[f.Class].heading
	}
	return f.Harm.String()
}
