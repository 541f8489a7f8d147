package clusterfile

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const referenceHead = `# All keys of cluster.toml

<!-- Generated from the declarations of the keys: go test ./internal/servers/clusterfile -run Generated -rewrite -->

This page lists each key. [The guide](../servers/cluster-toml.md) explains the file, its placeholders, the models and the faults.
A duration is a text like ~"500ms"~ or ~"1m30s"~.
`

const referenceEnd = `
## Completion in an editor

~simrun init cluster~ writes the JSON Schema [cluster.schema.json](cluster.schema.json) beside ~cluster.toml~, and links it in the first line:
~#:schema ./cluster.schema.json~. An editor that uses Taplo reads this line. For an existing file, copy the schema and add the line.
Copy it again after an upgrade of raftsim. No run reads the schema.

The schema checks the names of keys, their types, and the bounds of numbers. It takes keys and words only in lower case, though ~simrun~ also takes capitals.
Only ~simrun~ checks placeholders, the bounds of durations, and rules between keys.
If your file defines its own operations, the editor may not flag a mistyped key in ~[[client]]~, because that key could be the name of an operation.
`

// section is a part of the reference page. In its text, ~ stands for a backquote.
type section struct {
	title, text string
	sets        []*keySet
}

var sections = []section{
	{title: "The file", sets: fileForm.sets, text: "These keys and tables are at the top level."},
	{title: "Servers", sets: serverForm.sets, text: `The keys of ~[[server]]~. Some keys give a text to look for in the server's log. Such a text matches each line that contains it.
In ~ready~, ~formed~ and ~leads~, ~${any}~ stands for any text.
See also [what is checked](../servers/what-is-checked.md) and [rolling upgrades](../servers/rolling-upgrades.md).`},
	{title: "Clients", sets: []*keySet{nameKeys, orderKeys, clientKeys}, text: `The keys of each ~[[client]]~.
[A client in Go](../servers/write-a-client.md) needs ~package~, and can have ~dir~, ~version~, ~tags~, ~args~, ~env~ and ~files~ as [a server](#servers) can.`},
	{title: "Clients with requests", sets: []*keySet{portKeys, tlsKeys, grpcKeys, requestClientKeys, headerKeys},
		text: `A ~[[client]]~ without Go needs one of ~http~, ~https~, ~redis~ and [~grpc~](../servers/grpc.md).
It also needs a [request](#requests) for each of its operations, under the name of that operation: ~compact = "POST /compact"~, or ~get = "GET ${key}"~ for Redis.`},
	{title: "Requests", sets: []*keySet{requestKeys, resultKeys, extraKeys},
		text: `A request is a text such as ~"GET /kv/${key}"~, or a table with these keys and those for [responses](#responses).`},
	{title: "Watches", sets: []*keySet{watchKeys}, text: "Further keys of [the request ~watch~](../servers/watches.md)."},
	{title: "Responses", sets: []*keySet{ruleKeys}, text: `These keys tell the client what a response means. Each lists status codes, or texts to look for in the response.
Put a key into one request, or into ~[[client]]~ or ~[operator]~ to apply it to all their requests.
If a response matches the text of one key and the status of another, the text decides. If it matches the texts of two keys, the key that comes first in this table decides.
For gRPC, write codes in place of statuses: ~missing = ["NotFound"]~ or ~["NOT_FOUND"]~.`},
	{title: "Settings", sets: settingForm.sets,
		text: `Each key of ~[settings]~ names a setting. It has either ~values~, or ~min~ and ~max~: ~cache = { min = 1, max = 1000 }~.`},
	{title: "Workload", sets: []*keySet{workloadKeys}, text: "The keys of ~[workload]~."},
	{title: "Faults", sets: []*keySet{faultKeys}, text: "The keys of ~[faults]~. See also [the lengths and rates of faults](../servers/tune-faults.md)."},
	{title: "Disk", sets: []*keySet{diskKeys}, text: "The keys of ~[disk]~. See also [the simulated Linux](simulated-linux.md)."},
	{title: "Snapshots", sets: []*keySet{snapshotKeys}, text: "The keys of ~[snapshots]~. See also [how runs reach snapshots](../servers/snapshots.md)."},
	{title: "Steps", sets: []*keySet{stepKeys, requestStepKeys, commandKeys},
		text: `A [~[[step]]~](../servers/steps.md) is a command, with ~args~, ~package~ or [~binary~](#servers), or a request.
A request has [the keys](#requests) ~request~, ~body~, ~headers~ and ~json~, and those for responses except ~missing~. It can use the placeholders of the server, such as ~${address}~.
Unless the step names its own [protocol and port](#clients-with-requests), it uses those of the first client with requests. It does not inherit that client's headers, or its keys for responses.`},
	{title: "Operator", sets: []*keySet{operatorKeys},
		text: `[~[operator]~](../servers/membership.md) needs one of ~remove~, ~transfer~ and ~snapshot~.
It can also have a [protocol, a port and ~headers~](#clients-with-requests), and the keys for [responses](#responses).
Without a port, it takes that of the first client with requests. That client's ~headers~, ~redirect~, ~no_effect~ and ~error~ are then its defaults.`},
}

