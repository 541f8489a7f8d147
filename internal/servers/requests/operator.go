package requests

// The operator replaces one server at a time, as after the loss of its machine. It wipes a disk only when the cluster has
// confirmed the removal, so it never destroys a majority. It repeats each request until it knows the outcome.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Operator has the requests of the table [operator]. Each may be nil.
type Operator struct {
	Find, Remove, Add, Promote, Transfer, Snapshot *Request
}

// These are the operations of an operator.
const (
	ReplaceMember  = "replace-member"
	TransferLeader = "transfer-leader"
	TakeSnapshot   = "take-snapshot"
	SettleMembers  = "settle-members" // after the faults
)

// FewestToReplace is the smallest cluster in which the operator replaces a server. Of two members, the other one may never
// learn of a removal.
const FewestToReplace = 3

// Operations returns those that the operator can do during the faults.
func (o *Operator) Operations() (names []string) {
	for name, r := range map[string]*Request{ReplaceMember: o.Remove, TransferLeader: o.Transfer, TakeSnapshot: o.Snapshot} {
		if r != nil {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// hasNewIDs reports whether the cluster gives each new member an id of its own.
func (o *Operator) hasNewIDs() bool { return o.Remove.sends("${id}") }

type phase uint8

const (
	removing phase = iota
	adding
	promoting
)

// replacement is one that is under way.
type replacement struct {
	server    Server
	phase     phase
	oldID     string
	newID     string
	doubtful  bool // a request to remove it has an unknown outcome
	confirmed bool // such a request has succeeded
	unproven  bool // a response has called it missing, which a wrong request would get too
}

// attempt is a request of the operator with its response or its error.
type attempt struct{ Request, Server, Result string }

// mostAttempts bounds those in a report.
const mostAttempts = 50

// mostFinalReplacements ends the repetitions after the faults, if each removal has an unknown outcome at first.
const mostFinalReplacements = 3

// operating is what an operator remembers.
type operating struct {
	current *replacement
	oldIDs  []string // of the members that it has replaced; a server that lags can still list them
	// haunted is a server that a late request may still remove, because it has kept its id. No other one is replaced meanwhile.
	haunted string
	turn    int // of the servers that it asks

	hasRemoved        bool // the request remove is known to work
	hasAdded          bool // and so is add
	addDoubted        bool // the last add has ended with an error that the file lists under ok, or without an effect
	finalReplacements int
	attempts          []attempt // of this operation
	lastError         string    // of a request
}

// operate does an operation of the operator. It first goes on with a replacement.
func (c *client) operate(op operation, deadline time.Time) report {
	o, state := c.Operator, &c.operating
	server := c.server(op.Server)
	switch {
	case state.current != nil && op.Name != ReplaceMember && op.Name != SettleMembers:
		c.goOn(op, deadline)
		return c.busy()
	case state.current != nil:
	case op.Name == TakeSnapshot:
		return c.askAbout(o.Snapshot, op, server, server, "", deadline)
	case op.Name == TransferLeader:
		return c.transfer(op, server, deadline)
	case state.haunted != "":
		server = c.server(state.haunted)
		fallthrough
	case op.Name == ReplaceMember:
		if end := c.begin(op, server, deadline); state.current == nil {
			return end
		}
	default:
		return report{Is: answered}
	}
	end := c.goOn(op, deadline)
	isUnproven := state.current != nil && state.current.unproven
	switch {
	case !op.Final:
	case isUnproven && !o.hasNewIDs():
		return report{Is: answered, Answer: state.current.server.Name + " stays retired: its removal is not confirmed"}
	case isUnproven:
		return report{Is: failed, OwnError: true, Text: "no remove has succeeded, so check that request: " + state.lastError}
	case end.Is == answered && (state.current != nil || state.haunted != ""):
		return c.busy()
	}
	return end
}

// busy is the report of an operation that must wait for a replacement.
func (c *client) busy() report {
	text := "the operator is still replacing a server"
	if last := c.operating.lastError; last != "" {
		text += "; its last error: " + last
	}
	return report{Is: failed, Text: text}
}

func (c *client) transfer(op operation, to Server, deadline time.Time) report {
	id := ""
	if c.Operator.Transfer.sends("${id}") {
		var end report
		if id, end = c.find(op, to, c.another(to), deadline); id == "" {
			return lacking(end, to.Name+" is not among the members")
		}
	}
	return c.askAbout(c.Operator.Transfer, op, to, c.another(to), id, deadline)
}

// begin begins to replace a server, or returns why not.
func (c *client) begin(op operation, server Server, deadline time.Time) report {
	if len(c.asked()) < FewestToReplace {
		return report{Is: answered, Answer: "the cluster is too small"}
	}
	r := &replacement{server: server}
	if c.Operator.hasNewIDs() {
		var end report
		if r.oldID, end = c.find(op, server, c.another(server), deadline); r.oldID == "" || slices.Contains(c.operating.oldIDs, r.oldID) {
			return lacking(end, server.Name+" is not among the members: check the key json of find")
		}
	}
	c.operating.current = r
	c.order("retire", server)
	return report{Is: answered}
}

// goOn makes steps until the replacement is over, or the time. It has an answer if it has come further.
func (c *client) goOn(op operation, deadline time.Time) (end report) {
	const triesAtMost = 8
	r, pause := c.operating.current, time.Until(deadline)/triesAtMost
	before := r.phase
	for c.operating.current != nil && time.Until(deadline) > 0 {
		if end = c.advance(r, op, deadline); end.Is == answered {
			continue
		} else if time.Until(deadline) < 2*pause {
			break
		}
		time.Sleep(pause)
	}
	if end.Is == answered || r.phase > before && !op.Final {
		return report{Is: answered, Server: end.Server, Answer: c.progressOf(r)}
	}
	end.Text = fmt.Sprintf("to %s %s: %s", [...]string{removing: "remove", adding: "add", promoting: "promote"}[r.phase], r.server.Name, end.Text)
	return lacking(end, "")
}

func (c *client) progressOf(r *replacement) string {
	switch {
	case c.operating.current != nil:
		return r.server.Name + [...]string{removing: " is still a member", adding: " is removed", promoting: " is added"}[r.phase]
	case c.operating.haunted != "":
		return r.server.Name + " is replaced, but a late request may remove it again"
	}
	return r.server.Name + " is replaced"
}

// advance tries to end the phase of a replacement.
func (c *client) advance(r *replacement, op operation, deadline time.Time) report {
	o, through := c.Operator, c.another(r.server)
	end := report{Is: answered}
	switch {
	case r.phase == removing:
		return c.remove(r, op, through, deadline)
	case r.phase == adding && o.hasNewIDs():
		return c.addWithNewID(r, op, through, deadline)
	case r.phase == adding && o.Add != nil:
		end = c.askAbout(o.Add, op, r.server, through, "", deadline)
		c.operating.addDoubted = end.last.isError()
		if end.Is == answered && o.Find != nil && !c.operating.hasAdded {
			c.operating.hasAdded = c.getsListed(r.server, op, Server{Name: end.Server}, deadline)
			c.operating.addDoubted = !c.operating.hasAdded
		}
	case r.phase == adding: // the server joins by itself
		if r.newID, end = c.find(op, r.server, through, deadline); r.newID == "" {
			return lacking(end, "it has not joined yet")
		}
		end = c.askAllFor(r.newID, r.server, op, deadline) // a server that lags still lists the old member
	case o.Promote != nil:
		end = c.askAbout(o.Promote, op, r.server, through, r.newID, deadline)
	}
	if end.Is == answered && r.phase == promoting {
		c.finish(r)
	} else if end.Is == answered {
		r.phase = promoting
	}
	return end
}

func (c *client) remove(r *replacement, op operation, through Server, deadline time.Time) report {
	end := c.askAbout(c.Operator.Remove, op, r.server, through, r.oldID, deadline)
	isRefused := end.Is == failed && c.Operator.Remove.meaning(end.last) == Refused
	isListedError := end.last.isError()
	isMissing := end.Is == answered && (c.Operator.Remove.meaning(end.last) == Missing || isListedError)
	r.confirmed, r.doubtful = end.Is == answered && !isMissing, r.doubtful || end.Is == unknown
	isGone := r.confirmed || isMissing && (r.doubtful || c.operating.haunted != "") // or else the request may have a wrong path
	if isMissing && isGone && c.doubtsRemove() && !c.Operator.hasNewIDs() {         // addWithNewID has its own proof
		isGone = c.isUnlisted(r.server, op, through, deadline)
		r.unproven = true
	}
	if r.confirmed && c.isStillListed(r.server, op, Server{Name: end.Server}, deadline) {
		r.confirmed, r.doubtful, r.unproven = false, true, true
		return lacking(end, "find still lists it")
	}
	if r.confirmed || isGone && !c.Operator.hasNewIDs() {
		c.operating.hasRemoved = true
		r.unproven = false
	}
	if isMissing && !isGone {
		end = lacking(end, "its removal is not confirmed")
	}
	if !isGone && r.doubtful && c.Operator.hasNewIDs() {
		id, found := c.find(op, r.server, through, deadline)
		isGone = found.Is == answered && id == ""
	}
	if end.Advice != "" && !end.last.asksForLogin() {
		end.Advice = "No rule covers this answer. If it means that the cluster keeps this member, list it under refused for remove; if the member is gone, under missing"
	}
	switch {
	case !isGone && (isRefused || !r.doubtful && c.operating.haunted == ""):
		c.operating.current = nil
		c.order("reinstate", r.server)
		if c.operating.haunted != "" && c.final { // the refusal shows that no late request has removed it
			c.operating.haunted = ""
			c.orderRejoined(r.server)
		}
		return end
	case !isGone:
		return end
	case c.Operator.hasNewIDs():
		c.order("stop", r.server)
	default:
		c.order("rejoin", r.server)
	}
	r.phase = adding
	return report{Is: answered, Server: end.Server}
}

// doubtsRemove reports whether the request remove may be wrong.
func (c *client) doubtsRemove() bool { return !c.operating.hasRemoved }

// isStillListed checks the first removal by name with the request find. A server may respond to a wrong path with a success.
func (c *client) isStillListed(member Server, op operation, at Server, deadline time.Time) bool {
	if c.Operator.Find == nil || c.Operator.hasNewIDs() || !c.doubtsRemove() {
		return false
	}
	id, _ := c.find(op, member, at, deadline)
	return id != ""
}

// getsListed waits a little for a new member, because a server may respond before the change takes effect.
func (c *client) getsListed(member Server, op operation, at Server, deadline time.Time) bool {
	const tries = 4
	pause := time.Until(deadline) / (2 * tries)
	for range tries {
		if id, _ := c.find(op, member, at, deadline); id != "" {
			return true
		}
		time.Sleep(pause)
	}
	c.operating.lastError = "add has succeeded, but find does not list " + member.Name
	return false
}

// isUnlisted reports whether a server lists itself, which shows that the request find works, and does not list a member.
func (c *client) isUnlisted(member Server, op operation, at Server, deadline time.Time) bool {
	if c.Operator.Find == nil {
		return false
	}
	own, _ := c.find(op, at, at, deadline)
	id, end := c.find(op, member, at, deadline)
	return own != "" && end.Is == answered && id == ""
}

// addWithNewID starts the new member when all others know it, because it may ask any of them for its id.
func (c *client) addWithNewID(r *replacement, op operation, through Server, deadline time.Time) report {
	id, end := c.find(op, r.server, through, deadline)
	if end.Is != answered {
		return end
	}
	r.unproven = id == r.oldID && c.doubtsRemove()
	switch {
	case id == r.oldID && !r.confirmed:
		r.phase = removing
		return lacking(end, "it is still a member")
	case id == r.oldID, slices.Contains(c.operating.oldIDs, id):
		return lacking(end, through.Name+" still lists the old member")
	case id == "":
		return lacking(c.askAbout(c.Operator.Add, op, r.server, through, "", deadline), "it is not among the members yet")
	}
	end = c.askAllFor(id, r.server, op, deadline)
	if end.Is == answered {
		r.phase, r.newID = promoting, id
		c.order("rejoin", r.server)
	}
	return end
}

// askAllFor has an answer if all other servers list a member with an id.
func (c *client) askAllFor(id string, member Server, op operation, deadline time.Time) report {
	last := report{Is: answered}
	for _, other := range c.others(member) {
		known, end := c.find(op, member, other, deadline)
		if isDown := op.Final && end.Is == failed && end.last == (answer{}); known == id {
			last = end
		} else if !isDown {
			return lacking(end, other.Name+" does not know the new member yet")
		}
	}
	return last
}

func (c *client) finish(r *replacement) {
	state := &c.operating
	state.current, state.oldIDs = nil, append(state.oldIDs, r.oldID)
	if c.final {
		state.finalReplacements++
	}
	isCertain := c.Operator.hasNewIDs() || !r.doubtful && (state.haunted == "" || c.final)
	if isCertain || state.finalReplacements >= mostFinalReplacements {
		state.haunted = ""
		c.orderRejoined(r.server)
	} else {
		state.haunted = r.server.Name
	}
}

// orderRejoined ends a replacement. It is evidence only if add has had a real success, which a wrong path never has.
func (c *client) orderRejoined(server Server) {
	if c.operating.addDoubted {
		c.order("presumed", server)
	} else {
		c.order("rejoined", server)
	}
}

// find returns the id of a member, or "" if the answer of a server lacks it.
func (c *client) find(op operation, member, at Server, deadline time.Time) (id string, end report) {
	request := *c.Operator.Find
	request.Field = ""
	if end = c.askAbout(&request, op, member, at, "", deadline); end.Is != answered {
		return "", end
	}
	op.values = c.valuesOf(member, "")
	field := op.fillPath(c.Operator.Find.Field)
	if ids, _ := valuesAt(end.last.text, field); len(ids) == 1 {
		id = ids[0]
	}
	return id, end
}

// askAbout sends a request whose placeholders stand for a member.
func (c *client) askAbout(r *Request, op operation, member, at Server, id string, deadline time.Time) report {
	op.Server, op.values = at.Name, c.valuesOf(member, id)
	end := c.ask(*r, op, deadline)
	request, _ := op.fill(strings.Join(r.Words, " "), asItIs) // Check has seen it
	last, state := attempt{Request: request, Server: end.Server, Result: cmp.Or(end.Response, end.Text)}, &c.operating
	if len(state.attempts) < mostAttempts {
		state.attempts = append(state.attempts, last)
	}
	if end.Is != answered || end.last.isError() {
		state.lastError = fmt.Sprintf("%s at %s got %s", last.Request, last.Server, last.Result)
	}
	return end
}

func (c *client) valuesOf(member Server, id string) map[string]string {
	values := map[string]string{}
	maps.Copy(values, member.Values)
	values["id"] = id
	return values
}

func (c *client) others(than Server) []Server {
	return slices.DeleteFunc(c.asked(), func(s Server) bool { return s.Name == than.Name })
}

// another returns the other servers in turn.
func (c *client) another(than Server) Server {
	others := c.others(than)
	if len(others) == 0 {
		return than
	}
	c.operating.turn++
	return others[c.operating.turn%len(others)]
}

// lacking returns the report of an operation that has not come to its end. why is for a request that has succeeded.
func lacking(end report, why string) report {
	if end.Is == answered {
		end.Text = fmt.Sprintf("%s; %s answers %v", why, end.Server, end.last)
	}
	end.Is, end.Answer = failed, nil
	return end
}
