package pagetest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/internal/servers/cluster"
)

// Other tests run the code of the page: the starter of docs/servers/real-servers.md, and an example of package simclient.
func TestListingsOfTheClient(t *testing.T) {
	compareListings(t, "docs/servers/write-a-client.md", 2, "internal/servers/command/start/sim/client/main.go.txt", "scenarios/hosted/simclient/example_test.go")
}

// Only its first listing is a whole function.
func TestListingOfTheContract(t *testing.T) {
	compareListings(t, "docs/raft/your-own-state-machine.md", 2, "docs/counter/contract_test.go")
}

// compareListings demands that a page has so many listings of Go, and that the first ones are parts of these files.
func compareListings(t *testing.T, name string, count int, files ...string) {
	t.Helper()
	root, p := load(t, name)
	if len(p.listings["go"]) != count {
		t.Fatalf("the page has %d listings of Go, and this test knows %d", len(p.listings["go"]), count)
	}
	for i, file := range files {
		source, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatal(err)
		}
		if listing := p.listings["go"][i]; !strings.Contains(string(source), listing) {
			t.Errorf("%s does not have this listing of the page:\n%s", file, listing)
		}
	}
}

var (
	// keyTable matches the heading and the rows of a table of keys.
	keyTable = regexp.MustCompile(`(?m)^\| key of ([^|]+) \| default \| example \|.*\n((?:\|.*\n)+)`)
	// keyExample matches the third cell of a row.
	keyExample = regexp.MustCompile("(?m)^\\|[^|]+\\|[^|]+\\| `([^`]+)` \\|")
)

// allKeys has a place for the examples of each table of keys.
const allKeys = `<the file>
[[server]]
name = "master"
package = "./master"
[[server]]
<[[server]]>
[[client]]
http = 8000
put = { request = "PUT /kv/${key}", body = "${value}" }
[client.get]
<a request>
[[client]]
<[[client]]>
[workload]
<[workload]>
[faults]
<[faults]>
[disk]
<[disk]>
`

// The first listing is a whole cluster.toml, and so are the examples of all keys together.
func TestExamplesOfTheKeys(t *testing.T) {
	const name = "docs/servers/cluster-toml.md"
	root, p := load(t, name)
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	examples := map[string]string{}
	for _, table := range keyTable.FindAllStringSubmatch(string(text), -1) {
		for _, row := range keyExample.FindAllStringSubmatch(table[2], -1) {
			examples["<"+strings.Trim(table[1], "`")+">"] += row[1] + "\n"
		}
	}
	all := allKeys + p.listings["toml"][1]
	for place, lines := range examples {
		if !strings.Contains(all, place) {
			t.Errorf("allKeys lacks %s", place)
		}
		all = strings.Replace(all, place, lines, 1)
	}
	for _, content := range []string{p.listings["toml"][0], all} {
		file := filepath.Join(t.TempDir(), "cluster.toml")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := cluster.LoadFile(file); err != nil {
			t.Errorf("%v\n%s", err, content)
		}
	}
}
