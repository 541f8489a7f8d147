package grid

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/servers/workplan"
)

const feedFile = `version = 1
[[server]]
dir = %q
package = "."
count = 3
args = ["-id=${name}", "-peers=${others ${name}}", "-bug=%s"]
ready = { port = 8000 }
leads = { log = "became leader in term ${term}" }
[workload]
positions = "store"
watches = %q
[faults]
timeout = "300ms"
except = ["rot"]
[snapshots]
bulk_writes = 100
time_jump = "10s"
[[client]]
http = 8000
count = 3
missing = [404]
redirect = ["not the leader"]
get = { request = "GET /kv/get/${key}", json = "Value", position = "Revision" }
delete = "POST /kv/delete/${key}"
put.request = "POST /kv/put/${key}?value=${value}"
%s
`

// These end feedFile. Their verb is for what the server sends.
const (
	positionOfPut = "put.position = 'Revision'\n"
	feedOfAllKeys = "[client.watch]\nrequest = 'GET /watch?send=%s&after=${after}'\n" + eventFields
	feedOfOneKey  = `[client.watch]
request = "GET /moved?send=%s&key=${key}"
headers = { Last-Event-ID = "${after}" }
event_value = "sse:data"
event_position = "sse:id"
heartbeats = ["tick"]`
)

// feed is a cluster.toml for the server in testdata/feed.
type feed struct {
	name, promise, client string
	bugs                  []string // only the night has more than the first
}

func TestWatchesOfAReplicatedServer(t *testing.T) {
	buildsServers(t)
	source := feedSource(t)
	ofEvery, ofNewest := []string{"failover", "uncommitted"}, []string{"oldest", "failover", "uncommitted"}
	feeds := []feed{
		{name: "SSE with positions from reads", promise: workplan.EveryChange, client: feedOfOneKey, bugs: ofEvery},
		{name: "every change", promise: workplan.EveryChange, client: positionOfPut + feedOfAllKeys, bugs: ofEvery},
		{name: "newest change", promise: workplan.NewestChange, client: positionOfPut + feedOfAllKeys, bugs: ofNewest},
		{name: "newest change with positions from reads", promise: workplan.NewestChange, client: feedOfAllKeys, bugs: ofNewest},
	}
	if !testlevel.WithRepeats() {
		feeds = feeds[:1]
	}
	for _, f := range feeds {
		t.Run(f.name, func(t *testing.T) {
			f.mustPass(t, source)
			for _, bug := range testlevel.Cases(1, f.bugs) {
				f.mustFail(t, source, bug)
			}
		})
	}
}

func feedSource(t *testing.T) string {
	folder := t.TempDir()
	check(t, os.CopyFS(folder, os.DirFS("../knownbugs/testdata/classic")))
	check(t, os.Remove(filepath.Join(folder, "main.go")))
	check(t, os.CopyFS(folder, os.DirFS("testdata/feed")))
	return folder
}

func (f feed) campaign(t *testing.T, source, bug string, flags ...string) result {
	return campaignOf(t, bug, fmt.Sprintf(feedFile, source, bug, f.promise, fmt.Sprintf(f.client, f.promise)), "", flags...)
}

func (f feed) mustPass(t *testing.T, source string) {
	r := f.campaign(t, source, "none", "--seeds", fmt.Sprint("1-", testlevel.Size(5, 200)))
	events, changes := r.Evidence.Counts.Checked.Of("watch event"), r.Evidence.Counts.LeaderChanges
	t.Logf("%d events, and %d leader changes", events, changes)
	if r.ExitCode != cli.ExitPass || events == 0 || changes == 0 {
		t.Errorf("want a pass with events and leader changes; got %v", r)
	}
}

func (f feed) mustFail(t *testing.T, source, bug string) {
	const rule = "LIN/" + workplan.WrongWatch
	r := f.campaign(t, source, bug, "--seeds", "1-200", "--stop-at", rule)
	isOther := func(identity string) bool { return !strings.HasPrefix(identity, rule) }
	if r.ExitCode != cli.ExitViolation || slices.ContainsFunc(r.findings(), isOther) {
		t.Errorf("%s: want only findings of %s; got %v", bug, rule, r)
	}
}
