package cluster

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/servers/linux/files"
	"raftsim/internal/servers/native"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios"
)

// FileName is the usual name of a File.
const FileName = "cluster.toml"

// fileVersion is the version of the format. New keys do not change it.
const fileVersion = 1

// File is the content of a cluster.toml.
type File struct {
	name             string
	servers, clients []*role   // one for each process, with the usual number of servers
	lineups          [][]*role // like servers, for each number in the list of the key count
	roles            []*role
	settings         []setting
	// timeout is the unit of the lengths of faults. They strike within window, and clients must have
	// answers within recovery after that.
	timeout, window, recovery time.Duration
	date                      int64         // the start of a run, in nanoseconds since 1970
	work                      time.Duration // see limitWork
	survives                  []string      // names of families
	disk                      files.Model
	laterPOSIX                bool          // see laterposix.go
	progress                  time.Duration // 0 without the key; see progress.go
	plan                      *workload.Plan
	choices                   Choices
}

// role is one kind of process.
type role struct {
	name        string
	line        int
	builds      []native.Source // the first one, and that of an upgrade
	args        []string
	env, files  []pair
	after       *role // nil: it waits for no other kind
	afterLeader bool
	ask         *role          // of a client; nil: it asks all servers
	requests    *requestClient // nil: it has a package
	inspection  *inspection    // of a client; may be nil
	formed      formed
	readyPort   uint16
	readyLog    string
	leadsLog    string
	leadsUntil  string   // only records use it
	givesUp     []string // parts of lines that count as an exit
	restart     bool
	mayExit     permission
	mayRecover  permission
}

// permission is the value of a key that excuses something: always, or with one of some parts of lines.
type permission struct {
	always bool
	parts  []string
}

func (p permission) covers(lines string) bool { return p.always || hasPart(lines, p.parts) }

type pair struct{ key, value string }

// maxServers and maxClients are what a faults.Side can hold.
const (
	maxServers = 31
	maxClients = 30
)

// Load reads a cluster.toml, or that of a folder. Its error is a *scenarios.FileError.
func Load(name string) (*File, error) {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		name = filepath.Join(name, FileName)
	}
	data, err := readStart(name)
	var reason *fs.PathError
	if errors.As(err, &reason) {
		return nil, &scenarios.FileError{File: name, Problem: fmt.Sprintf("%v: `simrun init cluster` writes a %s", reason.Err, FileName)}
	}
	return parse(name, data)
}

// readStart returns enough of a file to see that it is too large, also in UTF-16.
func readStart(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, maxEncodedBytes+1))
}

func parse(name string, data []byte) (*File, error) {
	t, err := parseTables(name, data)
	if err != nil {
		return nil, err
	}
	if v := t.number("version", 0, 1, 1<<30); v > fileVersion {
		t.fail("version", "%d is from a newer simrun: this one reads version = %d", v, fileVersion)
	}
	t.allow("version", "server", "client", "settings", "faults", "disk", "workload", "date")
	if !t.has("version") {
		t.failAt(1, "the file must begin with version = %d", fileVersion)
	}
	f := &File{name: name, date: readDate(t)}
	f.readSettings(t.table("settings"))
	f.lineups = f.readRoles(t, "server", maxServers)
	f.servers = f.lineups[0]
	f.clients = f.readRoles(t, "client", maxClients)[0]
	f.checkKinds(t)
	f.checkFormedLines(t)
	f.readFaults(t.table("faults"))
	disk := t.table("disk")
	disk.allow("model")
	f.setDisk(disk.word("model", DiskModels()...))
	f.readWorkload(t.table("workload"), modelOf(t), t.tables("client"))
	if t.err == nil && f.progress > 0 && f.window < f.timeToJudge() {
		t.table("faults").fail("progress", "needs a window of at least %v, for itself and three timeouts of an operation: raise window", f.timeToJudge())
	}
	if t.err != nil {
		return nil, t.err
	}
	return f, nil
}

