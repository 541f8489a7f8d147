package clusterfile

// A [[client]] with the key http, redis or grpc has requests in place of a package. Package requests is its program.

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/textproto"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// RequestClient is such a table, or the part of a step or an operator that sends requests.
type RequestClient struct {
	requests.Table        // without the servers and the settings of a run
	Port           string // it can have placeholders of the server
	Types          *Types // of gRPC, or nil

	file *File
	// ofServer says that the requests have the placeholders of a server, and not those of an operation.
	ofServer bool
}

var protocols = []string{"http", "https", "redis", "grpc"}

// writesByVersion are the operations that can send ${version}.
var writesByVersion = []string{"cas", "put", "write"}

// protocolsOf returns those that a table has as keys.
func protocolsOf(t table) []string {
	return slices.DeleteFunc(slices.Clone(protocols), func(key string) bool { return !t.has(key) })
}

func hasRequests(t table) bool { return len(protocolsOf(t)) > 0 }

// modelOf returns the model of a file. With requests, the default is kv.
func modelOf(file table) string {
	if slices.ContainsFunc(file.tables("client"), hasRequests) {
		return file.table("workload").text("model", "kv")
	}
	return file.table("workload").text("model", "")
}

// operationNames returns the operations that the table of a client can have requests for.
func operationNames(file, client table) []string {
	load := file.table("workload")
	all := slices.Concat(slices.Collect(maps.Keys(workload.OperationsOf(modelOf(file)))),
		load.table("operations").keys(), load.table("unjudged").keys(), client.list("operations"), client.list("final"))
	slices.Sort(all)
	return slices.Compact(all)
}

func ruleKeys() (keys []string) {
	for _, m := range requests.Meanings() {
		keys = append(keys, string(m))
	}
	return keys
}

// readProtocol reads the keys that say how to reach the servers. It returns their names, too.
func (f *File) readProtocol(t table) (c *RequestClient, keys []string) {
	protocol := protocolsOf(t)[0]
	c = &RequestClient{file: f, Table: requests.Table{
		Redis: t.has("redis"), GRPC: t.has("grpc"), TLS: t.flag("tls", t.has("https")), Operations: map[string]requests.Request{}, Settings: map[string]string{},
	}}
	if t.has("package") || len(protocolsOf(t)) > 1 {
		t.fail(protocol, "a client has only one of the keys package, http, https, redis and grpc: give each its own [[client]] with a name")
	}
	for _, s := range f.Settings {
		c.Settings[s.Name] = s.Value(0)
	}
	c.Port, _ = scalar(t.value(protocol))
	for id := range slices.Max(f.ServerCounts()) {
		p := f.TrialPlace()
		p.Proc = sim.ProcID(id + 1)
		port, _ := p.Expand(c.Port)
		if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
			t.fail(protocol, `must be the port of the servers, like %s = 8000, or "800${number}" if each has its own`, protocol)
		}
	}
	if !c.GRPC {
		return c, []string{protocol, "tls"}
	}
	c.Types = f.readTypes(t)
	return c, []string{protocol, "tls", "types", "proto_path"}
}

// protocolFor returns the protocol of a step or an operator: its own, or else that of the first client with requests.
func (f *File) protocolFor(t table, key string) (c *RequestClient, keys []string) {
	at := slices.IndexFunc(f.Clients, func(r *Role) bool { return r.Requests != nil })
	switch {
	case hasRequests(t):
		c, keys = f.readProtocol(t)
	case at < 0:
		t.fail(key, "needs the port of the servers, like http = 8000, because no [[client]] has one")
		c = &RequestClient{file: f}
	default:
		first := f.Clients[at].Requests
		c = &RequestClient{file: f, Port: first.Port, Types: first.Types, Table: requests.Table{Redis: first.Redis, GRPC: first.GRPC, TLS: first.TLS}}
		if c.Redis {
			c.Setup, c.Settings = slices.DeleteFunc(slices.Clone(first.Setup), f.needsLaterCapture), first.Settings
		}
	}
	c.ofServer = true
	return c, keys
}

// needsLaterCapture reports whether a request of a client has a value that the steps so far do not capture.
func (f *File) needsLaterCapture(r requests.Request) bool {
	_, err := (&RequestClient{}).ValuesOf(f.TrialPlace(), r)
	return err != nil
}

