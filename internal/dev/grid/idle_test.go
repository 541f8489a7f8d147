package grid

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/enginecmd"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/servers/workload"
)

// idleRow makes one check fail with the server of testdata/idle. Each edit replaces a text of cluster.toml.
type idleRow struct {
	rule, client, workload, faults string
	seeds, laterSeeds              string    // of the scenario mixed; "" for calm
	idle                           [2]string // if the mode "idle ..." of the server is not enough
	weaker                         [2]string
	keepsBug                       bool // with the weaker key, which a stored case does not read
}

const idleFile = `version = 1
[[server]]
dir = %q
package = "."
args = ["MODE"]
ready = { port = 8000 }
[[client]]
count = 2
%s
[workload]
keys = 2
pause = "20ms"
timeout = "200ms"
%s
[faults]
timeout = "100ms"
survives = ["pause"]
%s
`

func idleRows(folder string) map[string]idleRow {
	const (
		http      = "http = 8000\nrefused = [412]\nno_effect = [409]\n"
		get       = http + "get = { request = 'GET /get?k=${key}', json = 'Value' }\n"
		kv        = get + "put = 'POST /put?k=${key}&v=${value}'\n"
		positions = get + "put = { request = 'POST /put?k=${key}&v=${value}', position = 'Revision' }\n"
	)
	inGo, goModel := fmt.Sprintf("dir = %q\npackage = '.'\nargs = ['client']", folder), "model = 'kv'\noperations = { get = 1, put = 1 }"
	withoutChecks := [2]string{`package = `, "tags = ['unchecked']\npackage = "}
	return map[string]idleRow{
		"keys": {rule: "LIN/not-linearizable", client: kv, weaker: [2]string{"keys = 2", "keys = 2\nreads = 'stale'"}},
		"transactions": {
			rule: "LIN/not-isolated", client: kv + "get-put = { request = 'POST /get-put?from=${other}&k=${key}&v=${value}', json = 'Value' }",
			workload: "isolation = 'serializable'\noperations = { get = 1, put = 1, get-put = 20 }\nalways = ['get-put']",
			weaker:   [2]string{"'serializable'", "'snapshot'"},
		},
		"queues": {
			rule: "LIN/wrong-delivery", client: http + "enqueue = 'POST /enqueue?k=${key}&v=${value}'\ntake = { request = 'POST /take?k=${key}', json = '.' }",
			workload: "model = 'queue'\nexactly_once = true", weaker: [2]string{"exactly_once", "#"},
		},
		"leases": {
			rule: "LIN/lease-ended-early", client: http + "acquire = 'POST /acquire?k=${key}&v=${client}'\nrelease = 'POST /release?k=${key}&v=${client}'",
			workload: "model = 'lock'\nttl = '100ms'", weaker: [2]string{"ttl = '100ms'", "ttl = '90ms'"},
		},
		"positions": {rule: "LIN/wrong-position", client: positions, workload: "positions = 'store'", weaker: [2]string{"'store'", "'key'"}},
		"watches": {
			rule: "LIN/wrong-watch", workload: "positions = 'store'", weaker: [2]string{"watch =", "#"},
			client: positions + "watch = { request = 'GET /watch?after=${after}', compacted = [410], events = 'Events', " +
				"event_key = 'Key', event_value = 'Value', event_position = 'Revision' }",
		},
		"own checker": {rule: "LIN/own-judge", client: inGo, workload: goModel, idle: withoutChecks, weaker: [2]string{"['client']", "['client', 'unjudged']"}},
		"assertions": {
			rule: "CRASH/assertion-", client: inGo, workload: goModel, idle: withoutChecks,
			weaker: [2]string{"keys = 2", "keys = 2\nignored_assertions = ['the server is sound']"},
		},
		"bulk writes": {
			rule: "LIN/not-linearizable", client: kv, faults: "window = '300ms'\n[snapshots]\nbulk_writes = 50", seeds: "3", laterSeeds: "7-13",
			weaker: [2]string{"bulk_writes = 50", "bulk_writes = 0"}, keepsBug: true,
		},
		"replicas": {
			rule: "SMS/replicas-differ", client: kv + "inspect = { request = 'GET /state', position = 'index', digest = 'hash' }",
			weaker: [2]string{"inspect =", "#"},
		},
		"progress": {
			rule: "LIVE/quorum-without-answer", client: kv, faults: "window = '1100ms'\nprogress = '450ms'",
			idle: [2]string{"progress =", "#"}, weaker: [2]string{"'450ms'", "'490ms'"},
		},
	}
}

