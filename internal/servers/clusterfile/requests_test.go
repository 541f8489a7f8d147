package clusterfile

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"raftsim/scenarios"
)

// joinerFile has servers that join, and clients without Go.
const joinerFile = `version = 1
#top
[[server]]
dir = "testdata/joiner"
package = "."
count = 3
args = ["${first ${except n1 -join=n1}}"]
ready = { port = 8000 }
leads = { log = "has won" }
#server
[[client]]
http = 8000
get = "GET /kv/${key}"
put = { request = "PUT /kv/${key}", body = "${value}" }
missing = [404]
#client
[faults]
timeout = "200ms"
recovery = "3s"
#workload
`

func TestOperationsComeFromTheRequests(t *testing.T) {
	for added, want := range map[string][]string{
		"":                             {"get", "put"},
		`delete = "DELETE /kv/${key}"`: {"delete", "get", "put"},
		"snap = 'POST /snap'\n[workload]\nunjudged = { snap = 1 }": {"get", "put", "snap"},
	} {
		f := mustParse(t, strings.Replace(joinerFile, "#client", added, 1))
		if got := f.Plan.OperationsOfClient(1); !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", added, got, want)
		}
	}
}

// Each mistake is in the line that has the new text.
func TestMistakesInRequestsAndJoins(t *testing.T) {
	const get, put = `get = "GET /kv/${key}"`, `put = { request = "PUT /kv/${key}", body = "${value}" }`
	for _, c := range []struct{ old, wrong, says string }{
		{"http = 8000", "http = 80000", "must be the port of the servers"},
		{"http = 8000", `http = "http://n1:8000"`, "like http = 8000"},
		{"http = 8000", "http = 8000\npackage = './client'", "only one of the keys"},
		{"[[client]]\nhttp = 8000", "[[client]]", "like http = 8000"},
		{"[[client]]\nhttp = 8000\n" + get, "[[client]]\nhttp = 8000", `needs a request for the operation get, like get = "GET /kv/${key}"`},
		{"[[client]]\nhttp = 8000", "[[client]]\nhttp = 8000\nfinal = ['settle']", "needs a request for the operation settle"},
		{get, `gett = "GET /"`, "unknown key: the keys here are"},
		{get, `get = "/kv/${key}"`, "a method and a path"},
		{get, `get = "GET http://n1/kv"`, "a method and a path"},
		{get, `get = "GET /kv/${key} HTTP/1.1"`, "a method and a path"},
		{"#client", "delete = 'DELETE /${key}'\n[workload]\noperations = { get = 1, put = 1 }", "would never send it"},
		{"#client", "create = 'POST /${key}/${value}'", "add cas"},
		{"#top", "workload = { model = 'kvs' }", "must be register, kv"},
		{"missing = [404]", "missing = ['404']", "without quotes"},
		{`"has won"`, `"${servers:nope x}"`, "the kinds are"},
		{"-join=n1", "${servers separator=; a}", "must be in quotes"},
		{get, `get = 3`, "a method and a path"},
		{get, `get = "GET /kv/${kye}"`, "a request can have ${key}"},
		{get, `get = "GET /kv/${key"`, "has no }"},
		{get, `get = "GET /100%"`, "%25"},
		{get, `get = { url = "/kv" }`, "the keys here are request, body"},
		{get, `get = { request = "GET /", json = "" }`, "must name a field"},
		{get, `get = { request = "GET /", headers = { "a b" = "c" } }`, "the name of a header"},
		{get, `get = "GET /kv"`, "must send ${key}"},
		{put, `put = "PUT /kv/${key}"`, "must send ${value}"},
		{put, `put = { request = "PUT /", body = '{"v": ${value}}' }`, "is not JSON"},
		{"#client", `cas = "PUT /${key}/${value}"`, "must send ${old}"},
		{"missing = [404]", "missing = [4040]", "statuses from 200 to 599"},
		{"missing = [404]", "missing = ['']", "or parts of responses"},
		{"#client", `ask = "filer"`, "a table of servers: server"},
		{"leads = { log = \"has won\" }", "after_leader = true", "needs a key like leads"},
		{"${except n1 -join=n1}", "${except -join=n1}", "a server and a text"},
		{"-join=n1", "${servers:master ${address}}", `no table of servers has the name "master": the kinds are server`},
		{"#top", `date = "tomorrow"`, "like date = 2030-06-01"},
		{"#top", `date = 1900-01-01`, "the years 1971 to 2199"},
	} {
		line := 1 + strings.Count(joinerFile[:strings.Index(joinerFile, c.old)], "\n")
		_, err := Parse("cluster.toml", []byte(strings.Replace(joinerFile, c.old, c.wrong, 1)), testFaults)
		var wrong *scenarios.FileError
		if !errors.As(err, &wrong) || wrong.Line != line || !strings.Contains(wrong.Problem, c.says) || strings.Contains(wrong.Problem, "\n") {
			t.Errorf("%s: %v; want line %d and %q", c.wrong, err, line, c.says)
		}
	}
}

func TestPlaceholdersOfKindsAndStarts(t *testing.T) {
	master, volume := &Role{Name: "Master"}, &Role{Name: "volume"}
	const text = `${servers:master separator="; " ${name},${index}} ${others:volume} ${on n3 a}${except n3 b} ${first c}${later d}`
	for want, p := range map[string]Place{
		"n1,0; n2,1 10.0.0.4 a c":          {Proc: 3},
		"n1,0; n2,1 10.0.0.3,10.0.0.4 b d": {Proc: 1, Joined: true},
	} {
		p.Servers = []*Role{master, master, volume, volume}
		if got, err := p.Expand(text); got != want || err != nil {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	}
}

// A step that captures a password cannot send it first.
func TestStepsOfRedisHaveTheSetupThatTheyCanFill(t *testing.T) {
	f := mustParse(t, `version = 1
[[server]]
package = "."
ready = { port = 6379 }
[[client]]
redis = 6379
setup = ["SELECT 1", "AUTH ${captured password}"]
get = "GET ${key}"
put = "SET ${key} ${value}"
[[step]]
when = "once"
request = "ACL GENPASS"
capture = { password = "." }
[[step]]
when = "after-start"
request = "PING ${name}"
`)
	first, second := f.Steps[0], f.Steps[1]
	values, err := second.Client.ValuesWithSetup(f.TrialPlace(), second.Request)
	if len(first.Client.Setup) != 1 || len(second.Client.Setup) != 2 || err != nil || values["captured password"] == "" || values["name"] != "n1" {
		t.Errorf("the steps have the setups %v and %v, and the values %v, %v", first.Client.Setup, second.Client.Setup, values, err)
	}
}

func TestErrorsOfferRequests(t *testing.T) {
	const server = "version = 1\n[[server]]\npackage = '.'\n"
	const client = "[[client]]\nhttp = 8000\nget = 'GET /${key}'\nput = 'PUT /${key}/${value}'\n"
	for text, want := range map[string]string{
		server: "http = 8000",
		server + client + client + "name = 'writer'\noperations = ['put']\n": "under redirect",
	} {
		if _, err := Parse(FileName, []byte(text), testFaults); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
