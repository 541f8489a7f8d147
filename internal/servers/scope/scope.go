// Package scope says what the runs of a cluster demand and try. Replays and stores compare that, so that a weaker test shows no fix.
package scope

import (
	"bytes"
	"cmp"
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/build"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/programs"
	"raftsim/internal/servers/requests"
	"raftsim/internal/servers/workplan"
)

// Of returns the scope of a file with its flags. A key that takes away a fault or a demand, or that excuses
// something, needs a line here. Otherwise it would make replays and stores call bugs fixed.
func Of(s *programs.Set, identity string) *evidence.Tested {
	f := s.File
	t := f.Plan.Tested()
	addSearch(f, t)
	s.AddPlace(t)
	t.AddPromise(evidence.Rules{"LIVE/", "SMS/servers-disagree"}, "faults.recovery", -int64(f.Recovery))
	t.AddPromise(evidence.Rules{"BOUND/"}, "faults.work", -int64(f.Work))
	t.AddPromise(evidence.Rules{"CRASH/" + exits.RuleRace}, clusterfile.FlagRace, levelOf(f.Choices[clusterfile.FlagRace] == "true"))
	if f.Progress > 0 { // any limit is more than none
		t.AddPromise(evidence.Rules{"LIVE/quorum-without-answer"}, "faults.progress", math.MaxInt64-int64(f.Progress))
	}
	if f.MaxDown > 0 { // any limit is less than none
		t.AddPromise(evidence.AllRules(), "faults.max_down", f.MaxDown-clusterfile.MostDown-1)
	}
	t.NoteLoose(evidence.Rules{"CRASH/" + exits.RuleRace}, clusterfile.FlagRace, f.Choices[clusterfile.FlagRace] != "true")
	t.NoteLoose(evidence.Rules{"LIN/dropped-took-effect"}, "no_effect", true)
	t.NoteLoose(evidence.Rules{"CRASH/program-ended"}, "gives_up", strings.Contains(identity, exits.GivesUpMark))
	t.NoteLoose(evidence.AllRules(), "disk.model", f.Disk != files.POSIX && !f.LaterPOSIX)
	for _, r := range f.Roles {
		addRole(r, t)
		if identity == "LIVE/server-not-ready" && r.ReadyLog != "" { // another line may come earlier
			t.AddPromise(evidence.AllRules(), fmt.Sprintf("ready.log %q", r.ReadyLog), 1)
		}
		if r.Requests != nil {
			addRequests(r, t)
		}
		if built := s.Of(r); len(built) > 0 && !slices.Contains(f.Clients, r) {
			t.AddSubject(subjectOf(built[0]))
		}
	}
	if (evidence.Rules{"CRASH/assertion-", "LIN/own-judge"}).Match(identity) {
		t.AddPromise(evidence.AllRules(), ownCheckOf(s, identity), 1)
	}
	return t
}

func levelOf(is bool) int64 { return int64(evidence.One(is)) }

// subjectOf returns the module of a server, or the file name of a finished binary. A fix changes neither.
func subjectOf(b *native.Binary) string {
	if b.Binary != "" {
		return path.Base(b.Binary)
	}
	return cmp.Or(b.Module, "a Go program")
}

// ownCheckOf names a check of the user's programs so that its removal shows. The linker drops the name of a check that the source
// no longer makes. If the programs compute that name, or it is short enough to occur elsewhere, only their hash is left.
func ownCheckOf(s *programs.Set, identity string) string {
	const shortName = 8
	signature, mark := checker.SplitIdentity(identity)
	if len(mark) > shortName && programsHave(s, mark) {
		return "the programs' check " + mark
	}
	hashes, _ := s.Checks() // only Go tests return an error
	if signature == "LIN/own-judge" {
		return "the checking program " + hashes[programs.ChecksOfClients]
	}
	return "the checking programs " + hashes[programs.ChecksOfClients] + hashes[programs.ChecksOfServers]
}

