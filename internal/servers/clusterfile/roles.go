package clusterfile

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/servers/build"
	"raftsim/internal/servers/linux/system"
)

// Role is one kind of process.
type Role struct {
	Name        string
	Line        int
	Builds      []build.Source // the first one, and that of an upgrade
	Args        []string
	Env, Files  []Pair
	After       *Role // nil: it waits for no other kind
	AfterLeader bool
	Ask         *Role          // of a client; nil: it asks all servers
	Requests    *RequestClient // nil: it has a package
	Inspection  *Inspection    // of a client; may be nil
	Formed      Formed
	ReadyPort   uint16
	ReadyLog    string
	LeadsLog    string
	LeadsUntil  string   // only records use it
	GivesUp     []string // parts of lines that count as an exit
	Restart     bool
	MayExit     Permission
	MayRecover  Permission
	// NewMemberArgs are the further arguments of a server that this operator has replaced.
	NewMemberArgs []string
	// InheritsVersion says that the upgrade has the version of the first build, because it names no other.
	InheritsVersion bool
}

// Permission is the value of a key that excuses something: always, or with one of some parts of lines.
type Permission struct {
	Always bool
	Parts  []string
}

// Covers reports whether the key excuses something after these lines of a log.
func (p Permission) Covers(lines string) bool {
	return p.Always || slices.ContainsFunc(p.Parts, func(part string) bool { return strings.Contains(lines, part) })
}

// Pair is a variable with its value, or a file with its text.
type Pair struct{ Key, Value string }

// maxServers and maxClients are what a faults.Side can hold.
const (
	maxServers = 31
	maxClients = 30
)

func (f *File) readRole(file, t table, word string) *Role {
	programKeys := []string{"name", "package", "dir", "version", "tags", "count", "args", "env", "files", "after"}
	clientKeys := []string{"ask", "operations", "final", "pause", KeyInspect, KeyFormed}
	var client *RequestClient
	switch {
	case word == "server":
		t.allow(append(programKeys, "after_leader", "ready", KeyFormed, "leads", "restart", "may_exit", "may_recover", "gives_up", "upgrade", "module", "require")...)
	case hasRequests(t):
		client = f.readRequestClient(file, t, append(clientKeys, "name", "count", "after"))
	case !t.has("package"):
		t.fail("package", `must name a main package, like "./client"; or give the port of the servers, like http = 8000 or redis = 6379, and requests`)
	default:
		t.allow(slices.Concat(programKeys, clientKeys)...)
	}
	r := &Role{Name: t.text("name", word), Line: t.line, Args: t.list("args"), Restart: t.flag("restart", true), Requests: client}
	r.MayExit, r.MayRecover = readPermission(t, "may_exit"), readPermission(t, "may_recover")
	r.Inspection = f.readInspection(file, t, client)
	if word == "server" {
		r.Formed = f.readFormedLine(t)
	} else {
		r.Formed = f.readFormedAnswer(file, t, client)
	}
	if f.role(r.Name) != nil {
		t.fail("name", "%q is the name of an earlier table: give each kind its own name", r.Name)
	}
	r.Builds = []build.Source{f.readSource(t, build.Source{Dir: filepath.Dir(f.Path)})}
	switch {
	case r.Requests != nil:
		r.Builds[0] = build.Source{Env: []string{"GOWORK=off"}} // Compile sets the folder
	case r.Builds[0].Package == "":
		t.fail("package", `must name a main package, like "./cmd/node"`)
	}
	if t.has("ask") {
		r.Ask = f.readAsk(t)
	}
	if upgrade := t.table("upgrade"); t.has("upgrade") {
		upgrade.allow("package", "dir", "version", "tags")
		if len(upgrade.values) == 0 {
			t.fail("upgrade", `must name another build, like { version = "v1.2.3" }`)
		}
		r.Builds = append(r.Builds, f.readSource(upgrade, r.Builds[0]))
		r.InheritsVersion = r.Builds[0].Version != "" && !upgrade.has("version")
	}
	if after := t.text("after", ""); t.has("after") {
		if r.After = f.role(after); r.After == nil && word == "server" {
			t.fail("after", "%q: must be the name of an earlier table of servers", after)
		} else if r.After == nil {
			t.fail("after", "%q: must be the name of an earlier table", after)
		}
	}
	ready, leads := t.table("ready"), t.table("leads")
	ready.allow("port", "log")
	leads.allow("log", "until")
	r.ReadyPort, r.ReadyLog, r.LeadsLog = uint16(ready.number("port", 0, 1, 65535)), ready.text("log", ""), keepingGaps(leads.text("log", ""))
	if t.has("ready") && r.ReadyPort == 0 && r.ReadyLog == "" {
		t.fail("ready", `must be like { port = 7000 } or { log = "part of a line" }`)
	} else if t.has("leads") && r.LeadsLog == "" {
		t.fail("leads", `must be like { log = "became leader" }`)
	}
	if r.AfterLeader = t.flag("after_leader", false); r.AfterLeader && r.LeadsLog == "" && !slices.ContainsFunc(f.Roles, func(r *Role) bool { return r.LeadsLog != "" }) {
		t.fail("after_leader", `needs a key like leads = { log = "became leader" }, here or in an earlier table`)
	}
	if r.GivesUp = t.list("gives_up"); slices.ContainsFunc(r.GivesUp, func(part string) bool { return strings.TrimSpace(part) == "" }) {
		t.fail("gives_up", `must list parts of lines, like ["disk has failed"]`)
	}
	checkParts(ready, "log", r.ReadyLog)
	r.LeadsUntil = leads.text("until", "")
	checkParts(leads, "log", r.LeadsLog)
	checkParts(leads, "until", r.LeadsUntil)
	checkParts(t, "gives_up", r.GivesUp...)
	f.checkTexts(t, "args", r.Args...)
	f.checkTexts(leads, "log", r.LeadsLog)
	r.Env = f.readEnv(t)
	r.Files = f.readPairs(t.table("files"), `the whole path of a file, like "/etc/node.conf"`, func(name string) bool {
		return path.IsAbs(name) && path.Clean(name) == name && name != "/"
	})
	for _, file := range r.Files {
		for _, other := range slices.Concat(machineFiles(), r.Files) {
			if strings.HasPrefix(other.Key, file.Key+"/") {
				t.table("files").fail(file.Key, "is a folder, because the machine has %s: name a file", other.Key)
			} else if !strings.HasSuffix(other.Key, "/") && strings.HasPrefix(file.Key, other.Key+"/") {
				t.table("files").fail(file.Key, "%s is a file: name a path in a folder", other.Key)
			}
		}
	}
	return r
}

