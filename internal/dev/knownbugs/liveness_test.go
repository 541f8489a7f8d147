package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/run/kind"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

const variantsOfClassic = `package main

import (
	"flag"
	"net"
	"net/http"
	"strings"
	"time"
)

var variant = flag.String("variant", "", "")

var wasAsked, began = false, time.Now()

// isOld leaves out the reads that were under way at the start.
func isOld() bool { return time.Since(began) > time.Second }

// ignoresVote lets a server that needs all votes get through its first election.
func (s *server) ignoresVote() bool {
	isYoung := time.Now().Before(time.Date(2027, 1, 1, 0, 0, 15, 0, time.UTC))
	return (*variant == "all-votes" || *variant == "joins-late" && isYoung) && len(s.votes) < 3
}

func (s *server) missesAPeer() (isSilent bool) {
	for _, at := range s.transport.heard.Range {
		isSilent = isSilent || time.Since(at.(time.Time)) > 5*time.Second
	}
	return *variant == "gives-up-later" && isSilent && s.role == leader
}

// absentPeer returns a server that does not take a connection, or "".
func absentPeer() string {
	for _, name := range []string{"n1", "n2", "n3"} {
		c, err := net.DialTimeout("tcp", name+":8000", 50*time.Millisecond)
		if err != nil {
			return name
		}
		c.Close()
	}
	return ""
}

// asFollower changes the response of a follower. A variant that begins with "refuses" always refuses writes. The rest of its
// name says what it does without a peer.
func asFollower(q *http.Request, r response) response {
	mistake, refuses := strings.CutPrefix(*variant, "refuses-")
	if r != notLeader || !refuses && !strings.HasPrefix(mistake, "follower-") {
		return r
	}
	switch absent := absentPeer(); {
	case absent != "" && mistake == "follower-hangs":
		<-q.Context().Done()
	case absent != "" && mistake == "follower-fails":
		return response{http.StatusBadGateway, "no route"}
	case absent != "" && mistake == "follower-misleads":
		r.text += ", ask " + absent
	case refuses && q.Method != http.MethodGet:
		return response{http.StatusForbidden, "read-only"}
	}
	return r
}

// sendsHeadFirst ends the body by closing the connection.
func sendsHeadFirst(w http.ResponseWriter, r response) {
	if *variant == "no-length" {
		w.Header().Set("Transfer-Encoding", "identity")
		w.WriteHeader(r.status)
		w.(http.Flusher).Flush()
		time.Sleep(100 * time.Millisecond)
	} else {
		w.WriteHeader(r.status)
	}
}

func (s *server) dropsEntries() bool {
	return s.name == "n3" && (*variant == "stuck" || *variant == "cured-by-a-read" && !wasAsked)
}
`

// variantOfClassic builds the classic server with further mistakes, and with correct ways that look like them.
func variantOfClassic(t *testing.T, folder, variant string, change func(*clusterfile.Role)) *subject {
	file := must(programs.LoadFile(filepath.Join(folder, "cluster.toml")))
	if change != nil {
		change(file.Servers[0])
	}
	return must(buildSubject(t.Context(), file, "-variant="+variant))
}

func copyOfClassic(t *testing.T) (folder string) {
	enterRoot(t)
	folder = t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.CopyFS(folder, os.DirFS(filepath.Join(benchData, "classic"))); err != nil {
		t.Fatal(err)
	}
	write("variants.go", variantsOfClassic)
	for _, edit := range []struct{ file, before, code string }{
		{"members.go", "return 2*count > len(members)", `if *variant == "all-servers" { return count == len(members) }`},
		{"election.go", "if s.majority(func(id string) bool { return s.votes[id] })", "if s.ignoresVote() { return }"},
		{"election.go", "s.propose(entry{})", `if *variant == "no-first-entry" { s.broadcast(); return }`},
		{"clients.go", "s.reads = append(s.reads, read{", "if s.termAt(s.lastIndex()) != s.term { s.propose(entry{}) }"},
		{"leader.go", "for i := s.lastIndex(); i > s.commit", "if s.missesAPeer() { return }"},
		{"follower.go", "if m.Snap != nil {", "if s.dropsEntries() { return }"},
		{"clients.go", `r := serve(q)`, `wasAsked = wasAsked || pattern == "GET /kv/{key}" && isOld()`},
		{"clients.go", "w.WriteHeader(r.status)", "r = asFollower(q, r); sendsHeadFirst(w, r); io.WriteString(w, r.text); return"},
	} {
		text := string(must(os.ReadFile(filepath.Join(folder, edit.file))))
		if !strings.Contains(text, edit.before) {
			t.Fatalf("the classic server lacks %q", edit.before)
		}
		write(edit.file, strings.Replace(text, edit.before, edit.code+"\n"+edit.before, 1))
	}
	return folder
}