func (f *File) readRole(file, t table, word string) *role {
	programKeys := []string{"name", "package", "dir", "version", "tags", "count", "args", "env", "files", "after"}
	clientKeys := []string{"ask", "operations", "final", "pause", keyInspect, keyFormed}
	var client *requestClient
	switch {
	case word == "server":
		t.allow(append(programKeys, "after_leader", "ready", keyFormed, "leads", "restart", "may_exit", "may_recover", "gives_up", "upgrade", "module", "require")...)
	case hasRequests(t):
		client = f.readRequestClient(file, t, append(clientKeys, "name", "count", "after"))
	case !t.has("package"):
		t.fail("package", `must name a main package, like "./client"; or give the port of the servers, like http = 8000 or redis = 6379, and requests`)
	default:
		t.allow(slices.Concat(programKeys, clientKeys)...)
	}
	r := &role{name: t.text("name", word), line: t.line, args: t.list("args"), restart: t.flag("restart", true), requests: client}
	r.mayExit, r.mayRecover = readPermission(t, "may_exit"), readPermission(t, "may_recover")
	r.inspection = f.readInspection(file, t, client)
	if word == "server" {
		r.formed = f.readFormedLine(t)
	} else {
		r.formed = f.readFormedAnswer(file, t, client)
	}
	if f.role(r.name) != nil {
		t.fail("name", "%q is the name of an earlier table: give each kind its own name", r.name)
	}
	r.builds = []native.Source{f.readSource(t, native.Source{Dir: filepath.Dir(f.name)})}
	switch {
	case r.requests != nil:
		r.builds[0] = native.Source{Env: []string{"GOWORK=off"}} // Compile sets the folder
	case r.builds[0].Package == "":
		t.fail("package", `must name a main package, like "./cmd/node"`)
	}
	if ask := t.text("ask", ""); t.has("ask") {
		if r.ask = f.role(ask); !slices.Contains(f.servers, r.ask) {
			t.fail("ask", "%q: must be the name of a table of servers: %s", ask, f.kindNames())
		}
	}
	if upgrade := t.table("upgrade"); t.has("upgrade") {
		if upgrade.allow("package", "dir", "version", "tags"); len(upgrade.values) == 0 {
			t.fail("upgrade", `must name another build, like { version = "v1.2.3" }`)
		}
		r.builds = append(r.builds, f.readSource(upgrade, r.builds[0]))
	}
	if after := t.text("after", ""); t.has("after") {
		if r.after = f.role(after); r.after == nil && word == "server" {
			t.fail("after", "%q: must be the name of an earlier table of servers", after)
		} else if r.after == nil {
			t.fail("after", "%q: must be the name of an earlier table", after)
		}
	}
	ready, leads := t.table("ready"), t.table("leads")
	ready.allow("port", "log")
	leads.allow("log", "until")
	r.readyPort, r.readyLog, r.leadsLog = uint16(ready.number("port", 0, 1, 65535)), ready.text("log", ""), leads.text("log", "")
	if t.has("ready") && r.readyPort == 0 && r.readyLog == "" {
		t.fail("ready", `must be like { port = 7000 } or { log = "part of a line" }`)
	} else if t.has("leads") && r.leadsLog == "" {
		t.fail("leads", `must be like { log = "became leader" }`)
	}
	if r.afterLeader = t.flag("after_leader", false); r.afterLeader && r.leadsLog == "" && !slices.ContainsFunc(f.roles, func(r *role) bool { return r.leadsLog != "" }) {
		t.fail("after_leader", `needs a key like leads = { log = "became leader" }, here or in an earlier table`)
	}
	if r.givesUp = t.list("gives_up"); slices.ContainsFunc(r.givesUp, func(part string) bool { return strings.TrimSpace(part) == "" }) {
		t.fail("gives_up", `must list parts of lines, like ["disk has failed"]`)
	}
	checkParts(ready, "log", r.readyLog)
	r.leadsUntil = leads.text("until", "")
	checkParts(leads, "log", r.leadsLog)
	checkParts(leads, "until", r.leadsUntil)
	checkParts(t, "gives_up", r.givesUp...)
	f.checkTexts(t, "args", r.args...)
	f.checkTexts(leads, "log", r.leadsLog)
	r.env = f.readPairs(t.table("env"), "a name without =", func(name string) bool { return name != "" && !strings.ContainsAny(name, "=\x00") })
	r.files = f.readPairs(t.table("files"), `the whole path of a file, like "/etc/node.conf"`, func(name string) bool {
		return path.IsAbs(name) && path.Clean(name) == name && name != "/"
	})
	for _, file := range r.files {
		for _, other := range slices.Concat(machineFiles(), r.files) {
			if strings.HasPrefix(other.key, file.key+"/") {
				t.table("files").fail(file.key, "is a folder, because the machine has %s: name a file", other.key)
			} else if !strings.HasSuffix(other.key, "/") && strings.HasPrefix(file.key, other.key+"/") {
				t.table("files").fail(file.key, "%s is a file: name a path in a folder", other.key)
			}
		}
	}
	return r
}

func readPermission(t table, key string) (p permission) {
	const want = `true, false, or a list of parts of lines, like ["cannot reach a peer"]`
	if _, isList := t.value(key).([]any); !isList {
		p.always = typed(t, key, false, want)
	} else if p.parts = t.list(key); slices.ContainsFunc(p.parts, func(part string) bool { return strings.TrimSpace(part) == "" }) {
		t.fail(key, "must be %s", want)
	}
	checkParts(t, key, p.parts...)
	return p
}

