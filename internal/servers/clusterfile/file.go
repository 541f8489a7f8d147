// Package clusterfile reads a cluster.toml, and the flags that change it. docs/servers/cluster-toml.md explains the keys, and
// testdata/version1.toml shows them. The reader refuses each mistake that it can see, with its line, so that no run meets one.
package clusterfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/servers/linux/files"
	"raftsim/internal/servers/workload"
	"raftsim/scenarios"
)

// FileName is the usual name of a File.
const FileName = "cluster.toml"

// fileVersion is the version of the format. New keys do not change it.
const fileVersion = 1

// File is the content of a cluster.toml.
type File struct {
	Path             string
	Servers, Clients []*Role   // one for each process, with the usual number of servers
	Lineups          [][]*Role // like Servers, for each number in the list of the key count
	Roles            []*Role
	Settings         []Setting
	// Timeout is the unit of the lengths of faults. They strike within Window, and clients must have
	// answers within Recovery after that.
	Timeout, Window, Recovery time.Duration
	Date                      int64         // the start of a run, in nanoseconds since 1970
	Work                      time.Duration // the virtual time that all programs may work between two answers
	Survives                  []string      // names of families
	Named                     []string      // the words of survives or FlagFaults
	Disk                      files.Model
	LaterPOSIX                bool          // some runs change to the model posix once a server serves
	Progress                  time.Duration // 0 without the key
	Plan                      *workload.Plan
	Choices                   Choices
	Steps                     []*Step
	Operator                  *Role // the last of Clients, or nil
	Certifies                 bool  // the file has placeholders for certificates, so clients with requests get one, too

	faults   Faults
	captures map[Capture]string // samples, for TrialPlace
}

// Name returns the name of the file without its folder, so that the texts of a run do not depend on that.
func (f *File) Name() string { return filepath.Base(f.Path) }

// Faults tells the reader which faults a file may name.
type Faults struct {
	Names []string
	// Check returns why a name is not among them, or nil. more follows the list of the names.
	Check func(name, more string) error
}

// Load reads a cluster.toml, or that of a folder. Its error is a *scenarios.FileError.
func Load(name string, faults Faults) (*File, error) {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		name = filepath.Join(name, FileName)
	}
	data, err := readStart(name)
	var reason *fs.PathError
	if errors.As(err, &reason) {
		return nil, &scenarios.FileError{File: name, Problem: fmt.Sprintf("%v: `simrun init cluster` writes a %s", reason.Err, FileName)}
	}
	return Parse(name, data, faults)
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

// Parse is Load for the content of a file.
func Parse(name string, data []byte, faults Faults) (*File, error) {
	t, err := parseTables(name, data)
	if err != nil {
		return nil, err
	}
	if v := t.number("version", 0, 1, 1<<30); v > fileVersion {
		t.fail("version", "%d is from a newer simrun: this one reads version = %d", v, fileVersion)
	}
	t.allow("version", "server", "client", "settings", "faults", "disk", "workload", "date", "step", "operator")
	if !t.has("version") {
		t.failAt(1, "the file must begin with version = %d", fileVersion)
	}
	f := &File{Path: name, Date: readDate(t), faults: faults}
	f.readSettings(t.table("settings"))
	f.noteCaptures(t.tables("step"))
	f.Certifies = slices.ContainsFunc(t.lines, usesCertificates.MatchString)
	f.Lineups = f.readRoles(t, "server", maxServers)
	f.Servers = f.Lineups[0]
	f.Clients = f.readRoles(t, "client", maxClients)[0]
	f.checkKinds(t)
	f.checkFormedLines(t)
	f.readFaults(t.table("faults"))
	disk := t.table("disk")
	disk.allow("model")
	f.setDisk(disk.word("model", DiskModels()...))
	operator := f.readOperator(t)
	f.readWorkload(t.table("workload"), modelOf(t), t.tables("client"), operator)
	f.readSteps(t)
	if t.err == nil && f.Progress > 0 && f.Window < f.TimeToJudge() {
		t.table("faults").fail("progress", "needs a window of at least %v, for itself and three timeouts of an operation: raise window", f.TimeToJudge())
	}
	if t.err != nil {
		return nil, t.err
	}
	return f, nil
}

func (f *File) readFaults(t table) {
	t.allow("timeout", "window", "recovery", "progress", "work", "survives", "except")
	f.Timeout = t.duration("timeout", time.Second, time.Millisecond, 5*time.Minute)
	f.Window = t.duration("window", 10*f.Timeout, time.Millisecond, 10*time.Hour)
	f.Recovery = t.duration("recovery", max(30*f.Timeout, 2*time.Second), 2*time.Second, 10_000*time.Second)
	f.Progress = t.duration("progress", 0, f.Timeout, time.Hour)
	f.Work = t.duration("work", time.Second, time.Millisecond, 10*time.Hour)
	named := func(key string) (names []string) {
		for _, name := range t.list(key) {
			name = strings.ToLower(strings.TrimSpace(name))
			if err := f.faults.Check(name, ""); err != nil {
				t.fail(key, "%v", err)
			}
			names = append(names, name)
		}
		return names
	}
	f.Named = named("survives")
	f.Survives = slices.Clone(f.Named)
	if !t.has("survives") {
		f.Survives = slices.Clone(f.faults.Names)
	}
	except := named("except")
	f.Survives = slices.DeleteFunc(f.Survives, func(name string) bool { return slices.Contains(except, name) })
}

func (f *File) readWorkload(t table, model string, clients []table, operator []workload.ClientSettings) {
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
	clientRoles := slices.Compact(slices.Clone(f.Clients))
	for i, c := range clients {
		var formed Formed
		if i < len(clientRoles) { // it is not after an error
			formed = clientRoles[i].Formed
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
	always := t.list("always")
	for _, o := range operator {
		always = append(always, slices.DeleteFunc(slices.Clone(o.Operations), func(name string) bool { return slices.Contains(t.list("seldom"), name) })...)
	}
	var err error
	f.Plan, err = workload.Settings{
		Model: model, Reads: strings.ToLower(strings.TrimSpace(t.text("reads", ""))), Operations: operations, Unjudged: weights(t.table("unjudged")), Final: t.list("final"),
		Keys: int(t.number("keys", 0, 1, 1000)), Pause: t.duration("pause", 0, time.Millisecond, time.Hour), Timeout: t.duration("timeout", 0, time.Millisecond, 30*time.Minute),
		Milestones: t.list("milestones"), IgnoredAssertions: t.list("ignored_assertions"), Always: always, Seldom: t.list("seldom"), Clients: append(kinds, operator...),
	}.Plan()
	if wrong := new(workload.SettingError); errors.As(err, &wrong) {
		if wrong.Client > 0 && wrong.Client <= len(clients) {
			t = clients[wrong.Client-1]
		}
		t.failAt(t.lineOf(wrong.Key), "%v", err)
	}
	if t.err == nil {
		f.checkRequests(model, clients)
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

const laterPOSIX = "ext4-then-posix"

// DiskModels returns the models that cluster.toml and --disk-model can name.
func DiskModels() []string { return []string{"posix", "ext4", laterPOSIX} }

// setDisk takes one of DiskModels.
func (f *File) setDisk(model string) {
	f.LaterPOSIX = model == laterPOSIX
	f.Disk = files.Ext4
	if model == "posix" {
		f.Disk = files.POSIX
	}
}

// TimeToJudge returns the time from a fault to a violation, if an earlier attempt, the first and the last one time out.
func (f *File) TimeToJudge() time.Duration { return f.Progress + 3*f.Plan.Timeout }