func withoutLeads(r *clusterfile.Role) { r.LeadsLog, r.LeadsTerm, r.LeadsUntil = "", "", "" }

func signaturesOf(r *trial) string {
	var all []string
	for _, v := range r.violations {
		all = append(all, v.Signature())
	}
	return strings.Join(all, " ")
}

func TestTheOthersMustServeWithoutAMinority(t *testing.T) {
	const broken = "LIVE/no-failover"
	folder := copyOfClassic(t)
	for variant, want := range map[string]string{"": "", "joins-late": "", "all-servers": broken, "all-votes": broken, "gives-up-later": broken} {
		changes := []func(*clusterfile.Role){nil}
		if variant == "all-votes" || testlevel.WithRepeats() {
			changes = append(changes, withoutLeads)
		}
		for _, change := range changes {
			server := variantOfClassic(t, folder, variant, change)
			for _, c := range casesOf(server, "minority", 1) {
				r := must(server.run(c, scenarios.RunOptions{Record: true, NoRemarks: true}))
				if got := signaturesOf(r); got != want || r.result.Evidence.Rules.Of("LIVE/no-failover") == 0 {
					t.Fatalf("%q, seed %d: got %q, want %q; the setups were %v", variant, c.Seed, got, want, r.result.Evidence.SetupsCompleted)
				}
				if want != "" && !strings.Contains(r.violations[0].Detail, "add failover = false to [[server]]") {
					t.Errorf("the violation does not name the key: %s", r.violations[0].Detail)
				}
				if again := must(server.runRecorded(c.Explicit(r.result.Recorded))); again.digest != r.digest {
					t.Errorf("%q, seed %d has the digest %x, and its explicit case %x", variant, c.Seed, r.digest, again.digest)
				}
			}
		}
	}
}

// The setup take-holders would end the series of a server that acknowledges too early.
func TestNothingEndsTheSeriesOfMinorities(t *testing.T) {
	enterRoot(t)
	for name, server := range map[string]*subject{
		"early acknowledgements":    openBug(t, "reported/selfcount"),
		"only the first start logs": classicWith(t, noBug, func(f *clusterfile.File) { f.Roles[0].ReadyLog = "recovered entries up to 0" }),
	} {
		for _, c := range casesOf(server, "minority", 2) {
			e := must(server.run(c, scenarios.RunOptions{NoRemarks: true})).result.Evidence
			if e.SetupsCompleted.Sum() != 4 || e.Followed > 0 {
				t.Errorf("%s, seed %d: %v of the setups %v", name, c.Seed, e.SetupsCompleted, e.SetupsBegun)
			}
		}
	}
}

func TestAMinorityWithoutTimeHasNoVerdict(t *testing.T) {
	r := runNewest(t, variantOfClassic(t, copyOfClassic(t), "all-servers", nil), 3, "4s", "minority-kill #1 = at 1s with n1").result
	if r.Verdict == scenarios.Pass {
		t.Errorf("the run passes, with the setups %v", r.Evidence.SetupsCompleted)
	}
}

func TestTheOperatorLeavesTheMembersOfSuchARunAlone(t *testing.T) {
	enterRoot(t)
	server := openBug(t, "members/none")
	for _, c := range casesOf(server, "minority", 3) {
		r := must(server.run(c, scenarios.RunOptions{Record: true, NoRemarks: true}))
		if e := &r.result.Evidence; r.result.Verdict != scenarios.Pass || e.SetupsCompleted.Sum() != e.SetupsBegun.Sum() {
			t.Errorf("seed %d: %v, with %v of the setups %v", c.Seed, r.result.Verdict, e.SetupsCompleted, e.SetupsBegun)
		}
		if again := must(server.runRecorded(c.Explicit(r.result.Recorded))); again.digest != r.digest {
			t.Errorf("seed %d has the digest %x, and its explicit case %x", c.Seed, r.digest, again.digest)
		}
	}
}