// programsHave reports whether a program has a name, in any case, and with any of the usual signs between its words.
func programsHave(s *programs.Set, name string) bool {
	plain := func(text []byte) []byte {
		for i, b := range text {
			switch {
			case b == ' ', b == '_':
				text[i] = '-'
			case 'A' <= b && b <= 'Z':
				text[i] += 'a' - 'A'
			}
		}
		return text
	}
	return slices.ContainsFunc(s.File.Roles, func(r *clusterfile.Role) bool {
		return slices.ContainsFunc(s.Of(r), func(b *native.Binary) bool {
			program, err := os.ReadFile(b.Path)
			return err == nil && bytes.Contains(plain(program), plain([]byte(name)))
		})
	})
}

// addSearch adds the keys that a stored case replaces with its own lines and options.
func addSearch(f *clusterfile.File, t *evidence.Tested) {
	for _, name := range distinct(f.Survives) {
		t.AddSearch("fault "+name, levelOf(name != "upgrade" || f.Upgrades()))
	}
	for _, servers := range distinct(f.ServerCounts()) {
		t.AddSearch(fmt.Sprintf("runs with %d servers", servers), 1)
	}
	t.AddSearch("number of clients", int64(len(f.Clients)))
	t.AddSearch("faults.timeout", int64(f.Timeout))
	t.AddSearch("faults.window", int64(f.Window))
	// These count from their defaults, so a record from before these keys is the same.
	t.AddSearch("snapshots.bulk_writes", f.BulkWrites()-clusterfile.UsualBulkWrites)
	t.AddSearch("the key snapshots.bulk_writes", levelOf(f.AsksForBulkWrites()))
	t.AddSearch("snapshots.bulk_bytes", f.Snapshots.BulkBytes)
	t.AddSearch("snapshots.time_jump", int64(f.TimeJump()-f.DefaultTimeJump()))
	t.AddSearch("snapshots.frequent", -levelOf(f.Snapshots.NotFrequent))
	switch {
	case f.Disk == files.POSIX:
		t.AddPromise(evidence.AllRules(), "disk.model", 2)
	case f.LaterPOSIX:
		t.AddSearch("disk.model", 1)
	}
	for _, setting := range f.Settings {
		addSetting(setting, t)
	}
	for i, step := range f.Steps { // a step can switch off what a bug needs
		t.AddSearch(fmt.Sprintf("step %d (%08x)", i+1, checksumOf(reflect.ValueOf(step))), 1)
	}
	t.AddSearch("number of steps", -int64(len(f.Steps)))
}

func distinct[T cmp.Ordered](all []T) []T { return slices.Compact(slices.Sorted(slices.Values(all))) }

func checksumOf(v reflect.Value) uint32 { return crc32.ChecksumIEEE([]byte(clusterfile.Spell(v))) }

// addSetting adds the values that seeds draw. The numbers of a range are positive, so that a new setting takes nothing away.
func addSetting(s clusterfile.Setting, t *evidence.Tested) {
	name, values := "setting "+s.Name, s.Values
	if s.Pinned != nil {
		values = s.Pinned
	}
	for _, value := range distinct(values) {
		t.AddSearch(name+"="+value, 1)
	}
	if values == nil {
		t.AddSearch(name+".min", math.MaxInt64-s.Low)
		t.AddSearch(name+".max", s.High+1)
	}
}

