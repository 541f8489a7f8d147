// Package schemacheck tests the JSON Schema of cluster.toml with a validator, which the main module must not depend on.
package schemacheck

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/BurntSushi/toml"
	"github.com/santhosh-tekuri/jsonschema/v6"
)

const root = "../.."

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// compile also checks the schema against that of its dialect.
func compile() *jsonschema.Schema {
	return must(jsonschema.NewCompiler().Compile(root + "/docs/reference/cluster.schema.json"))
}

// asJSON converts TOML, as an editor does. A date becomes a text.
func asJSON(text string) any {
	var values map[string]any
	must(toml.Decode(text, &values))
	return must(jsonschema.UnmarshalJSON(bytes.NewReader(must(json.Marshal(values)))))
}

func TestClusterFilesOfTheRepositoryAreValid(t *testing.T) {
	const leastFiles = 15
	schema, files, found := compile(), os.DirFS(root), 0
	hasServers := regexp.MustCompile(`(?m)^\[\[?server\]`)
	asInitCluster := strings.NewReplacer("%s = %q%s", `package = "./cmd/node"`, "\n%s\n", "\nleads = { log = 'leads' }\n")
	must(0, fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(strings.TrimSuffix(name, ".txt"), ".toml") {
			return err
		}
		text := string(must(fs.ReadFile(files, name)))
		if !hasServers.MatchString(text) {
			return nil
		}
		found++
		if err := schema.Validate(asJSON(asInitCluster.Replace(text))); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		return nil
	}))
	if found < leastFiles {
		t.Errorf("found %d cluster files, want at least %d", found, leastFiles)
	}
}

// eachTable has each kind of table. The names that a user chooses are in quotes.
const eachTable = `version = 1
date = 2030-06-01
[[server]]
package = "example.com/db"
count = [3, 5]
restart = false
env = { "LEVEL" = 1 }
upgrade = { version = "v1.3.0" }
ready = { port = 7000 }
leads = { log = "leads", until = "follows" }
formed = { log = "joined", each = true }
[[client]]
http = 8000
get = "GET /${key}"
put = { request = "PUT /${key}", body = "${value}" }
setup = ["PUT /a", { request = "PUT /b", ok = 409 }]
missing = [404]
formed = { request = "GET /status", each = true }
inspect = { request = "GET /status", position = "index", digest = "hash" }
[[client]]
name = "go"
package = "./client"
formed = { answer = "get" }
[[step]]
when = "before-first-start"
args = ["init"]
capture = { "id" = "." }
[[step]]
when = "once"
request = "POST /init"
to = "n1"
[operator]
snapshot = { request = "POST /snapshot", json = "ok" }
pause = "1m30s"
[settings]
"cache" = { min = 1, max = 9 }
[workload]
model = "kv"
operations = { "get" = 2, "put" = 1 }
[faults]
except = ["rot"]
[disk]
model = "ext4"
`

func TestEachMistypedKeyIsRejected(t *testing.T) {
	schema := compile()
	must(0, schema.Validate(asJSON(eachTable)))
	for _, at := range regexp.MustCompile(`[a-z]+( =|\])`).FindAllStringIndex(eachTable, -1) {
		text := eachTable[:at[0]] + "x" + eachTable[at[0]:]
		if schema.Validate(asJSON(text)) == nil {
			t.Errorf("the schema accepts the last key of\n%s", text[:at[1]+1])
		}
	}
}

func TestWrongValuesAreRejected(t *testing.T) {
	schema := compile()
	for right, wrong := range map[string]string{
		"version = 1": "version = 2", "2030-06-01": `"June"`, "[3, 5]": "[3, 32]", "false": `"no"`, "7000": "70000",
		"[404]": "[4040]", `"once"`: `"twice"`, `"1m30s"`: `"90"`, `"get" = 2`: `"get" = 0`, `"rot"`: `"rust"`,
		`"ext4"`: `"zfs"`, `["init"]`: `"init"`, `to = "n1"`: "missing = [404]", `package = "example.com/db"`: "",
	} {
		if schema.Validate(asJSON(strings.Replace(eachTable, right, wrong, 1))) == nil {
			t.Errorf("the schema accepts %q in place of %q", wrong, right)
		}
	}
}

func TestOwnOperationsAreKeysOfAClient(t *testing.T) {
	schema := compile()
	text := strings.Replace(eachTable, "http = 8000", "http = 8000\ncompact = 'POST /compact'", 1)
	for _, c := range []struct{ old, new string }{
		{old: `model = "kv"`, new: `model = "own"`},
		{old: `model = "kv"`, new: "unjudged = { compact = 1 }"},
		{old: "missing = [404]", new: "operations = ['compact']"},
		{old: "missing = [404]", new: "final = ['compact']"},
	} {
		if err := schema.Validate(asJSON(strings.Replace(text, c.old, c.new, 1))); err != nil {
			t.Errorf("with %s: %v", c.new, err)
		}
	}
}
