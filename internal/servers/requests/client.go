package requests

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"time"
)

// These are the outcomes of an operation, as the simulator names them.
const (
	answered = "ok"
	failed   = "failed" // without effect
	unknown  = "unknown"
)

// report is how an operation has ended.
type report struct {
	Is     string
	Answer any    `json:",omitempty"`
	Text   string `json:",omitempty"` // the error; or the error that a rule has turned into the answer "missing"
	Server string `json:",omitempty"` // the last one that was asked
	Advice string `json:",omitempty"` // if no rule covers the answer

	Redirects  []redirect `json:",omitempty"` // those that the client has followed
	Response   string     `json:",omitempty"` // the last one
	OwnError   bool       `json:",omitempty"` // the client or its table may have caused the error
	Undeclared bool       `json:",omitempty"` // only a rule could tell whether the response is an error or a wrong value
	Operator   bool       `json:",omitempty"` // the report is that of the operator
	Attempts   []attempt  `json:",omitempty"` // of the operator

	last    answer // the zero value if none has come
	results Results
}

// client carries out operations, one at a time.
type client struct {
	Table
	setUp         int // how many requests of Setup have succeeded, with HTTP
	setupFails    int
	usual         usualFields // nil until an answer to a read has had the form that the table describes
	casCreates    bool        // a cas that expects no value has succeeded
	reportsWhole  bool        // see reportWhole
	isSimulated   bool        // it can send notes
	countCuts     func() int  // see TopicCuts; nil outside of the simulator
	caller        Caller
	versions      map[string]string    // by value
	readsVersions bool                 // an answer to a read has had the field of the key version
	taken         map[string]*delivery // by value
	operating     operating
	final         bool                               // the faults have ended
	order         func(action string, server Server) // tells the simulator what an operator does to a machine
	closeWatch    [2]func()                          // by WatchInputs.Slot
}

// carryOut does an operation. It returns by the deadline.
func (c *client) carryOut(op operation, deadline time.Time) report {
	op.settings, op.values, c.final = c.Settings, c.Values, op.Final
	for ; !c.Redis && c.setUp < len(c.Setup); c.setUp++ {
		asked, first := c.asked(), op
		first.Server = asked[c.setupFails%len(asked)].Name
		if r := c.ask(c.Setup[c.setUp].asPreparation(), first, deadline); r.Is != answered {
			c.setupFails++
			if r.Advice != "" && !r.last.asksForLogin() {
				r.Advice = "Each client sends the setup. If this answer means that it is done, list it under ok in that request, beside the status of a success"
			}
			return report{Is: failed, Text: "setup: " + r.Text, Server: r.Server, Advice: r.Advice, OwnError: r.OwnError}
		}
	}
	switch {
	case op.inputs.Watch != nil:
		return c.watch(op, deadline)
	case c.Operator != nil:
		c.operating.attempts = nil
		end := c.operate(op, deadline)
		end.Operator, end.Attempts = true, c.operating.attempts
		return end
	case c.taken[op.Value] != nil:
		return c.acknowledge(op, deadline)
	case op.Name == "cas" && op.Old == "" && c.Create != nil:
		return c.ask(*c.Create, op, deadline)
	case op.Name == "cas" && c.Operations["cas"].HasVersion():
		return c.swapByVersion(op, deadline)
	case c.Operations[op.Name].Extras.ReadsInTransaction:
		r := c.Operations[op.Name]
		return r.readInTransaction(op, c.ask(r, op, deadline))
	case c.Operations[op.Name].HasVersion():
		return c.writeByVersion(op, deadline)
	}
	return c.ask(c.Operations[op.Name], op, deadline)
}

func (c *client) asked() []Server {
	return slices.DeleteFunc(slices.Clone(c.Servers), func(s Server) bool { return !s.Asked })
}

// server returns the server with a name or an address. For another host, it returns one that has only that name.
func (c *client) server(host string) Server {
	if at := slices.IndexFunc(c.Servers, func(s Server) bool { return s.Name == host || s.Address == host }); at >= 0 {
		return c.Servers[at]
	}
	return Server{Name: host, Address: host}
}

// ask sends a request to the server of the operation, and to others as long as the answers say so.
func (c *client) ask(r Request, op operation, deadline time.Time) report {
	r.Field = op.fillPath(r.Field)
	at, untried := (target{Server: c.server(op.Server)}), c.asked()
	var followed []redirect
	for hops := 0; ; {
		untried = slices.DeleteFunc(untried, func(s Server) bool { return s.Name == at.Name })
		a, sent, err := c.exchange(r, op, at, deadline)
		c.reportWhole(at.Name, &a, err)
		next, leadsOn := c.follow(at, a)
		means := r.meaning(a)
		if means == "" && leadsOn && r.moved(a, next.Name != at.Name) {
			means = Redirect
		}
		asksAgain := means == Redirect && !op.stream.hasAdvanced() // the same request would repeat those events
		_, isOwn := errors.AsType[OwnError](err)
		switch {
		case err != nil && !sent && at.guessed && len(untried) > 0:
			at = target{Server: untried[0], guessed: true}
		case err != nil && !sent:
			return report{Is: failed, Server: at.Name, Text: err.Error(), Redirects: followed, OwnError: isOwn}
		case err != nil:
			return report{Is: unknown, Server: at.Name, Text: err.Error(), Redirects: followed, OwnError: isOwn}
		case asksAgain && leadsOn && hops < maxHops:
			followed = append(followed, redirectOf(at, a))
			at = next
			hops++
		case asksAgain && len(untried) > 0:
			followed = append(followed, redirectOf(at, a))
			server, _ := namedIn(a.text, untried)
			at = target{Server: server, guessed: true}
		default:
			end := c.conclude(r, op, at.Name, a, means)
			end.Redirects, end.last = followed, a
			end.Response = a.String()
			if r.Version != "" {
				c.noteVersion(r, op, &end)
			}
			r.notePositions(op, &end)
			return end
		}
	}
}

