package clusterfile

import (
	"maps"
	"slices"

	"raftsim/internal/engine/build"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

const operatorTimeouts = 2

var (
	operatorKeys = new(keySet)
	operatorForm = &form{
		name: "operator", sets: []*keySet{operatorKeys, portKeys, tlsKeys, grpcKeys, headerKeys, ruleKeys},
		needsOneOf: []*declaration{keyRemove.declaration, keyTransfer.declaration, keySnapshot.declaration},
	}

	keyRemove = declare(operatorKeys, "remove", aRequest(), about{
		doc: "Removes a member, as the first part of a replacement. The operator sends the requests of a replacement to the other " +
			"servers in turn. Placeholders such as `${name}` stand for the member that it replaces.",
		example: `"DELETE /members/${name}"`,
	})
	keyAdd = declare(operatorKeys, "add", aRequest(), about{
		doc:     "Adds the member again, as the second part of a replacement.",
		example: `"PUT /members/${name}"`,
	})
	keyPromote = declare(operatorKeys, "promote", aRequest(), about{
		doc:     "Makes the new member a voter, as the last part of a replacement.",
		example: `"POST /voters/${name}"`,
	})
	keyFind = declare(operatorKeys, "find", aRequest(), about{
		doc:     "Looks up the id of a member. The requests `remove`, `promote` and `transfer` can send the result as `${id}`.",
		example: `{ request = "GET /members", json = "members[name=${name}].id" }`,
	})
	keyTransfer = declare(operatorKeys, "transfer", aRequest(), about{
		doc:     "Makes the member the leader.",
		example: `"POST /transfer?to=${name}"`,
	})
	keySnapshot = declare(operatorKeys, "snapshot", aRequest(), about{
		doc:     "Asks a member to take a snapshot. The operator sends this request to that member.",
		example: `"POST /snapshot"`,
	})
	keyNewMemberArgs = declare(operatorKeys, "args", aList(), about{
		doc:     "Further arguments for a replaced server, which has an empty disk.",
		example: `["--initial-cluster-state=existing"]`,
	})
	keyOperatorAsk = declare(operatorKeys, "ask", aText(), about{
		doc:     "The kind of servers that the operator asks and replaces.",
		example: `"master"`, otherwise: "that of the first client with requests",
	})
	keyOperatorPause = declare(operatorKeys, "pause", aPause(), about{
		doc:     "The mean time between two operations.",
		example: `"5s"`, otherwise: timeouts(operatorTimeouts),
	})
)

// readOperator adds the client of the table [operator]. It returns its settings, or nil if the file has no such table.
func (f *File) readOperator(file table) []workplan.ClientSettings {
	t := keyOperator.read(file)
	if !keyOperator.in(file) || file.err != nil {
		return nil
	}
	if len(f.Clients) == maxClients || f.role(keyOperator.name) != nil {
		keyOperator.fail(file, "is a further client with the name operator: have at most %d others, with other names", maxClients-1)
	}
	restore := f.hideOwnCaptures() // a new member has other ones than the operator knows
	c := f.protocolFor(t, keyRemove.name)
	operatorForm.checkWithProtocol(t)
	role := &Role{
		Name: keyOperator.name, Line: t.line, Requests: c, Restart: true,
		Builds: []build.Source{{Env: build.OwnEnv()}}, NewMemberArgs: keyNewMemberArgs.read(t),
	}
	if at := slices.IndexFunc(keyClients.read(file), hasRequests); at >= 0 {
		role.Ask = slices.Compact(slices.Clone(f.Clients))[at].Ask
		if !hasRequests(t) {
			t = withKeysOf(t, keyClients.read(file)[at], keyCommonHeaders.name, keyRedirect.name, keyNoEffect.name, keyError.name)
		}
	}
	if keyOperatorAsk.in(t) {
		role.Ask = f.readAsk(t, keyOperatorAsk)
	}
	o := new(requests.Operator)
	c.Operator = o
	read := func(k key[any], result requests.Result) *requests.Request {
		if !k.in(t) {
			return nil
		}
		r := c.readRequest(t, k.name, k.read(t), result)
		knowsID := keyFind.in(t) && slices.Contains([]string{keyRemove.name, keyPromote.name, keyTransfer.name}, k.name)
		if slices.Contains(r.Placeholders(), "id") && !knowsID {
			k.fail(t, "only remove, promote and transfer can send ${id}, and that needs the request find")
		}
		return &r
	}
	o.Find, o.Remove, o.Add = read(keyFind, requests.Nothing), read(keyRemove, requests.Removal), read(keyAdd, requests.Nothing)
	o.Promote, o.Transfer, o.Snapshot = read(keyPromote, requests.Nothing), read(keyTransfer, requests.Nothing), read(keySnapshot, requests.Nothing)
	checkOperator(t, o)
	restore()
	f.checkTexts(t, keyNewMemberArgs.name, role.NewMemberArgs...)
	f.checkKindsIn(file, t.line, 1, role.NewMemberArgs)
	f.Operator, f.Roles, f.Clients = role, append(f.Roles, role), append(f.Clients, role)
	return []workplan.ClientSettings{{
		Count: 1, Operations: o.Operations(), Final: []string{requests.SettleMembers},
		Pause: keyOperatorPause.readOr(t, operatorTimeouts*f.Timeout),
	}}
}

// withKeysOf returns a table that also has some keys of another one, unless it has its own.
func withKeysOf(t, other table, keys ...string) table {
	own := t
	t.values = maps.Clone(t.values)
	for _, key := range keys {
		if !own.has(key) && other.has(key) && t.values != nil {
			t.values[key] = other.value(key)
		}
	}
	return t
}

func checkOperator(t table, o *requests.Operator) {
	sendsID := func(r *requests.Request) bool { return r != nil && slices.Contains(r.Placeholders(), "id") }
	switch {
	case len(o.Operations()) == 0:
		t.failAt(t.line, `an operator needs one of the requests remove, transfer and snapshot, like remove = "DELETE /members/${name}"`)
	case o.Remove == nil && (o.Add != nil || o.Promote != nil):
		t.failAt(t.line, "the operator adds a server only after it has removed it: give the request remove")
	case o.Find != nil && o.Find.Field == "":
		keyFind.fail(t, `must name the id of the member in its response, like json = "members[name=${name}].id"`)
	case o.Remove != nil && o.Add == nil && (o.Find == nil || sendsID(o.Remove)):
		keyRemove.fail(t, "needs the request add. If a server joins by itself and keeps its name as the id, the request find is enough")
	case sendsID(o.Promote) && !sendsID(o.Remove):
		keyPromote.fail(t, "sends ${id}, so remove must do that too; if members keep their ids, send ${name}")
	}
}