// A real fix counts in a replay and in a store. It counts in neither if its check has no work, or demands less.
func TestNoIdleOrWeakerCheckShowsAFix(t *testing.T) {
	buildsServers(t)
	folder, err := filepath.Abs("testdata/idle")
	check(t, err)
	for _, name := range workload.CheckNames() {
		t.Run(name, func(t *testing.T) {
			row, exists := idleRows(folder)[name]
			if !exists {
				t.Fatal("this check needs a row in idleRows")
			}
			t.Chdir(t.TempDir())
			file := fmt.Sprintf(idleFile, folder, row.client, row.workload, cmp.Or(row.faults, "window = '300ms'"))
			write := func(mode string, edit [2]string) {
				text := strings.Replace(strings.ReplaceAll(file, edit[0], edit[1]), "MODE", mode, 1)
				check(t, os.WriteFile("cluster.toml", []byte(text), 0o644))
			}
			write(name, [2]string{})
			seedFile := row.find(t)
			// A store compares the same records as a replay. These two rows have its states fixed and gone.
			withStore := name == "keys" || name == "assertions" || testlevel.WithRepeats()
			recheck := func(edit string, isFix bool) {
				replay(t, seedFile, edit, isFix)
				if withStore {
					row.secondNight(t, edit, isFix)
				}
			}

			write("fixed", [2]string{})
			recheck("fixed", true)
			write("idle "+name, row.idle)
			recheck("idle", false)
			write("fixed", row.weaker)
			if row.keepsBug {
				write(name, row.weaker)
			}
			recheck("weaker", false)

			text, err := os.ReadFile(seedFile)
			check(t, err)
			check(t, os.WriteFile(seedFile, bytes.ReplaceAll(text, []byte("# promises"), []byte("# not in older files")), 0o644))
			replay(t, seedFile, "weaker, with an older file", false)
			if name == "replicas" { // no key could demand more here
				write("fixed", [2]string{})
				replay(t, seedFile, "fixed, with an older file", true)
			}
			if name == "keys" {
				write("fixed", [2]string{"no_effect = [409]", "no_effect = [409]\nerror = ['stale']"})
				replay(t, seedFile, "a further rule for responses, with an older file", false)
			}
		})
	}
}

func simrunLine(line string) (code int, out string) {
	var text bytes.Buffer
	code = enginecmd.Main(strings.Fields(line), &text, &text)
	return code, text.String()
}

func (r idleRow) night(store, day, seeds string) (code int, out string) {
	scenario := "calm"
	if r.seeds != "" {
		scenario = "mixed"
	}
	return simrunLine(fmt.Sprintf("--cluster . campaign %s --seeds %s --workers 1 --shrink 0 --hang 0 --out out --store %s --night 2027-01-%s", scenario, seeds, store, day))
}

// find makes the first night, and returns a seed file of the rule.
func (r idleRow) find(t *testing.T) string {
	code, out := r.night("store", "01", cmp.Or(r.seeds, "1"))
	files, _ := filepath.Glob("out/*" + strings.ReplaceAll(r.rule, "/", "-") + "*.seed")
	if code != cli.ExitViolation || len(files) == 0 {
		t.Fatalf("exit code %d without a file of %s:\n%s", code, r.rule, out)
	}
	return files[0]
}

// secondNight makes that night in a copy of the store.
func (r idleRow) secondNight(t *testing.T, store string, isFix bool) {
	check(t, os.CopyFS(store, os.DirFS("store")))
	cases, _ := filepath.Glob(store + "/nights/*/case-*")
	for _, name := range cases { // the replay stands for these, so the new runs alone must decide
		check(t, os.Remove(name))
	}
	code, out := r.night(store, "02", cmp.Or(r.laterSeeds, "7-11"))
	if code == cli.ExitUsage {
		t.Fatal(out)
	}
	var text bytes.Buffer
	var report struct {
		Store struct {
			Findings []struct{ Identity, State string }
		}
	}
	enginecmd.Main([]string{"report", store, "--format", "json"}, &text, io.Discard)
	check(t, json.Unmarshal(text.Bytes(), &report))
	for _, f := range report.Store.Findings {
		if !strings.HasPrefix(f.Identity, r.rule) {
			continue
		}
		if isOver := f.State == "fixed" || isFix && f.State == "gone"; isOver != isFix { // a check in the program is at best gone
			t.Errorf("%s: the store calls %s %s:\n%s", store, f.Identity, f.State, out)
		}
		return
	}
	t.Errorf("%s: the store has lost the finding", store)
}

func replay(t *testing.T, seedFile, edit string, isFix bool) {
	if code, out := simrunLine("replay --workers 1 --hang 0 --search 8 " + seedFile); (code == cli.ExitPass) != isFix {
		t.Errorf("%s: replay ends with code %d:\n%s", edit, code, out)
	}
}
