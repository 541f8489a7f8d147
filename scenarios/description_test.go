package scenarios

import (
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/run/seedflags"
)

// undescribed is a protocol without Describe.
type undescribed struct{ Protocol }

// naming is a protocol that takes no option, and has this description.
type naming struct {
	Protocol
	description Description
}

func (naming) Take(*Options)           {}
func (n naming) Describe() Description { return n.description }

func describing(t *testing.T, p Protocol) (*Catalogue, Description) {
	t.Helper()
	cat, err := NewCatalogue(Scenario{Name: "own", Protocol: p, Make: makeRegister})
	if err != nil {
		t.Fatal(err)
	}
	d, err := cat.Describe("own")
	if err != nil {
		t.Fatal(err)
	}
	return cat, d
}

func TestRaftHasAllRulesAndOptions(t *testing.T) {
	_, d := describing(t, nil)
	ofRaft := slices.DeleteFunc(ListOptions(), func(o Option) bool { return seedflags.IsImplied(o.Key) })
	if !slices.Equal(d.Options, ofRaft) || !slices.Equal(d.Rules, checker.Rules()) {
		t.Errorf("%d of %d options, %d of %d rules", len(d.Options), len(ListOptions()), len(d.Rules), len(checker.Rules()))
	}
}

func TestCatalogueDescribesAProtocolWithoutDescribe(t *testing.T) {
	_, d := describing(t, undescribed{registerProtocol{}})
	if d.ListsOperations || !d.Meters || d.Build != "" {
		t.Errorf("%+v", d)
	}
	for key, want := range map[string]bool{"cluster.nodes": true, "disk.lying_sync": true, "faults.cut": true, "cluster.pre_vote": false, "network.lost_kinds": false} {
		if _, has := d.option(key); has != want {
			t.Errorf("%s: described %v, want %v", key, has, want)
		}
	}
}

// A protocol can name its options instead of setting them to zero.
func TestOptionsByName(t *testing.T) {
	cat, d := describing(t, naming{registerProtocol{}, Description{Options: []Option{{Key: "workload.application"}, {Key: "cluster.nodes", Doc: "replicas"}}}})
	if len(d.Options) != 2 || d.Options[0] != (Option{"cluster.nodes", "3", "replicas"}) || d.Options[1].Doc == "" {
		t.Errorf("%+v", d.Options)
	}
	c := &Case{Scenario: "own", Options: Defaults()}
	c.Options.Workload.Application, c.Options.Cluster.Nodes = "register", 5
	if err := cat.Check(c); err != nil {
		t.Error(err)
	}
	c.Options.Workload.Keys++
	if err := cat.Check(c); err == nil || !strings.Contains(err.Error(), "workload.keys: scenario own does not use it") {
		t.Errorf("an option that it does not name: %v", err)
	}
	_, err := NewCatalogue(Scenario{Name: "own", Make: makeRegister, Protocol: naming{registerProtocol{}, Description{Options: []Option{{Key: "cluster.node"}}}}})
	if err == nil || !strings.Contains(err.Error(), `unknown option "cluster.node": did you mean "cluster.nodes"?`) {
		t.Errorf("an option that does not exist: %v", err)
	}
}