// checkParts refuses parts of log lines that no line can have.
func checkParts(t table, key string, parts ...string) {
	if strings.ContainsAny(strings.Join(parts, ""), "\r\n") {
		t.fail(key, "must be a part of one line, without a line end")
	}
}

func (f *File) role(name string) *role {
	if at := slices.IndexFunc(f.roles, func(r *role) bool { return strings.EqualFold(r.name, name) }); at >= 0 {
		return f.roles[at]
	}
	return nil
}

// readSource returns s with the keys that a table has.
func (f *File) readSource(t table, s native.Source) native.Source {
	s.Package, s.Version = strings.TrimSpace(t.text("package", s.Package)), strings.TrimSpace(t.text("version", s.Version))
	readModules(t, &s)
	if t.has("tags") {
		s.Tags = t.list("tags")
	}
	if dir := t.text("dir", ""); dir != "" {
		if s.Dir = dir; !filepath.IsAbs(dir) {
			s.Dir = filepath.Join(filepath.Dir(f.name), dir)
		}
	}
	if strings.HasPrefix(s.Package, "-") || strings.Contains(s.Package, "@") {
		t.fail("package", `must be a folder or an import path; a version has its own key, like version = "v1.2.3"`)
	} else if s.Version != "" && s.Module == "" && strings.HasPrefix(s.Package, ".") {
		t.fail("version", `needs an import path as the package, or the key module; a folder has no versions`)
	}
	return s
}

func (f *File) readPairs(t table, want string, valid func(key string) bool) (all []pair) {
	for _, key := range t.keys() {
		value, ok := scalar(t.values[key])
		if !valid(key) {
			t.fail(key, "the key must be %s", want)
		} else if !ok {
			t.fail(key, "must be text in quotes")
		}
		f.checkTexts(t, key, value)
		all = append(all, pair{key, value})
	}
	return all
}

// checkTexts refuses wrong placeholders, so that no run meets one.
func (f *File) checkTexts(t table, key string, texts ...string) {
	trial := f.trialPlace()
	for _, text := range texts {
		if strings.Contains(text, "\x00") && !strings.HasSuffix(t.path, ".files.") {
			t.fail(key, "must not have a zero byte")
		}
		_, err := trial.expand(text)
		if err == nil {
			continue
		}
		for part := range strings.Lines(text) {
			if _, here := trial.expand(part); here != nil {
				line := t.find(t.lineOf(key), func(line string) bool { return strings.Contains(line, strings.TrimSpace(part)) })
				t.failAt(line, "%s%s: %v", t.path, key, err)
				return
			}
		}
		t.fail(key, "%v", err)
	}
}

func (f *File) trialPlace() place {
	return place{proc: 1, servers: []*role{{}}, settings: f.settings, values: make([]string, len(f.settings)), anyKind: true}
}

var settingName = regexp.MustCompile(`^[a-z][a-z0-9_-]*$`)

// maxSettings is the number of kinds that a key can have.
const maxSettings = 255

func (f *File) readSettings(all table) {
	for _, name := range all.keys() {
		t := all.table(name)
		t.allow("values", "min", "max")
		s := setting{name: strings.ToLower(name), values: t.list("values"), low: t.number("min", 0, 0, 1<<40)}
		s.high = t.number("max", s.low, s.low, 1<<40)
		switch {
		case !settingName.MatchString(s.name):
			all.fail(name, "a name has letters, digits, _ and -, and begins with a letter")
		case (len(s.values) > 0) == t.has("max") || t.has("min") != t.has("max"):
			all.fail(name, `must be like { values = ["a", "b"] } or { min = 1, max = 100 }`)
		case slices.ContainsFunc(f.settings, func(other setting) bool { return other.word() == s.word() }):
			all.fail(name, "another setting has this name: rename one")
		case len(f.settings) == maxSettings:
			all.fail(name, "there may be at most %d settings", maxSettings)
		}
		f.settings = append(f.settings, s)
	}
}

func (f *File) readFaults(t table) {
	t.allow("timeout", "window", "recovery", "progress", "work", "survives", "except")
	f.timeout = t.duration("timeout", time.Second, time.Millisecond, 5*time.Minute)
	f.window = t.duration("window", 10*f.timeout, time.Millisecond, 10*time.Hour)
	f.recovery = t.duration("recovery", max(30*f.timeout, 2*time.Second), 2*time.Second, 10_000*time.Second)
	f.progress = t.duration("progress", 0, f.timeout, time.Hour)
	f.work = t.duration("work", time.Second, time.Millisecond, 10*time.Hour)
	named := func(key string) (names []string) {
		for _, name := range t.list(key) {
			name = strings.ToLower(strings.TrimSpace(name))
			if err := checkFault(name, ""); err != nil {
				t.fail(key, "%v", err)
			}
			names = append(names, name)
		}
		return names
	}
	if f.survives = named("survives"); !t.has("survives") {
		f.survives = FaultNames()
	}
	except := named("except")
	f.survives = slices.DeleteFunc(f.survives, func(name string) bool { return slices.Contains(except, name) })
}

