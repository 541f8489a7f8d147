package workload

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/raft/client"
	"raftsim/raft/statemachine"
	"raftsim/sim"
)

// Custom is a user-defined application: a state machine, the operations that clients choose from,
// and the model that judges the answers. All fields but Upgrades are required (see Validate). A
// Custom must not change while it is in use. Its functions must depend only on their arguments.
type Custom struct {
	AppName string // one word of letters, digits, '-', '_' and '.'
	Machine func() statemachine.StateMachine
	Choices []Choice
	Model   checker.Model // checker.PorcupineModel converts a Porcupine model
	// Upgrades are later versions of Machine. Servers change to them, and back, when they restart,
	// see Versioned.
	Upgrades []func() statemachine.StateMachine
}

// Choice is an operation of a Custom application.
type Choice struct {
	Text   string // as in seed files: "add", "read"; must be unique, see Validate for its format
	Weight uint64 // how often it is chosen, relative to the others
	Write  bool   // the operation changes the state; required for one choice
	// Read means that the operation changes nothing, and that the machine also answers its command
	// as a query (statemachine.Reader), with the same result as through the log. The operation is
	// then sent as all kinds of reads that have a weight in the options (workload.read_leader and
	// so on). Each answer is checked against the guarantee of its kind.
	Read bool
	// Command appends the command to dst and returns it with the model's input.
	Command func(dst []byte, client, seq uint64) (command []byte, input any)
	// CommandAfter replaces Command for an operation that depends on earlier responses, such as the acknowledgement
	// of a job. It also gets the outputs that this client has received, the newest last, and must not change them.
	CommandAfter func(dst []byte, client, seq uint64, outputs []any) (command []byte, input any)
	// Output converts a result into the model's output. It returns an error if the result is
	// invalid. A nil output means that the client got no response, so the model cannot check it.
	Output func(result []byte) (any, error)
}

func (c *Choice) command(dst []byte, client, seq uint64, outputs []any) (command []byte, input any) {
	if c.CommandAfter != nil {
		return c.CommandAfter(dst, client, seq, slices.Clip(outputs))
	}
	return c.Command(dst, client, seq)
}

// Name implements Application.
func (a *Custom) Name() string { return a.AppName }

// NewMachine implements Application.
func (a *Custom) NewMachine() statemachine.StateMachine { return a.Machine() }

// Versions implements Versioned.
func (a *Custom) Versions() int { return 1 + len(a.Upgrades) }

// NewMachineOf implements Versioned.
func (a *Custom) NewMachineOf(version int) statemachine.StateMachine {
	if version == 1 {
		return a.Machine()
	}
	return a.Upgrades[version-2]()
}

// AppendChoice implements Application.
func (a *Custom) AppendChoice(dst []byte, choice int64) []byte {
	at, read := parted(choice)
	if at < 0 || at >= len(a.Choices) {
		return append(dst, "none"...)
	}
	return append(append(dst, a.Choices[at].Text...), suffix(read)...)
}

// ParseChoice implements Application.
func (a *Custom) ParseChoice(s string) (int64, error) {
	for i := range a.Choices {
		rest, ok := strings.CutPrefix(s, a.Choices[i].Text)
		for read := client.ReadLog; ok && read <= client.ReadSequential; read++ {
			if rest == suffix(read) && (read == client.ReadLog || a.Choices[i].Read) {
				return joined(i, read), nil
			}
		}
	}
	return 0, fmt.Errorf("%q is not an operation of application %s", s, a.AppName)
}

// CheckChoice implements Application.
func (a *Custom) CheckChoice(_ Plan, choice int64) error {
	at, read := parted(choice)
	if at < 0 || at >= len(a.Choices) || read > client.ReadSequential || read != client.ReadLog && !a.Choices[at].Read {
		return fmt.Errorf("application %s has no choice %d", a.AppName, choice)
	}
	return nil
}

// NewSession implements Application.
func (a *Custom) NewSession() Session { return &customSession{app: a} }

type customSession struct {
	app          *Custom
	plan         Plan
	weights      uint64
	readers      []int    // indexes of the choices with Read
	seen         []uint64 // by client: the highest log index in any answer
	history      []checker.GenericOperation
	notes        []customNote // of the history's operations
	last         []int        // by client: position of its last operation, -1 if it has none
	outputs      [][]any      // by client: see Choice.CommandAfter
	clocksBroken bool
	clock        uint64 // orders invocations and answers more finely than steps
	count        Operations
}

// customNote has further data about an operation of the history.
type customNote struct {
	choice   int64
	begun    uint64 // step of the invocation
	step     uint64 // step of the answer, or of the invocation while there is no answer
	earlier  []any  // the outputs that its client had at the invocation
	executed bool
	answer   []byte // result of the first execution
	outside  outside
}

// Reset implements Session.
func (s *customSession) Reset(p Plan) error {
	weights, err := s.app.check()
	if err != nil {
		return err
	}
	s.weights, s.plan, s.clocksBroken = weights, p, false
	s.readers, s.seen = s.readers[:0], s.seen[:0]
	for i := range s.app.Choices {
		if s.app.Choices[i].Read {
			s.readers = append(s.readers, i)
		}
	}
	s.history, s.notes, s.clock, s.count = s.history[:0], s.notes[:0], 0, Operations{}
	s.last, s.outputs = s.last[:0], make([][]any, p.Clients+1)
	for range p.Clients + 1 {
		s.last, s.seen = append(s.last, -1), append(s.seen, 0)
	}
	return nil
}