// addRole counts the keys of a table. The name of the table counts only with except, because it changes no run.
func addRole(r *clusterfile.Role, t *evidence.Tested) {
	ofStart, ofTerms := evidence.Rules{"LIVE/server-not-ready"}, evidence.Rules{"ES/"}
	ofExits, ofPanics := evidence.Rules{"CRASH/program-ended"}, evidence.Rules{"CRASH/program-panicked"}
	if r.Memory != 0 { // more memory hides a leak
		t.AddPromise(evidence.Rules{"CRASH/program-too-large"}, "memory", native.UsualMemory-r.Memory)
	}
	t.AddPromise(ofStart, "ready.port", levelOf(r.ReadyPort != 0))
	t.AddPromise(ofStart, "ready.log", levelOf(r.ReadyLog != ""))
	t.AddPromise(ofTerms, "leads", levelOf(r.LeadsLog != ""))
	t.AddPromise(ofTerms, "leads with ${term}", levelOf(r.LogsTerm()))
	t.AddPromise(ofTerms, "leads without ${group}", levelOf(r.LogsTerm() && !r.LogsGroup()))
	t.AddPromise(ofTerms, "leads.with", levelOf(r.LeadsWith != ""))
	t.AddPromise(evidence.Rules{"SMS/replicas-differ", "LIVE/replica-behind"}, clusterfile.KeyInspect, levelOf(r.Inspection != nil))
	t.AddPromise(evidence.Rules{"LIVE/" + nemesis.RuleNoFailover}, "failover = false", -levelOf(r.NoFailover))
	t.AddSearch("leads = false", -levelOf(r.NoLeader))
	t.AddPromise(evidence.Rules{"LIVE/replica-behind"}, "replicas with leads = false", -levelOf(r.NoLeader))
	t.AddSearch(clusterfile.KeyFormed, levelOf(r.Formed != clusterfile.Formed{}))
	t.AddPromise(evidence.AllRules(), "restart = false", -levelOf(!r.Restart))
	t.AddPromise(evidence.AllRules(), "ask", -levelOf(r.Ask != nil))
	forksIdly := slices.ContainsFunc(r.Builds, func(s build.Source) bool { return s.IdleFork })
	t.AddPromise(evidence.AllRules(), "idle_fork", -levelOf(forksIdly))
	t.AddPromise(ofExits, "may_exit", -levelOf(r.MayExit.Always))
	t.AddPromise(ofPanics, "may_recover", -levelOf(r.MayRecover.Always))
	for _, name := range distinct(r.Except) {
		t.AddPromise(evidence.AllRules(), fmt.Sprintf("except %s of %s", name, r.Name), -1)
	}
	for _, part := range distinct(r.GivesUp) {
		t.AddPromise(ofExits, fmt.Sprintf("gives_up %q", part), 1)
	}
	for _, part := range distinct(r.MayExit.Parts) {
		t.AddPromise(ofExits, fmt.Sprintf("may_exit %q", part), -1)
	}
	for _, part := range distinct(r.MayRecover.Parts) {
		t.AddPromise(ofPanics, fmt.Sprintf("may_recover %q", part), -1)
	}
}

// addRequests adds how a client reads the responses.
func addRequests(r *clusterfile.Role, t *evidence.Tested) {
	t.NoteLoose(workplan.RulesOfResponses(), "the keys that say what a response means", true)
	for name, request := range r.Requests.Operations {
		addRequest(name, request, t)
	}
	if create := r.Requests.Create; create != nil {
		addRequest("create", *create, t)
	}
	var spellings []string
	for _, request := range r.Requests.Requests() {
		for _, enum := range request.Enums { // a reply can have this spelling as a value
			spellings = append(spellings, fmt.Sprintf("the spelling %q under %s for %s", enum.Part, enum.Means, strings.Join(request.Words, " ")))
		}
	}
	for _, name := range distinct(spellings) {
		t.AddPromise(workplan.RulesOfResponses(), name, 1)
	}
	if o := r.Requests.Operator; o != nil {
		t.AddSearch(fmt.Sprintf("the requests of the operator (%08x)", checksumOf(reflect.ValueOf(o))), 1)
	}
}

func addRequest(operation string, r requests.Request, t *evidence.Tested) {
	t.AddPromise(workplan.RulesOfResponses(), answerRules(operation, r), 1)
	ofExtras := evidence.Rules{"LIN/" + workplan.WrongPosition, "LIN/" + workplan.WrongWatch, "LIN/" + workplan.WrongListing}
	for field, value := range reflect.ValueOf(r.Extras).Fields() {
		t.AddPromise(ofExtras, fmt.Sprintf("%s of %s (%08x)", field.Name, operation, checksumOf(value)), levelOf(!value.IsZero()))
	}
}

// answerRules names the rules for the answers to a request. Each change of them can excuse an answer, so they must stay the same.
func answerRules(operation string, r requests.Request) string {
	return fmt.Sprintf("the rules for answers to %s (%08x)", operation, crc32.ChecksumIEEE(fmt.Append(nil, r.Rules)))
}
