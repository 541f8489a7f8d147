package cluster

// The key formed says when the faults may begin: in a [[server]] by a line of the log, and in a [[client]] by an answer.

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
	"raftsim/sim"
)

const keyFormed = "formed"

// formed is the value of that key. The zero value demands nothing.
type formed struct {
	log       string // with placeholders
	operation string
	each      bool // each server must write its own line, or give the answer
}

func (f *File) readFormedLine(server table) formed {
	t := server.table(keyFormed)
	t.allow("log", "each")
	key := formed{log: t.text("log", ""), each: t.flag("each", false)}
	if server.has(keyFormed) && strings.TrimSpace(key.log) == "" {
		server.fail(keyFormed, `must be like { log = "part of a line" }; for an answer, put the key into a [[client]]`)
	}
	checkParts(t, "log", key.log)
	f.checkTexts(t, "log", key.log)
	return key
}

// checkFormedLines refuses a text that is empty for all its servers, because the faults would then wait for nothing.
func (f *File) checkFormedLines(file table) {
	if file.err != nil {
		return
	}
	trial := f.trialPlace()
	trial.servers = f.lineup(slices.Max(f.serverCounts()))
	for _, r := range f.roles {
		demands := r.formed.log == ""
		for at, its := range trial.servers {
			trial.proc = sim.ProcID(at + 1)
			text, _ := trial.expand(r.formed.log) // checkKinds has seen the errors
			demands = demands || its == r && strings.TrimSpace(text) != ""
		}
		if !demands && !strings.Contains(r.formed.log, "${setting") && !strings.Contains(r.formed.log, "${before") {
			line := file.find(r.line, func(line string) bool { return strings.Contains(line, keyFormed) })
			file.failAt(line, "server.formed: the text is empty for each server at its first start: name a part of a line that they log")
		}
	}
}

// readFormedAnswer gives a client with requests an operation for the request of the key.
func (f *File) readFormedAnswer(file, t table, client *requestClient) formed {
	if !t.has(keyFormed) || client != nil && slices.Contains(operationNames(file, t), keyFormed) {
		return formed{}
	}
	if slices.ContainsFunc(f.roles, func(r *role) bool { return r.formed.operation != "" }) {
		t.fail(keyFormed, "an earlier [[client]] has this key: keep it in only one")
	}
	values := t.table(keyFormed)
	key := formed{operation: strings.TrimSpace(values.text("answer", "")), each: values.flag("each", false)}
	switch {
	case key.operation != "":
		values.allow("answer", "each")
	case client != nil && values.has("request"):
		request := maps.Clone(values.values)
		delete(request, "each")
		r := client.readRequest(t, keyFormed, request, requests.Nothing)
		if own := client.readRules(values, requests.Success); len(own) > 0 { // the key ok of the client must not widen them
			r.Rules = slices.DeleteFunc(r.Rules, func(rule requests.Rule) bool { return rule.Means == requests.Success && !slices.Contains(own, rule) })
		}
		key.operation, client.Operations[keyFormed] = keyFormed, r
	case client != nil:
		t.fail(keyFormed, `must be like { answer = "get", each = true } or { request = "GET /status", ok = ['"voters":3'] }; for a line of the log, put the key into a [[server]]`)
	default:
		t.fail(keyFormed, `must name an operation that fails until the cluster has formed, like { answer = "status" }; for a line of the log, put the key into a [[server]]`)
	}
	return key
}

// answer returns the answer that the key of a client demands.
func (key formed) answer() workload.FormedAnswer {
	return workload.FormedAnswer{Operation: key.operation, Each: key.each}
}