func TestSizeOfAMinority(t *testing.T) {
	folder := copyOfClassic(t)
	path := filepath.Join(folder, "cluster.toml")
	if err := os.WriteFile(path, []byte(strings.Replace(string(must(os.ReadFile(path))), "count = 3", "count = 5", 1)), 0o644); err != nil {
		t.Fatal(err)
	}
	for want, change := range map[string]func(*clusterfile.Role){
		"without n1,n2": nil,
		"without n1":    func(r *clusterfile.Role) { r.LeadsLog = "$${group} leader in term $${term}" },
	} {
		server := variantOfClassic(t, folder, "", change)
		r := runNewest(t, server, 5, "2s", "formed = yes\nminority-cut #1 = at 1s with n1")
		if err := r.recordEvents(); err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(r.record.Events, func(e record.Event) bool { return strings.HasSuffix(e.Text, "a write "+want) }) {
			t.Errorf("the servers have not responded %s: %v", want, r.violations)
		}
	}
}

func runNewest(t *testing.T, s *subject, servers int, window, lines string) *trial {
	const text = "-- case.toml --\nversion = 1\nscenario = 'calm'\nseed = 1\nbase = 'noise 1'\nworkload.clients = 3\nworkload.keys = 2\n" +
		"workload.application = 'native'\ncluster.nodes = %d\nworkload.operation_timeout = '1s'\nworkload.attempt_timeout = '1s'\nrun.liveness_timeouts = 9\nrun.behaviour = %d\nrun.window = '%s'\n-- overrides --\n%s\n"
	file := must(s.catalogue.ParseSeedFile("a.seed", fmt.Appendf(nil, text, servers, seedflags.NewestBehaviour, window, lines)))
	return must(s.run(file.Case, scenarios.RunOptions{Record: true, NoRemarks: true}))
}

