package grid

// These tests are about steps, gRPC and the operator themselves.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/enginecmd"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/native"
)

func buildsServers(t *testing.T) {
	testlevel.Costly(t, "builds servers")
	if err := native.Supported(); err != nil {
		testlevel.Lacks(t, err.Error())
	}
}

func named(name string) setup {
	all := setups()
	return all[slices.IndexFunc(all, func(s setup) bool { return s.name == name })]
}

func TestOperatorReplacesMembers(t *testing.T) {
	buildsServers(t)
	keepsIDs := setup{tables: strings.NewReplacer("find =", "# find =", "${id}", "${name}", `"POST /add?key=${name}"`, `{ request = "POST /add?key=${name}", ok = [200, 409] }`).Replace(operator)}
	withSteps := setup{habit: "sealed", tables: steps + operator}
	correct := []setup{named("operator")}
	if testlevel.WithRepeats() {
		correct = append(correct, keepsIDs, withSteps)
	}
	for _, s := range correct {
		r := cell{bug: noBug, setup: s}.campaign(t, "", "--seeds", "1-12")
		if r.ExitCode != cli.ExitPass || r.Evidence.Counts.Replaced == 0 {
			t.Errorf("want a pass with replacements; got %v", r)
		}
	}
	cell{bug: bug{name: "removes-primary", findings: []string{wrongAnswer}}, setup: keepsIDs}.mustFail(t, "")

	refused := setup{tables: strings.Replace(operator, "key=${id}", "key=n1&old=${id}", 1)}
	if r := (cell{bug: noBug, setup: refused}).campaign(t, "", "--seeds", "1-10"); r.ExitCode != cli.ExitInconclusive {
		t.Errorf("an operator that replaces no server earns a pass: %v", r)
	}
	neverDone := setup{tables: operator + `snapshot = { request = "POST /ping", ok = ["has a snapshot"] }`}
	if r := (cell{bug: noBug, setup: neverDone}).campaign(t, "", "--seeds", "1-10"); r.ExitCode != cli.ExitInconclusive {
		t.Errorf("an operator that takes no snapshot earns a pass: %v", r)
	}
}

func TestServerWithOnlyConditionalWrites(t *testing.T) {
	buildsServers(t)
	conditional := setup{client: "only-versions"}
	if r := (cell{bug: noBug, setup: conditional}).campaign(t, "", "--seeds", "1-10"); r.ExitCode != cli.ExitPass || r.Evidence.Counts.Answered.Of("put") == 0 {
		t.Errorf("want a pass with puts; got %v", r)
	}
}

func TestMistakesInProductionFiles(t *testing.T) {
	buildsServers(t)
	store, err := filepath.Abs("testdata/store")
	check(t, err)
	type mistake struct {
		setup, old, now string
		code            int
		want            string
	}
	mistakes := []mistake{
		{"grpc", "Store/Read", "Store/Raed", cli.ExitUsage, "client.get: the types have no method grid.Store/Raed: did you mean grid.Store/Read?"},
		{"steps", "${captured token}", "${captured tokn}", cli.ExitUsage, "did you mean token?"},
		{"steps", `["make-key"]`, `["-no-such-flag"]`, cli.ExitUsage, "has failed: \"exit code 2 after: "},
		{"steps", "${captured token}", "x", cli.ExitViolation, "unsealed: false"},
		{"versions", "old=${version}", "old=1${version}", cli.ExitViolation, "also after a delete"},
	}
	repeats := []mistake{
		{"grpc", `"old":`, `"odl":`, cli.ExitUsage, "client.cas: Request has no field odl: did you mean old?"},
		{"grpc", "0.value", "0.valeu", cli.ExitUsage, "did you mean value?"},
		{"grpc", "0.value", "value", cli.ExitUsage, "put a position before it"},
		{"grpc", "${base64 ${key}}", "${key}", cli.ExitUsage, "the field key has bytes"},
		{"grpc", `missing = ["NOT_FOUND"]`, `missing = ["NotFund"]`, cli.ExitUsage, "did you mean NotFound?"},
		{"grpc", `, json = "0.value"`, "", cli.ExitUsage, "must name the field of the response"},
		{"grpc", `"put"`, "7", cli.ExitUsage, "the body does not fit Request"},
		{"steps", "auth.token", "auth.tokens", cli.ExitViolation, "n1 has not finished the step in line"},
		{"steps", "no_effect =", "setup = ['POST /init']\nno_effect =", cli.ExitViolation, "list it under ok in that request"},
		{"linearizable-http", "old=${old}", "old=x${old}", cli.ExitViolation, "sends an empty ${old}"},
		{"versions", `version = "version"`, `version = "revision"`, cli.ExitViolation, "the answer has no field revision"},
	}
	if testlevel.WithRepeats() {
		mistakes = append(mistakes, repeats...)
	}
	for _, m := range mistakes {
		folder := t.TempDir()
		text := strings.Replace(cell{bug: noBug, setup: named(m.setup)}.file(store), m.old, m.now, 1)
		check(t, os.WriteFile(filepath.Join(folder, "cluster.toml"), []byte(text), 0o644))
		var out bytes.Buffer
		code := enginecmd.Main([]string{"run", "calm", "--cluster", folder, "--out", folder}, &out, &out)
		if got := strings.Join(strings.Fields(out.String()), " "); code != m.code || !strings.Contains(got, m.want) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", m.now, code, m.code, m.want, got)
		}
	}
}

