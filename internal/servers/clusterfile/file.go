// Package clusterfile reads a cluster.toml, and the flags that change it. docs/reference/cluster-keys.md lists the keys,
// and keys.go says how to add one. The reader refuses each mistake that it can see, with its line, so that no run meets one.
package clusterfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/linux/files"
	"raftsim/internal/run/realfile"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/workplan"
	"raftsim/scenarios"
)

// FileName is the usual name of a File.
const FileName = "cluster.toml"

// fileVersion is the version of the format. New keys do not change it.
const fileVersion = 1

// File is the content of a cluster.toml.
type File struct {
	Path             string
	Paths            *variables.Paths // covers Path and a checkout in what raftsim writes; may be nil
	Servers, Clients []*Role          // one for each process, with the usual number of servers
	Lineups          [][]*Role        // like Servers, for each number in the list of the key count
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
	MaxDown                   int64         // the same
	Plan                      *workplan.Plan
	Snapshots                 Snapshots
	Choices                   Choices
	Steps                     []*Step
	Operator                  *Role // the last of Clients, or nil
	Certifies                 bool  // the file has placeholders for certificates, so clients with requests get one, too

	variables []usedVariable
	faults    Faults
	captures  map[Capture]string // samples, for TrialPlace
}

// Name returns the name of the file without its folder, so that the texts of a run do not depend on that.
func (f *File) Name() string { return f.Paths.Path(filepath.Base(f.Path)) }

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
	data, err := realfile.ReadUpTo(name, maxEncodedBytes+1) // enough to see that it is too large, also in UTF-16
	if reason, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, &scenarios.FileError{File: name, Problem: fmt.Sprintf("%v: `simrun init cluster` writes a %s", reason.Err, FileName)}
	}
	return Parse(name, data, faults)
}

var (
	fileKeys = new(keySet)
	fileForm = &form{sets: []*keySet{fileKeys}, needsOneOf: []*declaration{keyFormat.declaration}}

	keyFormat = declare(fileKeys, "version", aFormatVersion(), about{
		doc:     "Required. The version of the format.",
		example: "1",
	})
	keyDate = declare(fileKeys, "date", aDay(1971, 2199).or("2027-01-01"), about{
		doc: "The day on which each run begins. The clock starts within a millisecond after 00:00 UTC. Your certificates must be " +
			"valid on that day.",
		example: "2030-06-01",
	})
	keyServers = declare(fileKeys, "server", tablesOf(serverForm), about{
		doc: "Required. One `[[server]]` for each kind of server.",
	})
	keyClients = declare(fileKeys, "client", tablesOf(requestClientForm, programClientForm), about{
		doc: "Required. One `[[client]]` for each kind of client.",
	})
	keySettings = declare(fileKeys, "settings", namedTables(settingForm), about{
		doc: "Options of your programs that vary from run to run. The seed chooses a value for each, and the placeholder `${setting " +
			"NAME}` inserts it. All processes of a run get the same value.",
	})
	keyWorkload = declare(fileKeys, "workload", aTable(formOf("workload", workloadKeys)), about{
		doc: "The operations of the clients, and the model that checks the responses.",
	})
	keyFaults = declare(fileKeys, "faults", aTable(formOf("faults", faultKeys)), about{
		doc: "The faults that the servers must survive, and the time limits.",
	})
	keyDisk = declare(fileKeys, "disk", aTable(formOf("disk", diskKeys)), about{
		doc: "The file system of the servers.",
	})
	keySnapshots = declare(fileKeys, "snapshots", aTable(formOf("snapshots", snapshotKeys)), about{
		doc: "Controls the bulk writes and time jumps that make servers take snapshots, compact their logs and fire slow timers.",
	})
	keySteps = declare(fileKeys, "step", tablesOf(requestStepForm, commandStepForm), about{
		doc: "One `[[step]]` for each request or command that sets the cluster up.",
	})
	keyOperator = declare(fileKeys, "operator", aTableOf(operatorForm), about{
		doc: "A further client that replaces servers during the faults.",
	})
)

