package grid

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/dev/testlevel"
)

// setup is all of a cell except its bug. The zero value has linearizable reads, a client for HTTP, and no excuse.
type setup struct {
	name    string
	promise string
	client  string
	isOfSet bool   // the model is set, unless the bug needs kv
	habit   string // a switch of the server that is harmless, and that the setup excuses
	known   *bug   // it is switched on too, and its findings are listed
	// These are further lines of the tables of cluster.toml.
	serverKeys, workloadKeys, clientKeys, faultKeys string
	answerLists                                     string // in place of the usual list
	tables                                          string // further ones
	argument                                        string // of the servers
}

const (
	timeout   = 100 * time.Millisecond
	slowStart = 32 * timeout // longer than the longest window of faults
)

func setups() (all []setup) {
	for _, promise := range []string{"linearizable", "monotonic", "stale"} {
		for _, client := range []string{"http", "redis", "go"} {
			all = append(all, setup{name: promise + "-" + client, promise: promise, client: client})
		}
		client := map[string]string{"linearizable": "go", "monotonic": "http", "stale": "redis"}[promise]
		all = append(all, setup{name: promise + "-set", promise: promise, client: client, isOfSet: true})
	}
	all = append(all, []setup{
		{name: "may-exit", habit: "planned-exit", serverKeys: `may_exit = true`},
		{name: "may-exit-parts", habit: "planned-exit", serverKeys: `may_exit = ["for maintenance"]`},
		{name: "no-restart", habit: "planned-exit", serverKeys: "may_exit = ['for maintenance']\nrestart = false"},
		{name: "gives-up", habit: "planned-stop", serverKeys: "may_exit = ['for maintenance']\ngives_up = ['stopping all work']"},
		{name: "may-recover", habit: "planned-panic", serverKeys: `may_recover = true`},
		{name: "may-recover-parts", habit: "planned-panic", serverKeys: `may_recover = ["was cancelled"]`},
		{name: "ignored-assertions", habit: "planned-assertion", workloadKeys: `ignored_assertions = ["the queue is short"]`},
		{name: "no-effect", answerLists: `no_effect = ["busy", "aborted"]`},
		{name: "error", answerLists: `error = ["busy", "aborted", "unknown"]`},
		{name: "unjudged", workloadKeys: `unjudged = { ping = 1 }`, clientKeys: `ping = "GET /ping"`},
		{name: "max-down", faultKeys: `max_down = 1`},
		{name: "spared", serverKeys: `except = ["kill"]`},

		{name: "grpc", client: "grpc", serverKeys: serverOfGRPC},
		{name: "versions", client: "versions"},
		{name: "steps", habit: "sealed", tables: steps},
		{name: "operator", tables: operator},

		{name: "serves-late", argument: fmt.Sprint("-serve-after=", slowStart)},
		{name: "replicates-late", argument: fmt.Sprint("-copy-after=", slowStart), serverKeys: `formed = { log = "all followers have joined" }`},
	}...)
	for i := range bugs {
		all = append(all, setup{name: "known-" + bugs[i].name, known: &bugs[i]})
	}
	return all
}

// cell is a bug in a setup.
type cell struct {
	bug bug
	setup
}

// model is the one that shows the bug of the cell. Without a bug, it is the one that shows the known bug.
func (c cell) model() string {
	if c.isOfSet && c.bug.model != "kv" {
		return "set"
	}
	if c.known != nil && c.bug.name == noBug.name {
		return cmp.Or(c.known.model, "kv")
	}
	return cmp.Or(c.bug.model, "kv")
}

const clusterFile = `version = 1

[[server]]
dir = %[1]q
package = "."
count = 3
failover = false
args = [%[2]s]
ready = { port = 8000 }
%[3]s

[[client]]
count = 2
%[4]s
%[5]s

[workload]
model = %[6]q
reads = %[7]q
pause = "30ms"
timeout = "200ms"
%[8]s

[faults]
timeout = "%[9]v"
survives = ["kill", "power", "partition"]
%[10]s
`

// file returns the cluster.toml of a cell. store is the folder of the server.
func (c cell) file(store string) string {
	switches := []string{c.bug.name, c.habit}
	if c.known != nil {
		switches = append(switches, c.known.name)
	}
	switches = slices.DeleteFunc(switches, func(name string) bool { return name == "" || name == noBug.name })
	args := fmt.Sprintf("%q", "-switches="+strings.Join(switches, ","))
	if c.argument != "" {
		args += fmt.Sprintf(", %q", c.argument)
	}
	promise := cmp.Or(c.promise, "linearizable")
	return fmt.Sprintf(clusterFile, store, args, c.serverKeys, c.clientTable(store), c.clientKeys, c.model(), promise, c.workloadKeys, timeout, c.faultKeys) +
		c.tables + shortHistory(c.model()+c.workloadKeys)
}