func (f *File) readEnv(t table) []Pair {
	return f.readPairs(t.table("env"), "a name without =", func(name string) bool { return name != "" && !strings.ContainsAny(name, "=\x00") })
}

func readPermission(t table, key string) (p Permission) {
	const want = `true, false, or a list of parts of lines, like ["cannot reach a peer"]`
	if _, isList := t.value(key).([]any); !isList {
		p.Always = typed(t, key, false, want)
	} else if p.Parts = t.list(key); slices.ContainsFunc(p.Parts, func(part string) bool { return strings.TrimSpace(part) == "" }) {
		t.fail(key, "must be %s", want)
	}
	checkParts(t, key, p.Parts...)
	return p
}

// checkParts refuses parts of log lines that no line can have.
func (f *File) readAsk(t table) *Role {
	name := t.text("ask", "")
	kind := f.role(name)
	if !slices.Contains(f.Servers, kind) {
		t.fail("ask", "%q: must be the name of a table of servers: %s", name, f.kindNames())
	}
	return kind
}

func checkParts(t table, key string, parts ...string) {
	if strings.ContainsAny(strings.Join(parts, ""), "\r\n") {
		t.fail(key, "must be a part of one line, without a line end")
	}
}

func (f *File) role(name string) *Role {
	if at := slices.IndexFunc(f.Roles, func(r *Role) bool { return strings.EqualFold(r.Name, name) }); at >= 0 {
		return f.Roles[at]
	}
	return nil
}

// readSource returns s with the keys that a table has.
func (f *File) readSource(t table, s build.Source) build.Source {
	s.Package, s.Version = strings.TrimSpace(t.text("package", s.Package)), strings.TrimSpace(t.text("version", s.Version))
	readModules(t, &s)
	if t.has("tags") {
		s.Tags = t.list("tags")
	}
	if dir := t.text("dir", ""); dir != "" {
		if s.Dir = dir; !filepath.IsAbs(dir) {
			s.Dir = filepath.Join(filepath.Dir(f.Path), dir)
		}
	}
	if strings.HasPrefix(s.Package, "-") || strings.Contains(s.Package, "@") {
		t.fail("package", `must be a folder or an import path; a version has its own key, like version = "v1.2.3"`)
	} else if s.Version != "" && s.Module == "" && strings.HasPrefix(s.Package, ".") {
		if !t.has("version") {
			t.fail("package", `a folder has no versions, but the upgrade inherits version = %q: add version = "" to it`, s.Version)
		}
		t.fail("version", `needs an import path as the package, or the key module; a folder has no versions`)
	}
	return s
}

func (f *File) readPairs(t table, want string, valid func(key string) bool) (all []Pair) {
	for _, key := range t.keys() {
		value, ok := scalar(t.values[key])
		if !valid(key) {
			t.fail(key, "the key must be %s", want)
		} else if !ok {
			t.fail(key, "must be text in quotes")
		}
		f.checkTexts(t, key, value)
		all = append(all, Pair{key, value})
	}
	return all
}

// LogsLeader reports whether the log says which server leads.
func (f *File) LogsLeader() bool {
	return slices.ContainsFunc(f.Servers, func(r *Role) bool { return r.LeadsLog != "" })
}

// Upgrades reports whether a server has a second build.
func (f *File) Upgrades() bool {
	return slices.ContainsFunc(f.Roles, func(r *Role) bool { return len(r.Builds) > 1 })
}

// kindNames returns the names of the tables of servers.
func (f *File) kindNames() string {
	var names []string
	for _, r := range f.Servers {
		names = append(names, r.Name)
	}
	return strings.Join(slices.Compact(names), ", ")
}

// readModules reads the keys module and require of a server.
func readModules(t table, s *build.Source) {
	if s.Module = strings.TrimSpace(t.text("module", s.Module)); t.has("module") && (s.Module == "" || strings.ContainsAny(s.Module, "@ ") || strings.ContainsAny(s.Module[:1], "-./")) {
		t.fail("module", `must be the path of a module as go.mod has it, without a version, like "example.com/raft/v2"`)
	}
	for _, wanted := range t.list("require") {
		wanted = strings.TrimSpace(wanted)
		if name, version, _ := strings.Cut(wanted, "@"); name == "" || name[0] == '-' || build.ReleaseOf(version) == nil {
			t.fail("require", `%q must be a module and its lowest version, like "example.com/sdk@v1.2.3"`, wanted)
		}
		s.Require = append(s.Require, wanted)
	}
}

// machineFiles returns the names that install writes. That of a folder ends with a slash.
func machineFiles() (names []Pair) {
	for _, f := range system.First("") {
		names = append(names, Pair{Key: f.Path})
	}
	return names
}