// ValuesWithSetup is ValuesOf for some requests and the setup. That has the placeholders of a client, also in a step.
func (c *RequestClient) ValuesWithSetup(p Place, all ...requests.Request) (map[string]string, error) {
	values := map[string]string{}
	ofSetup, err := (&RequestClient{}).ValuesOf(p, c.Setup...)
	own, ownErr := c.ValuesOf(p, all...)
	maps.Copy(values, ofSetup)
	maps.Copy(values, own)
	return values, cmp.Or(err, ownErr)
}

// readRequestClient reads the table of such a client. keys are those that all clients have.
func (f *File) readRequestClient(file, t table, keys []string) *RequestClient {
	c, ownKeys := f.readProtocol(t)
	names := operationNames(file, t)
	if model := modelOf(file); len(workload.OperationsOf(model)) == 0 && !strings.EqualFold(strings.TrimSpace(model), "own") {
		file.table("workload").fail("model", "must be register, kv, lock, log or own, not %q", model)
	}
	t.allow(slices.Concat(keys, ownKeys, []string{"setup", "create", "headers"}, ruleKeys(), names)...)
	answers := workload.OperationsOf(modelOf(file))
	for _, name := range names {
		if t.has(name) && (name == KeyInspect || name == KeyFormed || !slices.Contains(keys, name)) {
			c.Operations[name] = c.readRequest(t, name, t.value(name), resultOf(name, answers))
		}
	}
	if t.has("create") && !slices.Contains(names, "create") {
		if !t.has("cas") && !c.Operations["put"].HasVersion() && !c.Operations["write"].HasVersion() {
			t.fail("create", "replaces the request for cas if that expects no value: add cas")
		}
		create := c.readRequest(t, "create", t.value("create"), requests.Truth)
		c.Create = &create
	}
	for _, value := range elementsOf(t.value("setup")) {
		c.Setup = append(c.Setup, c.readRequest(t, "setup", value, requests.Nothing))
	}
	for _, name := range writesByVersion {
		if !c.Operations[name].HasVersion() {
			continue
		}
		if c.Operations["get"].Version+c.Operations["read"].Version == "" {
			t.fail(name, `sends ${version}, so the request that reads must name that field of its answer, like version = "metadata.version"`)
		}
		reads := strings.ToLower(strings.TrimSpace(file.table("workload").text("reads", "")))
		c.StaleReads = reads != "" && reads != "linearizable"
	}
	return c
}

// resultOf returns what an operation returns. One that no built-in model judges returns a value, for the judge of another client.
func resultOf(name string, answers map[string]workload.Answer) requests.Result {
	switch answer, judged := answers[name]; {
	case !judged, answer == workload.ValueAnswer:
		return requests.Value
	case answer == workload.ListAnswer:
		return requests.List
	case answer == workload.TruthAnswer:
		return requests.Truth
	case name == "delete":
		return requests.Removal
	}
	return requests.Nothing
}

// elementsOf returns the elements of a list, or a single value as one.
func elementsOf(value any) (all []any) {
	switch value := value.(type) {
	case nil:
	case []any:
		all = value
	case []map[string]any:
		for _, inner := range value {
			all = append(all, inner)
		}
	default:
		all = []any{value}
	}
	return all
}

// readRequest reads a value of a key of a client: a table, or only what that has in its key request.
func (c *RequestClient) readRequest(client table, key string, value any, result requests.Result) requests.Request {
	values, isTable := value.(map[string]any)
	if !isTable {
		values = map[string]any{"request": value}
	}
	t := table{client.document, client.path + key + ".", client.lineOf(key), values}
	t.allow(append(requestKeys(), "base64", "version")...)
	return c.requestIn(t, client, key, result)
}

// requestKeys returns the keys that each request can have.
func requestKeys() []string {
	return append([]string{"request", "body", "headers", "json"}, ruleKeys()...)
}

