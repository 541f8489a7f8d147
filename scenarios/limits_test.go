package scenarios

import (
	"math"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"raftsim/internal/cores/world"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/front"
	"raftsim/raft/server"
	"raftsim/raft/storage"
	"raftsim/scenarios/workload"
)

// withoutOption has the settings of servers, clients and fronts that no option changes, with the
// reason.
func withoutOption() map[string]string {
	const identity, strategy = "it identifies the process", "routing.strategy decides it when the run begins"
	return map[string]string{
		"raft.Config.ID": identity, "client.Config.Client": identity, "front.Config.ID": identity,
		"client.Config.LastSeq":     "servers do not see it",
		"client.Config.FirstNumber": "each start of a simulated client has its own",
		"client.Config.Servers":     strategy,
		"client.Config.Locate":      strategy,
		"server.Config.Announce":    strategy, "client.Config.Registries": strategy,
		"front.Config.Mode": strategy, "front.Config.Servers": strategy,
		"front.Config.Discover":  "routing.refresh decides it when the run begins",
		"front.Config.Spread":    "the line spread of a case sets it",
		"server.Config.NewCore":  "Scenario.NewCore sets it",
		"storage.Options.Memory": "it saves time and changes nothing else",
	}
}

// Every setting of servers, clients and fronts has an option that changes it. A new field needs an
// option in options*.go, or a reason in withoutOption.
func TestEverySettingHasAnOption(t *testing.T) {
	changed := map[string]bool{}
	note := func(base, other any) {
		a, b := reflect.ValueOf(base), reflect.ValueOf(other)
		for i := range a.NumField() {
			if f := a.Type().Field(i); f.IsExported() && !reflect.DeepEqual(a.Field(i).Interface(), b.Field(i).Interface()) {
				changed[a.Type().String()+"."+f.Name] = true
			}
		}
	}
	for _, change := range changedOptions(t) {
		base, other := coreConfigOf(&Case{Options: Defaults()}), coreConfigOf(&Case{Options: change})
		note(base, other)
		note(base.Raft, other.Raft)
		note(base.Server, other.Server)
		note(base.Client, other.Client)
		note(base.Routing, other.Routing)
		note(base.Routing.Front, other.Routing.Front)
	}
	reasons := withoutOption()
	for _, settings := range []struct {
		of any
		// The world copies some settings from fields with the same name.
		also []string
	}{
		{raft.Config{}, []string{"world.Config."}},
		{server.Config{}, []string{"world.Config."}},
		{client.Config{}, []string{"world.Routing."}},
		{storage.Options{}, []string{"server.Config."}},
		{front.Config{}, nil},
	} {
		kind := reflect.TypeOf(settings.of)
		for i := range kind.NumField() {
			field := kind.Field(i).Name
			name := kind.String() + "." + field
			has := slices.ContainsFunc(append(settings.also, kind.String()+"."), func(of string) bool { return changed[of+field] })
			switch reason := reasons[name]; {
			case has && reason != "":
				t.Errorf("%s has an option, and a reason to have none: %s", name, reason)
			case !has && reason == "":
				t.Errorf("%s has no option. Add one in options*.go, or a reason in withoutOption", name)
			}
			delete(reasons, name)
		}
	}
	for name := range reasons {
		t.Errorf("%s does not exist", name)
	}
}

// changedOptions returns the defaults with one option changed, for each option.
func changedOptions(t *testing.T) (all []Options) {
	sections := reflect.TypeOf(Options{})
	for s := range sections.NumField() {
		for f := range sections.Field(s).Type.NumField() {
			o := Defaults()
			switch v := reflect.ValueOf(&o).Elem().Field(s).Field(f); v.Interface().(type) {
			case time.Duration:
				v.SetInt(v.Int() + int64(time.Millisecond))
			case int, int64:
				v.SetInt(v.Int() + 1)
			case bool:
				v.SetBool(!v.Bool())
			}
			all = append(all, o)
		}
	}
	return all
}

