package requests

import (
	"fmt"
	"time"
)

// Step makes the program send one request, print its answer or its error, and exit.
type Step struct {
	Request Request
	Server  string
	Timeout time.Duration
}

// These are the exit codes of a step without success.
const (
	StepFailed     = 1
	StepUnanswered = 3 // the request may have got there, and no answer has come back
	StepUnclear    = 4 // no rule says that the answer means no effect
	StepOwnError   = 5 // see OwnError
)

// doStep returns the exit code.
func (c *client) doStep() int {
	end := c.ask(c.Step.Request.asPreparation(), operation{Server: c.Step.Server, values: c.Values}, time.Now().Add(c.Step.Timeout))
	if end.Is == answered {
		fmt.Println(end.last.text)
		return 0
	}
	fmt.Println(end.Text)
	switch {
	case end.OwnError:
		return StepOwnError
	case end.Is != unknown:
		return StepFailed
	case end.last == answer{}:
		return StepUnanswered
	}
	return StepUnclear
}
