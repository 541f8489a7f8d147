package scenarios

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/BurntSushi/toml"

	"raftsim/checker"
	"raftsim/internal/dev/testlevel"
	"raftsim/raft"
	"raftsim/raft/client"
	"raftsim/raft/server"
	"raftsim/raft/vfs"
	"raftsim/scenarios/workload"
)

// boundaries returns the text of numbers at which ranges begin or end, and of those next to them.
func boundaries(format string) (values []string) {
	for _, n := range []int64{0, 1, 64, 1000, 1_000_000, 500_000_000, 1 << 16, 1 << 20, 1 << 24, 1 << 31, 1 << 32, 1 << 53, 1 << 61, 1 << 62} {
		for _, near := range []int64{n - 1, n, n + 1} {
			values = append(values, fmt.Sprintf(format, near))
		}
	}
	return append(values, fmt.Sprintf(format, int64(math.MaxInt64)))
}

// accepted returns cases that differ from the calm one in one numeric option, for each boundary
// that the option may have.
func accepted(t *testing.T, cat *Catalogue, each func(key string, cases []*Case)) {
	calm := mustCase(t, cat, "calm", 1)
	calm.Options.Run.Window = 50 * time.Millisecond
	for _, option := range optionLines(Defaults()) {
		format := "%d"
		if option.duration() {
			format = `"%dns"`
		} else if strings.Trim(option.value, "0123456789") != "" {
			continue
		}
		var cases []*Case
		for _, value := range boundaries(format) {
			// The decoder accepts all values that Options.Set accepts, and is much faster.
			c := *calm
			if _, err := toml.Decode(option.key+"="+value, &c.Options); err == nil && cat.Check(&c) == nil {
				cases = append(cases, &c)
			}
		}
		if len(cases) == 0 {
			t.Errorf("%s: no boundary is accepted", option.key)
			continue
		}
		each(option.key, cases)
	}
}

// Servers and clients accept each configuration that the options can make. Otherwise a mistake in
// an option would look like a fault of the servers.
func TestOptionsStayWithinTheBoundsOfRaft(t *testing.T) {
	tried := 0
	accepted(t, builtin(t), func(key string, cases []*Case) {
		for _, c := range cases {
			tried++
			made := coreConfigOf(c)
			made.Server.Raft = made.Raft
			made.Server.Raft.ID = 1
			disk := new(vfs.Mem)
			if err := server.Bootstrap(disk, 1, raft.ConfState{Voters: []uint64{1}}); err != nil {
				t.Fatal(err)
			}
			if _, err := server.Restart(made.Server, disk, struct{ server.Host }{}, nil, workload.KV{}.NewMachine()); err != nil {
				t.Errorf("%s is accepted, and servers say: %v", key, err)
			}
			made.Client.Client, made.Client.Servers = 1, []uint64{1}
			if _, err := client.New(made.Client); err != nil {
				t.Errorf("%s is accepted, and clients say: %v", key, err)
			}
		}
	})
	if tried < 500 {
		t.Errorf("only %d values were tried", tried)
	}
}

// A calm run breaks no rule with any valid value of an option. The bounds of the run itself are an
// exception.
func TestCalmRunsAtTheBoundsOfOptions(t *testing.T) {
	testlevel.Costly(t, "makes many runs")
	cat := builtin(t)
	r := NewRunner(cat)
	accepted(t, cat, func(key string, cases []*Case) {
		for _, c := range []*Case{cases[0], cases[len(cases)-1]} {
			c.Options.Run.MaxSteps = min(c.Options.Run.MaxSteps, 50_000)
			res, err := r.Run(c, RunOptions{CheckOnce: true})
			if err != nil {
				t.Fatalf("%s: %v", key, err)
			}
			if v, ok := res.Primary(); ok && v.Property != checker.Bound {
				t.Errorf("%s: %v\n%+v", key, v, c.Options)
			}
		}
	})
}