// requestIn reads the request of a table. client has the common headers and rules, and gets the mistakes under a key.
func (c *RequestClient) requestIn(t, client table, key string, result requests.Result) requests.Request {
	r := requests.Request{
		Body: t.text("body", ""), Headers: map[string]string{}, Result: result, Field: strings.TrimSpace(t.text("json", "")), Base64: t.flag("base64", false),
		Version: strings.TrimSpace(t.text("version", "")),
	}
	if text, isText := t.value("request").(string); isText {
		r.Words = requests.Words(text)
		if c.Redis && slices.ContainsFunc(r.Words, func(word string) bool { return strings.ContainsAny(word[:1], `"'`) }) {
			client.fail(key, `the server would get the quotes: for an argument with spaces, write a list like ["SET", "my ${key}", "${value}"]`)
		}
	} else if _, isList := t.value("request").([]any); isList {
		r.Words = t.list("request")
	}
	for _, headers := range []table{client.table("headers"), t.table("headers")} {
		for _, name := range headers.keys() {
			r.Headers[textproto.CanonicalMIMEHeaderKey(name)] = headers.text(name, "")
		}
	}
	for _, means := range requests.Meanings() {
		own, common := c.readRules(t, means), c.readRules(client, means)
		if means == requests.Refused && result != requests.Truth && c.Operator == nil && !r.HasVersion() {
			common = nil // these are for requests with a condition
		}
		r.Rules = slices.Concat(r.Rules, own, common)
	}
	text := textOf(r)
	trial := c.file.TrialPlace()
	if !c.ofServer {
		trial.Proc = stage.ClientBase + 1
	}
	values, err := c.ValuesOf(trial, r)
	if err == nil {
		err = c.Check(r, values)
	}
	if err == nil && c.GRPC {
		c.Types.use(client, key, c.SampleCall(r, values), r)
	}
	switch missing, isMissing := errors.AsType[NotCaptured](err); {
	case isMissing: // it may be in the headers of the client
		client.failAt(client.find(client.line, func(line string) bool { return strings.Contains(line, " "+missing.name+"}") }), "%s%s: %v", client.path, key, err)
	case err != nil:
		client.fail(key, "%v", err)
	case c.Redis && (r.Body != "" || len(r.Headers) > 0):
		client.fail(key, `a command of Redis has no body and no headers: write all of it like "SET ${key} ${value}"`)
	case c.GRPC && r.Field == "" && (key == "get" || key == "read") && result != requests.Nothing:
		client.fail(key, `must name the field of the answer that has the value, like json = "value"`)
	case t.has("json") && r.Field == "":
		t.fail("json", `must name a field, like "value" or "rows.0.value", or be "." for the whole answer`)
	case slices.Contains([]string{"put", "write", "append", "cas", "create"}, key) && result != requests.Value && !strings.Contains(text, "${value}"):
		client.fail(key, "must send ${value}, in its request, body or headers")
	case key == "cas" && result == requests.Truth && !strings.Contains(text, "${old}") && !r.HasVersion():
		client.fail(key, "must send ${old}, the value that it expects, or ${version}, the version of that value")
	case !slices.Contains(writesByVersion, key) && r.HasVersion():
		client.fail(key, "must not send ${version}: only cas, put and write have one")
	}
	return r
}

// ValuesOf returns requests.Table.Values for some requests.
func (c *RequestClient) ValuesOf(p Place, all ...requests.Request) (values map[string]string, err error) {
	for _, r := range all {
		for _, name := range r.Placeholders() {
			value := sampleValue // the operator knows the real one
			if isOfClient := !c.ofServer || c.Operator != nil && (name == "client" || name == "sequence"); isOfClient && !strings.HasPrefix(name, wordCaptured) {
				continue
			} else if name != "id" || c.Operator == nil {
				value, err = p.Expand("${" + name + "}")
			}
			if err != nil {
				return nil, err
			}
			if values == nil {
				values = map[string]string{}
			}
			values[name] = value
		}
	}
	return values, nil
}

// Requests returns all requests of a client, except its setup.
func (c *RequestClient) Requests() []requests.Request {
	all := slices.Collect(maps.Values(c.Operations))
	optional := []*requests.Request{c.Create}
	if o := c.Operator; o != nil {
		optional = append(optional, o.Find, o.Remove, o.Add, o.Promote, o.Transfer, o.Snapshot)
	}
	for _, r := range optional {
		if r != nil {
			all = append(all, *r)
		}
	}
	return all
}

// textOf returns all that a request sends, in lower case.
func textOf(r requests.Request) string {
	return strings.ToLower(fmt.Sprint(r.Words, r.Headers, r.Body))
}

var statusInQuotes = regexp.MustCompile(`^[2-5](\d\d|xx|XX)$`)

