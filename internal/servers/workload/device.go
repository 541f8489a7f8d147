package workload

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/linux"
	"raftsim/internal/run/stage"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/judge"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

const (
	clientPath     = "/dev/raftsim"
	antithesisPath = "/dev/antithesis"
	// Env belongs into the environment of every process. It makes the Antithesis SDK report to the workload.
	Env = "ANTITHESIS_SDK_LOCAL_OUTPUT=" + antithesisPath

	version = 2        // of the messages of package simclient
	maxLine = 32 << 20 // bytes of a message
)

// Open opens a device for a process. It returns nil if the path is not one of the workload. A read of a
// device always has its reply. The engine must let ftruncate succeed on it, which the Antithesis SDK calls.
func (w *Workload) Open(proc sim.ProcID, path string) linux.Description {
	d := &device{workload: w, proc: proc}
	switch path {
	case clientPath:
		d.take = d.answer
	case idlePath:
		return w.openIdle(proc)
	case antithesisPath:
		d.take = func(line []byte) { checkOf[*assertionCheck](w.checks).antithesis(proc, line) }
	default:
		return nil
	}
	return d
}

// device takes lines from a process.
type device struct {
	workload *Workload
	proc     sim.ProcID
	take     func(line []byte)
	in, out  []byte
	client   *client      // after the process has called simclient.Run
	bulk     *bulk.Writer // likewise
	main     *device      // whose messages this one continues; only for idlePath

	lines       int  // that the process has written
	owesOutcome bool // of an operation
	responder   responder
	pause       pause
	pending     *judge.Started // the last one, if the run has a Diversion
}

// Write implements linux.Description.
func (d *device) Write(p []byte) (int, linux.Errno) {
	for rest := p; len(rest) > 0; {
		part, after, whole := bytes.Cut(rest, []byte("\n"))
		if d.in, rest = append(d.in, part...), after; len(d.in) > maxLine {
			d.workload.misuse(d.proc, "reports more than %d MiB at once: make the response or the details shorter", maxLine>>20)
			d.in = nil
			return 0, linux.EINVAL
		}
		if whole {
			d.take(d.in)
			d.in = d.in[:0]
		}
	}
	return len(p), 0
}

// Room returns how many bytes Write takes without an error. It spares the process a wait for the result.
func (d *device) Room() int { return maxLine - len(d.in) }

// Read implements linux.Description.
func (d *device) Read(p []byte) (int, linux.Errno) {
	n := copy(p, d.out)
	d.out, d.pause.length = d.out[n:], 0
	return n, 0
}

// Stat implements linux.Description.
func (d *device) Stat() linux.Stat {
	return linux.Stat{Volume: linux.Devices, Mode: linux.ModeDevice | 0o666, Links: 1}
}

// Close implements linux.Description. An operation under way keeps its unknown outcome. The next process of
// the machine goes on where this one has ended.
func (d *device) Close() {}

// answer takes a message, and prepares the reply.
func (d *device) answer(line []byte) {
	w, main := d.workload, cmp.Or(d.main, d)
	main.lines++
	r, err := main.replyTo(line)
	if err != nil {
		w.misuse(d.proc, "writes %#.120q to %s as its line %d: %.200v. See %s", line, clientPath, main.lines, err, formatPage)
	}
	if w.mistake != nil {
		// The program sleeps until the run has ended. If it got an error, its exit would look like a failure.
		r = messages.Reply{Wait: time.Hour}
	}
	d.notePause(r)
	d.out = append(r.AppendTo(d.out), '\n')
}

// replyTo returns an error if the line is not a right message.
func (d *device) replyTo(line []byte) (messages.Reply, error) {
	m, err := messages.Parse(line)
	if mask := d.workload.config.Mask; mask != nil {
		m = masked(m, mask)
	}
	d.pause.take(&m)
	switch {
	case d.workload.mistake != nil:
		return messages.Reply{}, nil
	case m.Version > version:
		return messages.Reply{}, fmt.Errorf("that is the format of another release: use Version %d, or the simclient that came with this simrun", version)
	case err != nil:
		return messages.Reply{}, err
	case m.Version == 1:
		return d.handleVersion1(&m), nil
	case m.Version != version:
		return messages.Reply{}, fmt.Errorf(`each message needs "Version":%d`, version)
	}
	if err := d.checkFormat(&m); err != nil {
		return messages.Reply{}, err
	}
	if server := cmp.Or(m.Server, d.responder.server); server != "" {
		m.Server = d.serverNamed(server)
	}
	r := d.handle(&m)
	if r.Op != nil {
		d.owesOutcome, d.responder = true, responder{operation: r.Op.Number}
	} else if r.Wait != 0 || r.Judge {
		d.owesOutcome = false
	}
	return r, nil
}

// masked returns a message whose texts lack the values of the user's variables. Its answer stays, because checks compare that.
func masked(m messages.Message, mask *variables.Mask) messages.Message {
	m.Name, m.Text, m.Response, m.Advice = mask.Text(m.Name), mask.Text(m.Text), mask.Text(m.Response), mask.Text(m.Advice)
	for i, request := range m.Requests {
		m.Requests[i] = mask.Text(request)
	}
	for i, attempt := range m.Attempts {
		m.Attempts[i].Request, m.Attempts[i].Result = mask.Text(attempt.Request), mask.Text(attempt.Result)
	}
	for i, redirect := range m.Redirects {
		m.Redirects[i].Answer, m.Redirects[i].Location = mask.Text(redirect.Answer), mask.Text(redirect.Location)
	}
	mask.Fields(&m)
	return m
}