// Draw implements Session.
func (s *customSession) Draw(w *sim.Words) int64 {
	at := w.Below(s.weights)
	for i := range s.app.Choices {
		weight := s.app.Choices[i].Weight
		if at < weight && s.app.Choices[i].Read {
			return joined(i, s.plan.Reads.draw(w))
		} else if at < weight {
			return joined(i, client.ReadLog)
		}
		at -= weight
	}
	panic("workload: the weights of the choices do not add up")
}

// Calm implements Session.
func (s *customSession) Calm(client, k uint64) int64 {
	return 1 + int64((client+k)%uint64(len(s.app.Choices)))
}

// Lapse implements Session.
func (s *customSession) Lapse(int64) time.Duration { return 0 }

// Chosen implements Session.
func (s *customSession) Chosen(uint64, int64) {}

// Invoke implements Session.
func (s *customSession) Invoke(client, seq uint64, choice int64, step uint64, dst []byte) (command []byte, err error) {
	if err := s.app.CheckChoice(Plan{}, choice); err != nil {
		return nil, err
	}
	at, read := parted(choice)
	c := &s.app.Choices[at]
	defer s.guard(&err, "Command", c)
	command, input := c.command(dst, client, seq, s.outputs[client])
	s.clock++
	s.last[client] = len(s.history)
	s.history = append(s.history, checker.GenericOperation{Client: client, Seq: seq, Input: input, Invoke: s.clock, Return: checker.NoReturn})
	s.notes = append(s.notes, customNote{choice: choice, begun: step, step: step, earlier: s.outputs[client], outside: s.asks(client, read)})
	s.count.Invoked++
	return command, nil
}

// Complete implements Session.
func (s *customSession) Complete(client, seq, step, index uint64, result []byte) error {
	s.count.Completed++
	at := s.find(client, seq)
	if at < 0 {
		return fmt.Errorf("workload: c%d#%d completed but was never invoked", client, seq)
	}
	output, err := s.output(at, result)
	if errors.As(err, new(*ApplicationError)) {
		return err
	} else if err != nil {
		return &senseless{s.operationName(at), fmt.Errorf("%s: answer %x: %w", s.Describe(nil, client, seq), result, err)}
	}
	s.clock++
	s.history[at].Output, s.history[at].Return = output, s.clock
	s.notes[at].step = step
	s.outputs[client] = append(s.outputs[client], output)
	s.answered(client, at, index)
	return nil
}

// senseless is the error of an answer that Output refuses.
type senseless struct {
	operation string
	error
}

// Mark returns the mark of the violation.
func (e *senseless) Mark() string { return e.operation }

// Unwrap returns the error with the answer.
func (e *senseless) Unwrap() error { return e.error }

// output converts an answer with the application's Output.
func (s *customSession) output(at int, result []byte) (output any, err error) {
	place, _ := parted(s.notes[at].choice)
	c := &s.app.Choices[place]
	defer s.guard(&err, "Output", c)
	return c.Output(result)
}

// guard turns a panic of a choice's function into an error.
func (s *customSession) guard(err *error, function string, c *Choice) {
	if p := recover(); p != nil {
		*err = &ApplicationError{s.app.AppName, fmt.Sprintf("%s of choice %q panicked: %v", function, c.Text, p)}
	}
}

// Executed implements Executor. It does not compare the results of different servers, because
// another judge compares the hashes of their states.
func (s *customSession) Executed(client, seq uint64, result []byte) {
	if at := s.find(client, seq); at >= 0 && !s.notes[at].executed {
		s.notes[at].executed = true
		s.notes[at].answer = append([]byte(nil), result...)
	}
}

// Interpret implements Interpreter.
func (s *customSession) Interpret(dst []byte, client, seq uint64, result []byte) []byte {
	if at := s.find(client, seq); at >= 0 {
		if output, err := s.output(at, result); err == nil {
			return fmt.Appendf(dst, "%v", output)
		}
	}
	return dst
}

// find returns the position of an operation in the history, or -1. It searches from the client's
// last operation backwards.
func (s *customSession) find(client, seq uint64) int {
	if int(client) >= len(s.last) {
		return -1
	}
	for at := s.last[client]; at >= 0; at-- {
		if o := &s.history[at]; o.Client == client && o.Seq <= seq {
			if o.Seq == seq {
				return at
			}
			break
		}
	}
	return -1
}

// Abandon implements Session.
func (s *customSession) Abandon(_, _ uint64, _ uint64) { s.count.Abandoned++ }

// Operations implements Session.
func (s *customSession) Operations() Operations { return s.count }

// Describe implements Session.
func (s *customSession) Describe(dst []byte, client, seq uint64) []byte {
	dst = fmt.Appendf(dst, "c%d#%d", client, seq)
	if at := s.find(client, seq); at >= 0 {
		dst = s.app.AppendChoice(append(dst, ' '), s.notes[at].choice)
	}
	return dst
}