// readRules reads a key such as missing = [404, "no such key"].
func (c *RequestClient) readRules(t table, means requests.Meaning) (rules []requests.Rule) {
	const firstStatus, lastStatus = 200, 599
	for _, value := range elementsOf(t.value(string(means))) {
		part, _ := value.(string)
		status, _ := value.(int64)
		switch code := codeOf(part); {
		case c.GRPC && code >= 0:
			part, status = "", int64(requests.FirstCode+code)
		case c.GRPC && strings.TrimSpace(part) == "":
			t.fail(string(means), `must list codes of gRPC, or parts of answers, like ["NotFound", "not the leader"]`)
		case c.GRPC && codeLike(part) != "":
			t.fail(string(means), "%q is not a code of gRPC, so it would be a part of a message: did you mean %s?", part, codeLike(part))
		case c.GRPC:
		case !c.Redis && statusInQuotes.MatchString(part):
			t.fail(string(means), "%q would be a part of the body: write each status without quotes, like [200, 204]", part)
		case strings.TrimSpace(part) != "":
		case c.Redis:
			t.fail(string(means), `must list parts of answers, like ["not the leader"]`)
		case status < firstStatus || status > lastStatus:
			t.fail(string(means), `must list statuses from %d to %d, or parts of answers, like [503, "not the leader"]`, firstStatus, lastStatus)
		}
		rules = append(rules, requests.Rule{Means: means, Status: int(status), Part: part})
	}
	return rules
}

// codeOf returns the number of a code of gRPC, like NotFound or NOT_FOUND, or -1.
func codeOf(name string) int {
	isCapital := name == strings.ToUpper(name)
	return slices.IndexFunc(requests.Codes(), func(code string) bool {
		return name == code || isCapital && strings.EqualFold(strings.NewReplacer("_", "", "CANCELLED", "CANCELED").Replace(name), code)
	})
}

// codeLike returns the code that a word misspells, or "". A word in small letters can be a part of a message.
func codeLike(word string) string {
	const mostMistakes = 1
	plain := strings.ToLower(strings.ReplaceAll(word, "_", ""))
	if word == plain || strings.Contains(word, " ") {
		return ""
	}
	for _, code := range requests.Codes() {
		if len(code) > len("OK") && differences(plain, strings.ToLower(code)) <= mostMistakes {
			return code
		}
	}
	return ""
}

// differences returns the length of the longer word, less the letters at the start and at the end that both have.
func differences(a, b string) int {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return max(len(a), len(b))
}

// requestedOperations returns equal weights for the operations of the model that each client has, or nil if no client has
// requests. Clients with the key operations do not count.
func (f *File) requestedOperations(model string, clients []table) (weights map[string]int) {
	for _, t := range clients {
		if !hasRequests(t) || t.has("operations") {
			continue
		}
		if weights == nil {
			weights = make(map[string]int)
			for name := range workload.OperationsOf(model) {
				weights[name] = 1
			}
		}
		maps.DeleteFunc(weights, func(name string, _ int) bool { return !t.has(name) && !workload.Needs(model, name) })
	}
	return weights
}

// checkRequests refuses a client that lacks a request for an operation that it may have to do.
func (f *File) checkRequests(model string, clients []table) {
	first := 0 // the position of the first client of a table
	for _, t := range clients {
		if c := f.Clients[first].Requests; c != nil {
			for _, name := range f.Plan.OperationsOfClient(uint64(first + 1)) {
				r, has := c.Operations[name]
				_, judged := workload.OperationsOf(model)[name]
				if !has {
					t.failAt(t.line, `this client needs a request for the operation %s, like %s`, name, c.example(name))
				} else if judged && f.Plan.Keys > 1 && !strings.Contains(textOf(r), "${key}") {
					t.fail(name, "must send ${key}; for a server without keys, write keys = 1 under [workload]")
				}
			}
			for _, name := range slices.Sorted(maps.Keys(c.Operations)) {
				if !slices.Contains(f.Plan.OperationsOfClient(uint64(first+1)), name) {
					t.fail(name, "this client would never send it: add %s to the key operations, or delete the request", name)
				}
			}
			if first == 0 && len(workload.OperationsOf(model)) == 0 {
				t.failAt(t.line, "the model own needs the judge of a Go client: make that the first [[client]], or choose another model")
			}
		}
		first += readCounts(t, "client", maxClients)[0]
	}
}

func (c *RequestClient) example(name string) string {
	reads := name == "get" || name == "read"
	switch {
	case c.GRPC:
		return name + ` = { request = "kv.Store/Method", body = '{"key": "${key}"}' }`
	case c.Redis && name == "cas":
		return `cas = "SET ${key} ${value} IFEQ ${old}"`
	case name == "cas":
		return `cas = { request = "PUT /kv/${key}?if=${old}", body = "${value}" }`
	case c.Redis && reads:
		return name + ` = "GET ${key}"`
	case c.Redis:
		return name + ` = "SET ${key} ${value}"`
	case reads:
		return name + ` = "GET /kv/${key}"`
	}
	return name + ` = { request = "PUT /kv/${key}", body = "${value}" }`
}