// Reference returns the page with all keys.
func Reference() []byte {
	page := referenceHead
	var listed []*keySet
	for _, s := range sections {
		listed = append(listed, s.sets...)
	}
	// A set without a section follows the key of its table. So the page lacks no key.
	var addRows func(set *keySet, prefix string)
	addRows = func(set *keySet, prefix string) {
		for _, d := range set.keys {
			page += row(d, prefix)
			for _, inner := range innerSets(d) {
				if !slices.Contains(listed, inner) {
					listed = append(listed, inner)
					addRows(inner, prefix+d.name+".")
				}
			}
		}
	}
	for _, s := range sections {
		page += "\n## " + s.title + "\n\n" + s.text + "\n\n| key | values | default | example | meaning |\n|---|---|---|---|---|\n"
		for _, set := range s.sets {
			addRows(set, "")
		}
	}
	return []byte(strings.ReplaceAll(page+referenceEnd, "~", "`"))
}

func innerSets(d *declaration) (sets []*keySet) {
	for _, f := range d.forms {
		sets = append(sets, f.sets...)
	}
	return sets
}

func row(d *declaration, prefix string) string {
	code := func(text string) string {
		if text == "" {
			return ""
		}
		return "`" + text + "`"
	}
	otherwise := cmp.Or(d.otherwise, code(string(d.schema.Default)), "none")
	return fmt.Sprintf("| %s | %s | %s | %s | %s |\n", code(prefix+d.name), d.words, otherwise, code(d.example), d.doc)
}