const repliesFile = `version = 1
[[server]]
dir = '%[1]s'
package = "."
args = ['%[2]s', '%[3]x']
ready = { port = 8000 }
[[client]]
grpc = 8000
count = 2
types = ['%[1]s/kv.proto', '%[1]s/detail.proto']
get = { request = "Get", body = '{"key": "${key}"}', json = "value" }
put = { request = "Put", body = '{"key": "${key}", "value": "${value}"}' }
%[4]s
[faults]
timeout = "300ms"
`

func TestRepliesOfGRPC(t *testing.T) {
	buildsServers(t)
	server, err := filepath.Abs("testdata/replies")
	check(t, err)
	const busy, unavailable, anyOf = "\x12\x04busy", "\x18\x01", "\x22\x0a\x0a\x08/"
	for _, c := range []struct {
		when, fields, rule string
		code               int
		want               string
	}{
		{"sometimes", busy, "", cli.ExitViolation, `OK: {"error":"busy"}`},
		{"sometimes", busy, `error = ['"error"']`, cli.ExitPass, ""},
		{"sometimes", busy, `ok = ['"error":""']`, cli.ExitPass, ""},
		{"sometimes", unavailable, `no_effect = ["UNAVAILABLE"]`, cli.ExitPass, ""},
		{"sometimes", unavailable, `ok = ["OK"]`, cli.ExitPass, ""},
		{"always", anyOf + "kv.Note", "", cli.ExitPass, ""},
		{"always", anyOf + "kv.Else", "", cli.ExitInconclusive, "kv.Else"},
		{"sometimes", "\x12\x01\xff", `no_effect = ["Internal"]`, cli.ExitInconclusive, "raftsim's client cannot"},
	} {
		folder := t.TempDir()
		check(t, os.WriteFile(filepath.Join(folder, "cluster.toml"), fmt.Appendf(nil, repliesFile, server, c.when, c.fields, c.rule), 0o644))
		var out bytes.Buffer
		code := enginecmd.Main([]string{"run", "calm", "--cluster", folder, "--out", folder}, &out, &out)
		got := strings.Join(strings.Fields(out.String()), " ")
		if code != c.code || !strings.Contains(got, c.want) || strings.Contains(got, `"stale"`) {
			t.Errorf("%#v: exit code %d:\n%s", c, code, got)
		}
	}
}

func TestEtcdWithoutGo(t *testing.T) {
	buildsServers(t)
	if !testlevel.Night() {
		t.Skip("the build of etcd takes minutes; RAFTSIM_NIGHTLY=1 runs it")
	}
	var out bytes.Buffer
	args := []string{"campaign", "calm", "--seeds", "1-3", "--cluster", "../../../scenarios/hosted/examples/etcd/grpc.toml", "--out", t.TempDir(), "--format", "json"}
	code := enginecmd.Main(args, &out, io.Discard)
	var r cli.Report
	check(t, json.Unmarshal(out.Bytes(), &r))
	if c := r.Evidence.Counts; code != cli.ExitPass || c.Replaced == 0 || c.Answered.Of("cas") == 0 {
		t.Errorf("exit code %d, with the evidence %+v", code, r.Evidence)
	}
}