// Parse is Load for the content of a file.
func Parse(name string, data []byte, faults Faults) (*File, error) {
	t, err := parseTables(name, data)
	if err != nil {
		return nil, err
	}
	return readFile(name, t, faults)
}

// ParseWithoutSource is Parse for a machine that lacks the files which only builds read.
func ParseWithoutSource(name string, data []byte, faults Faults) (*File, error) {
	t, err := parseTables(name, data)
	if err != nil {
		return nil, err
	}
	t.withoutSource = true
	return readFile(name, t, faults)
}

func readFile(name string, t table, faults Faults) (*File, error) {
	keyFormat.read(t) // first, because a newer file may have unknown keys
	fileForm.check(t)
	if !keyFormat.in(t) {
		t.failAt(1, "the file must begin with version = %d", fileVersion)
	}
	f := &File{Path: name, Date: readDate(t), faults: faults, variables: variablesOf(t)}
	f.readSettings(keySettings.read(t))
	f.noteCaptures(keySteps.read(t))
	f.Certifies = slices.ContainsFunc(t.lines, usesCertificates.MatchString)
	f.Lineups = f.readRoles(t, keyServers, keyServerCount, maxServers)
	f.Servers = f.Lineups[0]
	f.Clients = f.readRoles(t, keyClients, keyClientCount, maxClients)[0]
	f.checkKinds(t)
	f.checkFormedLines(t)
	f.readFaults(keyFaults.read(t))
	f.setDisk(keyDiskModel.read(keyDisk.read(t)))
	operator := f.readOperator(t)
	f.readWorkload(keyWorkload.read(t), modelOf(t), keyClients.read(t), operator)
	f.readSteps(t)
	f.readSnapshots(keySnapshots.read(t))
	f.checkBulkQueues(keySnapshots.read(t))
	if t.err == nil && f.Progress > 0 && f.Window < f.TimeToJudge() {
		keyProgress.fail(keyFaults.read(t), "needs a window of at least %v, for itself and three timeouts of an operation: raise window", f.TimeToJudge())
	}
	if t.err != nil {
		return nil, t.err
	}
	return f, nil
}

func aFormatVersion() valueType[int64] {
	return typeOf(syntax{words: "number", schema: integers(1, fileVersion)}, func(t table, key string) int64 {
		v := t.number(key, 0, 1, 1<<30)
		if v > fileVersion {
			t.fail(key, "%d is from a newer simrun: this one reads version = %d", v, fileVersion)
		}
		return v
	})
}

// aDay takes a date of TOML or a text, and gives it as time.DateOnly.
func aDay(firstYear, lastYear int) valueType[string] {
	v := aText()
	v.words = fmt.Sprintf("a day of %d to %d", firstYear, lastYear)
	v.schema.Pattern = `^\s*\d{4}-\d\d-\d\d`
	v.read = func(t table, key, otherwise string) string {
		date, isDate := t.value(key).(time.Time)
		if !isDate {
			date, _ = time.Parse(time.DateOnly, strings.TrimSpace(typed(t, key, otherwise, "a day, like "+key+" = 2030-06-01")))
		}
		if date.Year() < firstYear || date.Year() > lastYear {
			t.fail(key, "must be a day of the years %d to %d, like %s = 2030-06-01", firstYear, lastYear, key)
		}
		return date.Format(time.DateOnly) // a day of TOML has the time zone of the real machine
	}
	return v
}

// readDate returns the time at which each run begins.
func readDate(t table) int64 {
	date, _ := time.Parse(time.DateOnly, keyDate.read(t)) // aDay has written it so
	return date.UnixNano()
}

var (
	diskKeys = new(keySet)

	keyDiskModel = declare(diskKeys, "model", aWord(DiskModels()...).or("posix"), about{
		doc: "Decides which unsynced changes a power loss can undo. `posix` can undo more of them than `ext4`. With " +
			"`ext4-then-posix`, each run begins with `ext4`, and one `mixed` run in four changes to `posix` once a server serves.",
		example: `"ext4"`,
	})
)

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