func TestAMinorityAccusesOnlyIfTheOthersWork(t *testing.T) {
	folder := copyOfClassic(t)
	const line = "formed = yes\nminority-kill #1 = at 1s with n1\n"
	noFailover := func(r *clusterfile.Role) { r.NoFailover = true }
	for name, c := range map[string]struct {
		variant, lines, want string
		change               func(*clusterfile.Role)
	}{
		"the line alone":         {variant: "all-servers", lines: line, want: "LIVE/no-failover"},
		"failover = false":       {variant: "all-servers", lines: line, change: noFailover},
		"a second server is out": {variant: "all-servers", lines: line + "pause n2 #0 = at 3s for 50s"},
		"a disk hangs":           {variant: "all-servers", lines: line + "stall n2 #0 = at 3s for 50s"},
	} {
		if got := signaturesOf(runNewest(t, variantOfClassic(t, folder, c.variant, c.change), 3, "4s", c.lines)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// The classic server does not name its leader, so the client often tries the server without power next.
func TestEachSurvivorMustRespond(t *testing.T) {
	folder := copyOfClassic(t)
	for variant, isAccused := range map[string]bool{
		"": false, "refuses-writes": false, "follower-hangs": true, "follower-fails": true, "follower-misleads": true, "refuses-follower-hangs": true,
	} {
		r := runNewest(t, variantOfClassic(t, folder, variant, nil), 3, "4s", "formed = yes\nminority-power #1 = at 1s with n1")
		switch got := signaturesOf(r); {
		case r.result.Evidence.Rules.Of("LIVE/no-failover") == 0, !isAccused && got != "":
			t.Errorf("%q: got %v, after the setups %v", variant, r.violations, r.result.Evidence.SetupsCompleted)
		case isAccused && (got != "LIVE/no-failover" || !strings.Contains(r.violations[0].Detail, "the cluster served, but n")):
			t.Errorf("%q: got %v", variant, r.violations)
		}
	}
}

func TestAKillCutsABodyWithoutALength(t *testing.T) {
	lines := "formed = yes"
	for i := range 9 {
		lines += fmt.Sprintf("\ncrash-at n%d #%d = at %ds for 100ms", i%3+1, i/3, i+1)
	}
	r := runNewest(t, variantOfClassic(t, copyOfClassic(t), "no-length", nil), 3, "10s", lines)
	if err := r.recordEvents(); err != nil {
		t.Fatal(err)
	}
	wasCut := slices.ContainsFunc(r.record.Events, func(e record.Event) bool { return strings.Contains(e.Text, "so that may be cut off") })
	if r.result.Verdict != scenarios.Pass || !wasCut {
		t.Errorf("got %v and %v; a response was cut: %v", r.result.Verdict, r.violations, wasCut)
	}
}

func TestReplicasMustCatchUp(t *testing.T) {
	folder := copyOfClassic(t)
	const lines = "inspections = yes\ncrash-at n3 #0 = at 1s for 5s"
	for variant, want := range map[string]string{"": "", "stuck": "LIVE/replica-behind", "cured-by-a-read": "LIVE/replica-behind"} {
		for _, change := range []func(*clusterfile.Role){nil, withoutLeads} {
			if got := signaturesOf(runNewest(t, variantOfClassic(t, folder, variant, change), 3, "2s", lines+"\nformed = yes")); got != want {
				t.Errorf("%q: got %q, want %q", variant, got, want)
			}
		}
	}
}

func TestFinalReadsAtOnceWaitForNoReplica(t *testing.T) {
	server := variantOfClassic(t, copyOfClassic(t), "cured-by-a-read", nil)
	if got := signaturesOf(runNewest(t, server, 3, "2s", "inspections = yes\ncrash-at n3 #0 = at 1s for 5s\nformed = yes\nread-at-once = yes")); got != "" {
		t.Errorf("got %q", got)
	}
}

func TestReplicasWithoutALeaderMayLag(t *testing.T) {
	server := variantOfClassic(t, copyOfClassic(t), "stuck", func(r *clusterfile.Role) { r.LeadsLog, r.NoLeader = "", true })
	if got := signaturesOf(runNewest(t, server, 3, "2s", "inspections = yes\ncrash-at n3 #0 = at 1s for 5s\nformed = yes")); got != "" {
		t.Errorf("got %q", got)
	}
}

// Such a leader does not know after a restart what is committed, so it stays behind its followers until a client asks it.
func TestALeaderWithoutAFirstEntryIsNotBehind(t *testing.T) {
	server := variantOfClassic(t, copyOfClassic(t), "no-first-entry", nil)
	r := runNewest(t, server, 3, "2s", "formed = yes\ninspections = yes\nelect #1 = at 1999ms k0 times 1 restart same clocks")
	if r.result.Verdict != scenarios.Pass {
		t.Errorf("%v: %v", r.result.Verdict, r.violations)
	}
	if err := r.recordEvents(); err != nil {
		t.Fatal(err)
	}
	events := r.record.Events
	events = events[slices.IndexFunc(events, func(e record.Event) bool { return e.Kind == "listens" }):]
	if first := events[slices.IndexFunc(events, func(e record.Event) bool { return e.Kind == kind.Invoked })]; !strings.Contains(first.Text, "put k0") {
		t.Errorf("the leader was not behind, because the first operation after the faults is %q", first.Text)
	}
}

func TestRaftsimFindsTheLeaderWithoutTheKey(t *testing.T) {
	enterRoot(t)
	for name, event := range map[string]string{"classic/none": "guessed-leader", "hkv/none": kind.Led, "ekv/none": kind.Led} {
		s := must(selectSuites([]string{name}))[0]
		s.withoutLeads = true
		server := must(s.open(t.Context(), noBug))
		var winner, found string
		var wins, hits int
		for _, e := range must(server.runRecorded(casesOf(server, "winners", 1)[0])).record.Events {
			switch {
			case strings.Contains(e.Text, "became leader") || strings.Contains(e.Text, "entering leader state"):
				wins++
				winner = fmt.Sprint(e.Proc)
			case e.Kind == event:
				found = fmt.Sprint(e.Proc)
			}
			if winner != "" && winner == found {
				hits++
				winner, found = "", ""
			}
		}
		if wins < 5 || 4*hits < 3*wins {
			t.Errorf("%s: raftsim has found %d of %d winners", name, hits, wins)
		}
	}
}

func TestFigure8NeedsNoKey(t *testing.T) {
	enterRoot(t)
	server := classicWith(t, "oldterm", func(f *clusterfile.File) { withoutLeads(f.Servers[0]) })
	fails := func(c *scenarios.Case) bool {
		return len(must(server.run(c, scenarios.RunOptions{NoRemarks: true})).violations) > 0
	}
	if !slices.ContainsFunc(casesOf(server, "winners", 40), fails) {
		t.Error("no seed shows the bug")
	}
}