func (f *File) readWorkload(t table, model string, clients []table) {
	t.allow("model", "reads", "operations", "unjudged", "always", "seldom", "final", "keys", "pause", "timeout", "milestones", "ignored_assertions")
	weights := func(t table) (all map[string]int) {
		if t.values != nil {
			all = make(map[string]int)
		}
		for _, name := range t.keys() {
			all[name] = int(t.number(name, 1, 1, 1_000_000))
		}
		return all
	}
	var kinds []workload.ClientSettings
	clientRoles := slices.Compact(slices.Clone(f.clients))
	for i, c := range clients {
		var formed formed
		if i < len(clientRoles) { // it is not after an error
			formed = clientRoles[i].formed
		}
		kinds = append(kinds, workload.ClientSettings{
			Formed: formed.answer(),
			Count:  readCounts(c, "client", maxClients)[0], Operations: c.list("operations"), Final: c.list("final"), Pause: c.duration("pause", 0, time.Millisecond, time.Hour),
		})
		if c.has("operations") && len(c.list("operations")) == 0 {
			c.fail("operations", `must name operations, like ["add-member"]; without the key, these clients do all that no table names`)
		}
	}
	operations := weights(t.table("operations"))
	if len(operations) == 0 {
		operations = f.requestedOperations(model, clients)
	}
	var err error
	f.plan, err = workload.Settings{
		Model: model, Reads: strings.ToLower(strings.TrimSpace(t.text("reads", ""))), Operations: operations, Unjudged: weights(t.table("unjudged")), Final: t.list("final"),
		Keys: int(t.number("keys", 0, 1, 1000)), Pause: t.duration("pause", 0, time.Millisecond, time.Hour), Timeout: t.duration("timeout", 0, time.Millisecond, 30*time.Minute),
		Milestones: t.list("milestones"), IgnoredAssertions: t.list("ignored_assertions"), Always: t.list("always"), Seldom: t.list("seldom"), Clients: kinds,
	}.Plan()
	if wrong := new(workload.SettingError); errors.As(err, &wrong) {
		if wrong.Client > 0 {
			t = clients[wrong.Client-1]
		}
		t.failAt(t.lineOf(wrong.Key), "%v", err)
	}
	if t.err == nil {
		f.checkRequests(model, clients)
	}
}

// upgrades reports whether a server has a second build.
func (f *File) upgrades() bool {
	return slices.ContainsFunc(f.roles, func(r *role) bool { return len(r.builds) > 1 })
}

// kindNames returns the names of the tables of servers.
func (f *File) kindNames() string {
	var names []string
	for _, r := range f.servers {
		names = append(names, r.name)
	}
	return strings.Join(slices.Compact(names), ", ")
}

// checkKinds refuses placeholders with an unknown kind of server. A table may name a later one, so checkTexts cannot do that.
func (f *File) checkKinds(file table) {
	if file.err != nil {
		return
	}
	trial := f.trialPlace()
	trial.servers, trial.anyKind = f.servers, false
	for _, r := range f.roles {
		texts := append(slices.Clone(r.args), r.leadsLog, r.formed.log)
		for _, p := range slices.Concat(r.env, r.files) {
			texts = append(texts, p.value)
		}
		for _, text := range texts {
			var unknown unknownKind
			if _, err := trial.expand(text); errors.As(err, &unknown) {
				line := file.find(r.line, func(line string) bool { return strings.Contains(strings.ToLower(line), ":"+string(unknown)) })
				file.failAt(line, "%v: the kinds are %s", err, f.kindNames())
			}
		}
	}
}

// readDate returns the time at which each run begins.
func readDate(t table) int64 {
	const usual, first, last = "2027-01-01", 1971, 2199
	date, isDate := t.value("date").(time.Time)
	if !isDate {
		date, _ = time.Parse(time.DateOnly, strings.TrimSpace(typed(t, "date", usual, "a day, like date = 2030-06-01")))
	}
	if date.Year() < first || date.Year() > last {
		t.fail("date", "must be a day of the years %d to %d, like date = 2030-06-01", first, last)
	}
	year, month, day := date.Date() // a day of TOML has the time zone of the real machine
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC).UnixNano()
}
