package clusterfile

// The key formed says when the faults may begin: in a [[server]] by a line of the log, and in a [[client]] by an answer.

import (
	"slices"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// KeyFormed is the name of that key.
const KeyFormed = "formed"

// Formed is the value of that key. The zero value demands nothing.
type Formed struct {
	Log       string // with placeholders
	operation string
	Each      bool // each server must write its own line, or give the answer
}

var (
	formedLineKeys   = new(keySet)
	formedAnswerKeys = new(keySet)
	formedEachKeys   = new(keySet)
	formedAnswerForm = &form{
		name: "formed-answer", sets: []*keySet{formedAnswerKeys, formedEachKeys},
		needsOneOf: []*declaration{keyAnswer.declaration},
	}
	formedRequestForm = requestFormWith("formed-request", formedEachKeys)

	keyFormedLine = declare(logKeys, KeyFormed, aTable(formOf("formed-line", formedLineKeys)), about{
		doc:     "raftsim injects faults only after this log line shows that the cluster has formed.",
		example: `{ log = "joined", each = true }`,
	})
	keyFormedLog = declare(formedLineKeys, "log", aText(), about{
		doc: "Required. The faults wait until any server has logged this text. If the text has placeholders, raftsim expands it once " +
			"for each server of the table, and waits for all these texts.",
		example: `"${except n1 promoted ${name}}"`,
	})
	keyEachLogs = declare(formedLineKeys, "each", aFlag().or(false), about{
		doc:     "Each server of the table must log the text itself.",
		example: "true",
	})
	keyFormedAnswer = declare(clientKeys, KeyFormed, aTableOf(formedAnswerForm, formedRequestForm), about{
		doc: "raftsim injects faults only after a response shows that the cluster has formed. Give the keys of a request that must " +
			"succeed, or name an operation with `answer`. Only one `[[client]]` may have this key.",
		example: `{ request = "GET /status", ok = ['"voters":3'] }`,
	})
	keyAnswer = declare(formedAnswerKeys, "answer", aTrimmedText(), about{
		doc: "The operation that must succeed. A Go client needs a function for it, which fails until the cluster has " +
			"formed.",
		example: `"get"`,
	})
	keyEachAnswers = declare(formedEachKeys, "each", aFlag().or(false), about{
		doc:     "The operation or the request must succeed at each server that the client asks.",
		example: "true",
	})
)

func (f *File) readFormedLine(server table) Formed {
	t := keyFormedLine.read(server)
	key := Formed{Log: keepingGaps(keyFormedLog.read(t)), Each: keyEachLogs.read(t)}
	if server.has(KeyFormed) && strings.TrimSpace(key.Log) == "" {
		server.fail(KeyFormed, `must be like { log = "part of a line" }; for an answer, put the key into a [[client]]`)
	}
	checkParts(t, keyFormedLog.name, key.Log)
	f.checkTexts(t, keyFormedLog.name, key.Log)
	return key
}

// checkFormedLines refuses a text that is empty for all its servers, because the faults would then wait for nothing.
func (f *File) checkFormedLines(file table) {
	if file.err != nil {
		return
	}
	trial := f.TrialPlace()
	trial.Servers = f.Lineup(slices.Max(f.ServerCounts()))
	for _, r := range f.Roles {
		demands := r.Formed.Log == ""
		for at, its := range trial.Servers {
			trial.Proc = sim.ProcID(at + 1)
			text, _ := trial.Expand(r.Formed.Log) // checkKinds has seen the errors
			demands = demands || its == r && strings.TrimSpace(text) != ""
		}
		if !demands && !strings.Contains(r.Formed.Log, "${setting") && !strings.Contains(r.Formed.Log, "${before") {
			line := file.find(r.Line, func(line string) bool { return strings.Contains(line, KeyFormed) })
			file.failAt(line, "server.formed: the text is empty for each server at its first start: name a part of a line that they log")
		}
	}
}

// readFormedAnswer gives a client with requests an operation for the request of the key.
func (f *File) readFormedAnswer(file, t table, client *RequestClient) Formed {
	if !t.has(KeyFormed) || client != nil && slices.Contains(operationNames(file, t), KeyFormed) {
		return Formed{}
	}
	if slices.ContainsFunc(f.Roles, func(r *Role) bool { return r.Formed.operation != "" }) {
		t.fail(KeyFormed, "an earlier [[client]] has this key: keep it in only one")
	}
	values := keyFormedAnswer.read(t)
	key := Formed{operation: keyAnswer.read(values), Each: keyEachAnswers.read(values)}
	switch {
	case key.operation != "":
		formedAnswerForm.check(values)
	case client != nil && keyRequest.in(values):
		formedRequestForm.check(values)
		r := client.requestIn(values, t, KeyFormed, requests.Nothing)
		if own := client.readRules(values, requests.Success); len(own) > 0 { // the key ok of the client must not widen them
			r.Rules = slices.DeleteFunc(r.Rules, func(rule requests.Rule) bool { return rule.Means == requests.Success && !slices.Contains(own, rule) })
		}
		key.operation, client.Operations[KeyFormed] = KeyFormed, r
	case client != nil:
		t.fail(KeyFormed, `must be like { answer = "get", each = true } or { request = "GET /status", ok = ['"voters":3'] }; for a line of the log, put the key into a [[server]]`)
	default:
		t.fail(KeyFormed, `must name an operation that fails until the cluster has formed, like { answer = "status" }; for a line of the log, put the key into a [[server]]`)
	}
	return key
}

// answer returns the answer that the key of a client demands.
func (key Formed) answer() workplan.FormedAnswer {
	return workplan.FormedAnswer{Operation: key.operation, Each: key.Each}
}
