package defects

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"raftsim/checker"
	"raftsim/internal/engine/program"
)

func TestHint(t *testing.T) {
	const hashicorp, etcd, dragonboat = "github.com/hashicorp/raft", "github.com/coreos/etcd/raft", "github.com/lni/dragonboat/v3"
	ran := []string{"Raft.setCurrentTerm with a lower term", "newRaft"}
	leaders := Finding{Violation: checker.Violation{Property: checker.ElectionSafety, Rule: "two-leaders-in-term"}, Ran: ran}
	ends := func(text string, logged ...string) Finding {
		return Finding{Violation: checker.Violation{Property: checker.Crash, Rule: "program-ended", Mark: text}, Logged: logged, LostPower: true}
	}
	loses := func(servers int) Finding {
		return Finding{Violation: checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable"}, Servers: servers, LostPower: true, Ran: ran}
	}
	for _, c := range []struct {
		Finding
		path, version, want string
	}{
		{leaders, hashicorp, "v1.7.2", "hashicorp/findings/term-goes-back.md"},
		{leaders, etcd, "v3.3.27+incompatible", "forgets-its-vote"},
		{leaders, etcd, "v3.4.0", ""},
		{leaders, etcd, "", ""},
		{leaders, dragonboat, "v3.3.8", ""},
		{loses(1), etcd, "v3.3.27", "loses-an-answered-write"},
		{loses(1), etcd, "v3.7.0", "answers-old-reads"},
		{loses(1), etcd, "v3.7.1-0.20261017120000-0123456789ab", "answers-old-reads"},
		{loses(1), etcd, "v3.7.1-0.20261102120000-0123456789ab", ""},
		{loses(3), etcd, "v3.3.27", ""},
		{ends("unknown v code"), dragonboat, "v3.3.5", "bugs.toml"},
		{ends("unknown v code"), dragonboat, "v3.3.6", ""},
		{ends("failed to load any existing snapshots", "snapshot: failed to open state file:"), hashicorp, "v1.7.2", "snapshot-folder.md"},
		{ends("failed to load any existing snapshots", "raft: failed to restore snapshot:"), hashicorp, "v1.7.2", ""},
	} {
		c.Libraries = []program.RaftLibrary{{Path: c.path, Version: c.version}}
		if got := c.Hint(); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// withoutSymptom has the listed defects that look like an application's bug, by the beginnings of their pages or by their ids.
var withoutSymptom = map[string]string{
	"hashicorp/raft": "H1 H4 H5 H6 H8 H9 B1 removed-leader bootstrap non-voter snapshot-configuration stale-commit unsaved-configuration",
	"Dragonboat":     "D2 promoted-observer removed-leader snapshot-without-term witness-ahead read-starves commit-before-save wall-clock",
	"etcd's Raft":    "#a-server-leads #a-leader-that #late-answers #a-single-voter-leads #a-refusal #bytes-in #answers-to #a-promoted",
}

func TestTableFollowsTheLists(t *testing.T) {
	for _, l := range libraries {
		left := slices.Clone(l.defects)
		for name, entry := range listOf(t, l) {
			isEntry := func(d defect) bool { return d.title == entry.title && d.page == entry.page }
			isLeftOut := slices.ContainsFunc(strings.Fields(withoutSymptom[l.name]), func(start string) bool {
				return name == start || strings.HasPrefix(name, start+"-")
			})
			at := slices.IndexFunc(left, isEntry)
			if isLeftOut == (at >= 0) {
				t.Errorf("%s: %s must be either in the table or in withoutSymptom", l.name, name)
			} else if at >= 0 && entry.fixed != "" && entry.fixed != left[at].fixed {
				t.Errorf("%s: %s is fixed in %s", l.name, name, entry.fixed)
			}
			left = slices.DeleteFunc(left, isEntry)
		}
		if len(left) > 0 {
			t.Errorf("the list of %s lacks %+v", l.name, left)
		}
	}
}

func listOf(t *testing.T, l library) map[string]defect {
	file := "../../../" + l.pages
	if strings.HasSuffix(file, "/") {
		file += "bugs.toml"
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	find := func(pattern string) [][]string {
		return regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1)
	}
	all, unquote := map[string]defect{}, strings.NewReplacer(`\"`, `"`).Replace
	for _, m := range find(`\nid = "(.*)"\ntitle = "(.*)"(?:(?:\n\w.*)*\nfixed = "(.*)")?`) {
		all[m[1]] = defect{title: unquote(m[2]), page: "bugs.toml", fixed: m[3]}
	}
	for _, m := range find(`\ntext = "(findings/(.*?)\.md)".*\ntitle = "(.*)"`) {
		all[m[2]] = defect{title: unquote(m[3]), page: m[1]}
	}
	for _, m := range find(`\n\| \[(.*?)\]\((#.*?)\)`) {
		all[m[2]] = defect{title: m[1], page: m[2]}
	}
	return all
}

func TestADefectNeedsCodeThatRan(t *testing.T) {
	wrongRead := checker.Violation{Property: checker.Linearizability, Rule: "not-linearizable"}
	badFile := checker.Violation{Property: checker.Crash, Rule: "program-ended", Mark: "invalid database"}
	verify := []string{"Raft.VerifyLeader"}
	for _, c := range []struct {
		Finding
		hints bool
	}{
		{Finding{Violation: wrongRead, RanInOldRead: verify}, true},
		{Finding{Violation: wrongRead, Ran: verify}, false},
		{Finding{Violation: checker.Violation{Property: checker.ElectionSafety, Rule: "two-leaders-in-term"}}, false},
		{Finding{Violation: badFile, Modules: []string{"go.etcd.io/bbolt"}}, true},
		{Finding{Violation: badFile}, false},
	} {
		c.Libraries = []program.RaftLibrary{{Path: "github.com/hashicorp/raft", Version: "v1.7.2"}}
		if got := c.Hint(); (got != "") != c.hints {
			t.Errorf("%+v: got %q", c, got)
		}
	}
	for _, l := range libraries {
		for _, d := range l.defects {
			if d.text+d.ran+d.ranInOldRead == "" && d.logged == nil {
				t.Errorf("nothing shows that the code of %q has run", d.title)
			}
		}
	}
}
