package clusterfile

import (
	"maps"
	"slices"
	"time"

	"raftsim/internal/servers/build"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workload"
)

// readOperator adds the client of the table [operator]. It returns its settings, or nil if the file has no such table.
func (f *File) readOperator(file table) []workload.ClientSettings {
	const keyOperator, usualPauses = "operator", 2
	t := file.table(keyOperator)
	if !file.has(keyOperator) || file.err != nil {
		return nil
	}
	if len(f.Clients) == maxClients || f.role(keyOperator) != nil {
		file.fail(keyOperator, "is a further client with the name operator: have at most %d others, with other names", maxClients-1)
	}
	restore := f.hideOwnCaptures() // a new member has other ones than the operator knows
	c, keys := f.protocolFor(t, "remove")
	t.allow(slices.Concat(keys, ruleKeys(), []string{"find", "remove", "add", "promote", "transfer", "snapshot", "headers", "args", "pause", "ask"})...)
	role := &Role{Name: keyOperator, Line: t.line, Requests: c, Restart: true, Builds: []build.Source{{Env: []string{"GOWORK=off"}}}, NewMemberArgs: t.list("args")}
	if at := slices.IndexFunc(file.tables("client"), hasRequests); at >= 0 {
		role.Ask = slices.Compact(slices.Clone(f.Clients))[at].Ask
		if !hasRequests(t) {
			t = withKeysOf(t, file.tables("client")[at], "headers", string(requests.Redirect), string(requests.NoEffect), string(requests.Failure))
		}
	}
	if t.has("ask") {
		role.Ask = f.readAsk(t)
	}
	o := new(requests.Operator)
	c.Operator = o
	read := func(key string, result requests.Result) *requests.Request {
		if !t.has(key) {
			return nil
		}
		r := c.readRequest(t, key, t.value(key), result)
		if slices.Contains(r.Placeholders(), "id") && (!t.has("find") || key == "find" || key == "add" || key == "snapshot") {
			t.fail(key, "only remove, promote and transfer can send ${id}, and that needs the request find")
		}
		return &r
	}
	o.Find, o.Remove, o.Add = read("find", requests.Nothing), read("remove", requests.Removal), read("add", requests.Nothing)
	o.Promote, o.Transfer, o.Snapshot = read("promote", requests.Nothing), read("transfer", requests.Nothing), read("snapshot", requests.Nothing)
	checkOperator(t, o)
	restore()
	f.checkTexts(t, "args", role.NewMemberArgs...)
	f.checkKindsIn(file, t.line, 1, role.NewMemberArgs)
	f.Operator, f.Roles, f.Clients = role, append(f.Roles, role), append(f.Clients, role)
	return []workload.ClientSettings{{
		Count: 1, Operations: o.Operations(), Final: []string{requests.SettleMembers}, Pause: t.duration("pause", usualPauses*f.Timeout, time.Millisecond, time.Hour),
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
		t.fail("find", `must name the id of the member in its answer, like json = "members[name=${name}].id"`)
	case o.Remove != nil && o.Add == nil && (o.Find == nil || sendsID(o.Remove)):
		t.fail("remove", "needs the request add. If a server joins by itself and keeps its name as the id, the request find is enough")
	case sendsID(o.Promote) && !sendsID(o.Remove):
		t.fail("promote", "sends ${id}, so remove must do that too; if members keep their ids, send ${name}")
	}
}