// shortHistory returns a table with small bursts for the short form of the tests, because these servers have no threshold to
// reach. A workload with one key makes no bulk writes, and the table would turn them on.
func shortHistory(workload string) string {
	if strings.Contains(workload, "register") || strings.Contains(workload, "keys = 1") || testlevel.Size(0, 1) == 1 {
		return ""
	}
	return "\n[snapshots]\nbulk_writes = 300\ntime_jump = '10s'\n"
}

func (c cell) clientTable(store string) string {
	if c.client == "go" {
		return fmt.Sprintf("dir = %q\npackage = '.'\nargs = ['-client']\ninspect = 'status'", store)
	}
	client := cmp.Or(c.client, "http")
	lines := protocols[client] + requests[client][c.model()]
	if strings.HasSuffix(client, "versions") {
		lines = protocols["http"] + strings.NewReplacer(`json = "value"`, `json = "value", version = "version"`, "/cas", "/swap", "${old}", "${version}").Replace(requests["http"][c.model()])
	}
	if client == "only-versions" {
		lines = strings.Replace(lines, `/put?key=${key}&value=${value}"`, `/swap?key=${key}&value=${value}&old=${version}"`+"\nrefused = [409]", 1)
	}
	return strings.ReplaceAll(lines, "STORE", store) + "\n" + cmp.Or(c.answerLists, `no_effect = ["busy"]`)
}

const serverOfGRPC = `tags = ["grpc"]
env = { CA = "${ca}" }
files = { "/etc/own.pem" = "${certificate}", "/etc/own.key" = "${private_key}" }`

const steps = `
[[step]]
when = "before-first-start"
args = ["make-key"]
capture = { key = "key" }

[[step]]
when = "once"
request = "POST /init"
capture = { token = "auth.token" }

[[step]]
when = "after-start"
request = "POST /unseal?key=${captured key}&value=${captured token}"
ok = ["unsealed: true"]
`

const operator = `
[operator]
find = { request = "GET /members", json = "[name=${name}].id" }
remove = { request = "POST /remove?key=${id}", missing = [404], refused = [409] }
add = "POST /add?key=${name}"
`

var protocols = map[string]string{
	"grpc": `grpc = 9000
tls = true
types = ['STORE/store.proto']
missing = ["NOT_FOUND"]
inspect = { request = "Store/Call", body = '{"name": "status"}', json = "value", position = "position", digest = "digest" }`,
	"http": `http = 8000
missing = [404]
inspect = { request = "GET /status", position = "position", digest = "digest" }`,
	"redis": `redis = 6379
inspect = { request = "status", position = "position", digest = "digest" }`,
}

// requests has the lines for a protocol and a model.
var requests = map[string]map[string]string{
	"http": {
		"kv": `
get = { request = "GET /get?key=${key}", json = "value" }
put = "POST /put?key=${key}&value=${value}"
delete = "POST /delete?key=${key}"
cas = { request = "POST /cas?key=${key}&value=${value}&old=${old}", refused = [409] }`,
		"log": `
read = "GET /read?key=${key}"
append = "POST /append?key=${key}&value=${value}"`,
		"set": `
read = "GET /read?key=${key}"
add = "POST /append?key=${key}&value=${value}"`,
	},
	"grpc": {
		"kv": `
get = { request = "grid.Store/Read", body = '{"name": "get", "key": "${base64 ${key}}"}', json = "0.value" }
put = { request = "Call", body = '{"name": "put", "key": "${base64 ${key}}", "value": "${value}"}' }
delete = { request = "Call", body = '{"name": "delete", "key": "${base64 ${key}}"}' }
cas = { request = "Call", body = '{"name": "cas", "key": "${base64 ${key}}", "value": "${value}", "old": "${old}"}', refused = ["FailedPrecondition"] }`,
		"log": `
read = { request = "Call", body = '{"name": "read", "key": "${base64 ${key}}"}', json = "values" }
append = { request = "Call", body = '{"name": "append", "key": "${base64 ${key}}", "value": "${value}"}' }`,
	},
	"redis": {
		"kv": `
get = "get ${key}"
put = "put ${key} ${value}"
delete = "delete ${key}"
cas = "cas ${key} ${value} ${old}"`,
		"log": `
read = "read ${key}"
append = "append ${key} ${value}"`,
		"set": `
read = "read ${key}"
add = "append ${key} ${value}"`,
	},
}