// surroundings returns a file that ends in a table for the example of a key.
func surroundings(set *keySet, d *declaration) (start, lastTable string) {
	const (
		top      = "version = 1\n"
		master   = "[[server]]\nname = 'master'\npackage = './master'\ncount = 3\nleads.log = 'leads ${term}'\n"
		server   = "[[server]]\npackage = 'example.com/db'\n"
		goClient = "[[client]]\nname = 'go'\npackage = './client'\n"
		load     = "[workload]\nmodel = 'kv'\nunjudged = { compact = 1 }\n"
		whole    = top + master + goClient + load
		own      = "[[client]]\nhttp = 1\noperations = ['compact']\ncompact = 'POST /compact'\n"
		step     = "[[step]]\nwhen = 'once'\n"
	)
	switch d {
	case keyFinal.declaration, keyCurrentReads.declaration, keyWrites.declaration:
		return top + master + goClient, "[workload]\nmodel = 'own'\noperations = { balance = 1, deposit = 1 }\n"
	case keyTTL.declaration, keyAlwaysExpires.declaration:
		return top + master + goClient, "[workload]\nmodel = 'lock'\nttl = '1s'\n"
	case keyVisibility.declaration, keyOrdered.declaration, keyExactlyOnce.declaration, keyBatch.declaration:
		return top + master + goClient, "[workload]\nmodel = 'queue'\nvisibility_timeout = '1s'\n"
	case keyCreate.declaration:
		return whole, "[[client]]\nhttp = 1\noperations = ['cas']\ncas = 'PUT /${key}/${old}/${value}'\n"
	case keyLeadsWith.declaration:
		return whole + server, "[server.leads]\nlog = 'a ${term}'\n"
	case keyIsolation.declaration:
		return top + master + goClient, load + "operations = { get = 1, put = 1, txn = 1 }\n"
	case keyWatches.declaration, keyWatchRepeats.declaration:
		return top + master + goClient, load + "positions = 'store'\noperations = { get = 1, put = 1, watch = 1 }\n"
	case keyRowKey.declaration, keyRowValue.declaration:
		return whole + "operations = { get = 1, put = 1, scan = 1 }\n[[client]]\nhttp = 1\noperations = ['scan']\n",
			"[client.scan]\nrequest = 'GET /'\nrow_value = 'v'\n"
	case keyValues.declaration:
		return whole, "[settings.mode]\n"
	case keyGRPC.declaration:
		set = grpcKeys
	}
	switch set {
	case fileKeys:
		return "", top + "server.package = '.'\nclient.package = '.'\nworkload.model = 'kv'\n"
	case workloadKeys:
		return top + master + goClient, load
	case readyKeys:
		return whole + server, "[server.ready]\n"
	case leadsKeys:
		return whole + server, "[server.leads]\nlog = 'a'\n"
	case formedLineKeys:
		return whole + server, "[server.formed]\nlog = 'a'\n"
	case clientKeys, requestClientKeys, headerKeys, tlsKeys, ruleKeys:
		return whole, own
	case formedAnswerKeys, formedEachKeys:
		return top + master + load + goClient, "[client.formed]\nanswer = 'get'\n"
	case inspectKeys, requestKeys, resultKeys:
		return whole + own, "[client.inspect]\nrequest = 'GET /'\nposition = 'a'\ndigest = 'b'\n"
	case extraKeys:
		return whole + "positions = 'store'\n[[client]]\nhttp = 1\noperations = ['delete']\n", "[client.delete]\nrequest = 'DELETE /${key}'\n"
	case watchKeys:
		return whole + "positions = 'store'\noperations = { get = 1, put = 1, watch = 1 }\n[[client]]\nhttp = 1\noperations = ['watch']\n",
			"[client.watch]\nrequest = 'GET /${key}/${from}'\nevent_value = 'v'\nevent_position = 'p'\n"
	case portKeys:
		return whole, step + "request = 'GET /'\n"
	case grpcKeys:
		return whole, step + "request = 'KV/Init'\ngrpc = 1\ntypes = './api'\n"
	case requestStepKeys:
		return whole + own, step + "request = 'GET /'\n"
	case stepKeys, commandKeys:
		return whole, step + "args = ['a']\n"
	case sourceKeys:
		return whole, server + "cgo = true\n"
	case binaryKeys:
		return whole, "[[server]]\nbinary = 'a'\n"
	case operatorKeys:
		return whole + own, "[operator]\nremove = 'DELETE /${name}'\nadd = 'PUT /${name}'\n"
	case settingKeys:
		return whole, "[settings.cache]\nmin = 1\nmax = 2\n"
	case faultKeys:
		return whole, "[faults]\n"
	case snapshotKeys:
		return whole, "[snapshots]\n"
	case diskKeys:
		return whole, "[disk]\n"
	}
	return whole, server
}

// No key takes a fraction. So a key that accepts one is declared, but never read.
func TestEachKeyTakesItsExampleAndRefusesAWrongType(t *testing.T) {
	sets := []*keySet{fileKeys}
	for i := 0; i < len(sets); i++ {
		for _, d := range sets[i].keys {
			for _, inner := range innerSets(d) {
				if !slices.Contains(sets, inner) {
					sets = append(sets, inner)
				}
			}
			if hasSection := sets[i] == fileKeys && d.forms != nil; !hasSection {
				checkExample(t, sets[i], d)
			}
		}
	}
}

func checkExample(t *testing.T, set *keySet, d *declaration) {
	start, lastTable := surroundings(set, d)
	text := start + regexp.MustCompile(`(?m)^`+d.name+` = .*\n`).ReplaceAllString(lastTable, "") + d.name + " = "
	_, err := Parse(FileName, []byte(text+d.example), testFaults)
	if err != nil {
		t.Errorf("%s = %s: %v", d.name, d.example, err)
	}
	_, err = Parse(FileName, []byte(text+"1.5"), testFaults)
	if err == nil {
		t.Errorf("the reader accepts the last line of\n%s1.5", text)
	}
}