func (d *device) handle(m *messages.Message) messages.Reply {
	r := d.dispatch(m)
	if d.workload.config.Diversion != nil {
		r.Op = d.divert(m, r.Op)
	}
	return r
}

// divert takes a message of a client and its next operation, or nil. It returns the operation that the client gets.
func (d *device) divert(m *messages.Message, next *messages.Op) *messages.Op {
	w := d.workload
	if d.pending != nil && m.Is == "ok" {
		w.config.Diversion.Responded(*d.pending, m.Answer)
	}
	if next == nil {
		return nil
	}
	d.pending = new(judge.StartOf(*next, w.Now()))
	if !w.config.Diversion.Diverts(*d.pending) {
		return next
	}
	diverted := *next
	diverted.Key = history.KeyName(w.config.Keys)
	return &diverted
}

func (d *device) dispatch(m *messages.Message) messages.Reply {
	w, c := d.workload, d.client
	busy := c != nil && c.current != nil
	judges := c != nil && w.Own.Judges(c.proc)
	for _, ch := range w.checks {
		if ch.takeMessage(d.proc, m) {
			return messages.Reply{}
		}
	}
	switch {
	case m.Is == "servers":
		return messages.Reply{Servers: workplan.HostNames(w.config.Servers)}
	case m.Is == "retired":
		return messages.Reply{Servers: workplan.HostNames(w.retiredServers())}
	case m.Is == "faults":
		return messages.Reply{Faults: w.config.Cluster.StruckFamilies()}
	case isAction(m.Is):
		w.order(d.proc, m)
		return messages.Reply{}
	case m.Is == "responded":
		d.takeResponder(m)
		return messages.Reply{}
	case m.Is == "mistake" && w.Bulk.TriesLarge(d.proc):
		return w.Bulk.Serve(d.bulk, m)
	case m.Is == "mistake" && bulk.IsClient(d.proc):
		w.misuse(d.proc, "%.500s. This client makes bulk writes to further keys: bulk_writes = 0 under [snapshots] turns them off", sim.Printable(m.Text))
	case m.Is == "mistake":
		w.misuse(d.proc, "%.500s", sim.Printable(m.Text))
	case bulk.IsClient(d.proc):
		if m.Is == "run" {
			d.bulk = cmp.Or(w.Bulk.Attach(d.proc), d.bulk)
		}
		return w.Bulk.Serve(d.bulk, m)
	case m.Is == "inputs", m.Is == "results":
		if c == nil {
			return messages.Reply{}
		}
		return c.exchangeExtras(m)
	case d.proc == workplan.Inspector:
		return w.Replicas.inspect(m)
	case m.Is == "run":
		d.run(m)
	case m.Is == "ok" && busy:
		c.complete(m)
	case m.Is == "failed" && busy:
		c.abandon(history.Failed, m)
	case m.Is == "unknown" && busy:
		c.current.Tried = m.Answer
		c.abandon(history.Unknown, m)
	case (m.Is == "accepted" || m.Is == "rejected" || m.Is == "undecided") && judges:
		w.Own.takeVerdict(m)
		if m.More {
			return messages.Reply{}
		}
	case m.Is != "next" || c == nil || busy:
		w.misuse(d.proc, "writes %.40q to %s out of turn, as its line %d. See %s", m.Is, clientPath, d.lines, formatPage)
	}
	if w.mistake != nil {
		return messages.Reply{}
	}
	return d.client.instruct()
}

// run takes the first message of simclient.Run.
func (d *device) run(m *messages.Message) {
	w, id := d.workload, int(d.proc)-int(stage.ClientBase)
	missing := -1
	if c := w.clientOf(d.proc); c != nil {
		for at, v := range slices.Backward(w.Plan.Verbs) {
			if (w.Plan.Chooses(c.kind, at) || slices.Contains(c.kind.Final, at)) && !slices.Contains(m.Operations, v.Name) {
				missing = at
			}
		}
	}
	switch {
	case id < 1 || id > len(w.clients):
		w.misuse(d.proc, "calls simclient.Run, but only a client may: a server may call Assert and Milestone")
	case d.client != nil:
		w.misuse(d.proc, "calls simclient.Run twice: for more operations at a time, raise the number of clients in %s", w.config.File)
	case missing >= 0:
		w.misuse(d.proc, "has no function for the operation %s: add one, or list only the others in workload.operations of %s", w.Plan.Verbs[missing].Name, w.config.File)
	case id == 1 && w.Plan.Model == workplan.OwnModel && !m.Judge:
		w.misuse(d.proc, "has no Judge, so nothing would check the model own: set Judge in simclient.Client, or pass judge to simclient.run")
	default:
		c := &w.clients[id-1]
		d.client, c.device, c.ran = c, d, true
		if c.current != nil {
			c.abandon(history.Unknown, &messages.Message{Text: "the process of the client has ended"})
		}
		w.Own.takeStart(c, m.Judge)
	}
}