// Seeds draw the smallest value of every limit.
func TestEveryLimitIsDrawn(t *testing.T) {
	smallest := map[string]int64{ // where it is not 1
		"raft.Config.RetainEntries":  0,
		"server.Config.SegmentBytes": 64,
		"server.Config.MaxCommand":   smallestWrite,
	}
	drawn := map[string]int64{}
	note := func(config any) {
		v := reflect.ValueOf(config)
		for i := range v.NumField() {
			name := v.Type().String() + "." + v.Type().Field(i).Name
			least, special := smallest[name]
			if !special {
				least = 1
			}
			value := int64(-1)
			switch f := v.Field(i); {
			case f.Type() == reflect.TypeFor[time.Duration]():
				continue // not a limit
			case f.CanInt():
				value = f.Int()
			case f.Kind() == reflect.Uint64:
				value = int64(f.Uint())
			default:
				continue
			}
			if old, known := drawn[name]; value >= least && (!known || value < old) {
				drawn[name] = value
			} else if !known {
				drawn[name] = math.MaxInt64
			}
		}
	}
	cat := builtin(t)
	for seed := range uint64(1000) {
		for _, scenario := range []string{"limits", "harsh"} {
			c := mustCase(t, cat, scenario, seed)
			made := coreConfigOf(c)
			note(made.Raft)
			note(made.Server)
			note(made.Client)
			note(made.Routing.Front)
		}
	}
	reasons := withoutOption()
	reasons["raft.Config.MaxClockDriftPPM"] = "it is a promise about the clocks"
	for name, value := range drawn {
		least, special := smallest[name]
		if !special {
			least = 1
		}
		if value != least && reasons[name] == "" {
			t.Errorf("%s is never below %d, but could be %d", name, value, least)
		}
	}
}

// Each of these options changes some run, and no run breaks a rule.
func TestLimitsHaveAnEffect(t *testing.T) {
	cat := unthemed(t)
	r := NewRunner(cat)
	for _, set := range []string{
		"cluster.snapshot_bytes=1", "cluster.max_snapshot_bytes=1", "cluster.max_waiting=1", "cluster.max_reads=1", "cluster.max_command=17",
		"cluster.hold_back_bytes=1", "workload.retry_delay=1ms", "workload.max_redirects=1", "routing.max_redirects=1",
	} {
		differs := false
		for seed := uint64(1); seed <= 40 && !differs; seed++ {
			c := shortCase(t, cat, "mixed", seed)
			o := &c.Options
			o.Run.LivenessTimeouts = 160
			o.Workload.Window = 3
			o.Cluster.HoldBack = 8
			switch {
			case strings.HasPrefix(set, "routing"):
				o.Routing.Strategy = "frontend"
			case set == "workload.max_redirects=1":
				o.Routing.Strategy, o.Cluster.Forward, o.Cluster.Reforward = "direct", false, 0
			}
			plain := mustRun(t, r, c)
			if err := o.Set(set); err != nil {
				t.Fatal(err)
			}
			res := mustRun(t, r, c)
			if res.Verdict != Pass {
				t.Errorf("%s, seed %d: %+v", set, seed, res.Violations)
			}
			differs = res.Digest != plain.Digest
		}
		if !differs {
			t.Errorf("%s changes no run", set)
		}
	}
}

// A member that returns with an empty disk accepts its old entries again, one by one. Its leader waits for that,
// and owes no commitment meanwhile.
func TestSlowCatchUpOfAMemberThatReturns(t *testing.T) {
	cat, runner := builtinRunner(t)
	file, err := cat.ParseSeedFile("returns.seed", []byte(`-- case.toml --
version = 1
scenario = "calm"
seed = "1"
base = "calm"
[cluster]
nodes = 2
initial_leader = 1
election_timeout = "150ms"
heartbeat_interval = "50ms"
keep_alive = "150ms"
max_entries_per_message = 1
max_inflight = 1
[workload]
clients = 6
pause = "10ms"
attempt_timeout = "150ms"
operation_timeout = "500ms"
[run]
window = "20s"
-- overrides --
members #0 = at 4s to n1
members #1 = at 4.5s to n1,n2
`))
	if err != nil {
		t.Fatal(err)
	}
	if res, err := runner.Run(file.Case, RunOptions{}); err != nil || res.Verdict != Pass || res.Counts.Rejoined == 0 {
		t.Errorf("%v, %v", res.Violations, err)
	}
}

// A run does not end early while a server owes an answer that the last deadline demands.
func TestEarlyEndWaitsForAReadDuringRecovery(t *testing.T) {
	cat, runner := builtinRunner(t)
	text, err := os.ReadFile("testdata/read-during-recovery.seed")
	if err != nil {
		t.Fatal(err)
	}
	file, err := cat.ParseSeedFile("read-during-recovery.seed", text)
	if err != nil {
		t.Fatal(err)
	}
	if res, err := runner.Run(file.Case, RunOptions{}); err != nil || res.Verdict != Pass || !file.Case.Options.Run.EarlyEnd {
		t.Errorf("%v, %v", res.Violations, err)
	}
}

func coreConfigOf(c *Case) world.Config { return c.coreConfig(c.config(), workload.KV{}) }