// conclude returns the report of an operation whose last answer has come from a server.
func (c *client) conclude(r Request, op operation, server string, a answer, means Meaning) report {
	end := report{Is: unknown, Server: server, Text: fmt.Sprintf("%s answers %v", server, a)}
	creates := op.Name == "cas" && op.Old == "" && r.Result == Truth
	switch {
	case means == Redirect, means == NoEffect, means == Refused && r.Result != Truth:
		end.Is = failed
	case means == Failure:
	case means == "":
		end.Advice = r.advice(a)
	case means == Missing && creates && c.Create == nil && !c.casCreates:
		end.Is, end.Advice = failed, "This cas expects no value. If that needs another request, add it to [[client]] as create"
	case means == Missing && creates && a.failed && !c.casCreates:
		end.Is, end.Advice = failed, "The method or the path of create is probably wrong"
	default:
		result, advice := c.result(r, op, a, means)
		if advice != "" {
			end.Advice = advice
			end.Undeclared = op.isRead() && c.usual != nil
			break
		}
		c.casCreates = c.casCreates || creates && result == true
		end = report{Is: answered, Server: server, Answer: result}
		if means == Missing && a.failed {
			end.Text = a.String()
		}
		if means == Success && op.isRead() {
			end.Advice = r.adviceOnDefault(a)
		}
	}
	return end
}

// result is Request.result. Once reads work, a success that lacks its field and names no error counts as a value. The
// model then sees that a server has lost or damaged it.
func (c *client) result(r Request, op operation, a answer, means Meaning) (result any, advice string) {
	if r.Result == Messages {
		return c.messagesIn(r, a, means)
	}
	result, advice = r.result(a, means)
	switch {
	case !op.isRead(), advice == "" && means != Success:
	case advice == "":
		c.learn(a)
	case c.usual == nil || c.usual.namesError(a.text):
	case r.Result == List:
		return []string{a.String()}, ""
	default:
		return a.String(), ""
	}
	return result, advice
}

// learn takes a good answer to a read.
func (c *client) learn(a answer) {
	if c.usual == nil {
		c.usual = make(usualFields)
	}
	c.usual.learn(a.text)
}

// exchange sends a request once. sent is false if the server cannot have got it.
func (c *client) exchange(r Request, op operation, at target, deadline time.Time) (a answer, sent bool, err error) {
	host := net.JoinHostPort(at.Address, at.Port)
	connection, err := (&net.Dialer{Deadline: deadline, KeepAlive: -1}).Dial("tcp", host)
	if err != nil {
		return a, false, err
	}
	defer connection.Close()
	_ = connection.SetDeadline(deadline) // it is open
	if c.Operator != nil {               // so that the kernel does not send a request long after its time
		_ = connection.(*net.TCPConn).SetLinger(0)
	}
	if op.stream != nil {
		keepAlive(connection.(*net.TCPConn))
	}
	if c.usesTLS(at) {
		secure := tls.Client(connection, c.configOfTLS())
		if err := secure.Handshake(); err != nil {
			return a, false, err
		}
		connection = secure
	}
	if op.stream != nil {
		release := op.stream.hold(connection)
		defer release()
	}
	if c.Redis {
		return c.exchangeRedis(connection, r, op, at)
	}
	if c.GRPC {
		return c.exchangeGRPC(connection, r, op, at, deadline)
	}
	request, err := httpRequest(r, op, host)
	if err != nil {
		return a, false, OwnError{err}
	}
	if at.location != nil {
		request.URL, request.Host = at.location, at.host
	}
	if op.stream != nil {
		request.Header.Del("Accept-Encoding") // a server that compresses may hold events back
	}
	response, err := send(connection, request, c.watchCuts())
	switch {
	case err != nil:
	case op.stream != nil && response.StatusCode < http.StatusMultipleChoices:
		a, err = op.stream.readHTTP(connection, response, at.Name)
	default:
		a, err = answerOf(response, request)
	}
	return a, true, err
}

func (c *client) configOfTLS() *tls.Config {
	config := &tls.Config{InsecureSkipVerify: true} // no other host is in the simulator
	if c.GRPC {
		config.NextProtos = []string{"h2"}
	}
	if c.Certificate != "" {
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			own, err := tls.X509KeyPair([]byte(c.Certificate), []byte(c.PrivateKey))
			return &own, err
		}
	}
	return config
}
