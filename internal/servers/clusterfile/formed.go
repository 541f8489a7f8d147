package clusterfile

// The key formed says when the faults may begin: in a [[server]] by a line of the log, and in a [[client]] by an answer.

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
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

func (f *File) readFormedLine(server table) Formed {
	t := server.table(KeyFormed)
	t.allow("log", "each")
	key := Formed{Log: keepingGaps(t.text("log", "")), Each: t.flag("each", false)}
	if server.has(KeyFormed) && strings.TrimSpace(key.Log) == "" {
		server.fail(KeyFormed, `must be like { log = "part of a line" }; for an answer, put the key into a [[client]]`)
	}
	checkParts(t, "log", key.Log)
	f.checkTexts(t, "log", key.Log)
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
	values := t.table(KeyFormed)
	key := Formed{operation: strings.TrimSpace(values.text("answer", "")), Each: values.flag("each", false)}
	switch {
	case key.operation != "":
		values.allow("answer", "each")
	case client != nil && values.has("request"):
		request := maps.Clone(values.values)
		delete(request, "each")
		r := client.readRequest(t, KeyFormed, request, requests.Nothing)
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
func (key Formed) answer() workload.FormedAnswer {
	return workload.FormedAnswer{Operation: key.operation, Each: key.Each}
}
