package nemesis

// A crash point is a place that calls the disk, with one kind of file. One function often writes several kinds, and a fault
// that is aimed at the place alone would nearly always hit the busiest one.

import (
	"path"
	"regexp"
	"strings"

	"raftsim/faults"
	"raftsim/internal/check/evidence"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/sim"
)

// A server may name files after keys. So in a run, further files of a place count as "folder/*", and at last as "*".
const (
	mostKindsInFolder = 8
	mostKindsAtPlace  = 24
)

// crashPoints has those that a run has reached.
type crashPoints struct {
	kinds   map[uint64]*kindsOfFile // by Place.ID
	stalls  map[uint64]sim.Value    // see drawStallAtDisk
	crashes evidence.ByName
}

// kindsOfFile has the crash points of one place.
type kindsOfFile struct {
	points   map[string]*native.Place
	inFolder map[string]int
}

// isDiskCall reports whether a place is a call of the disk in the code of the server, and not in a logger or the like.
func isDiskCall(p *native.Place) bool { return p.Disk && !isPlumbing(p.Package) }

// CrashPoint returns the place that stands for the calls at p with files of this kind.
func (n *Nemesis) CrashPoint(p *native.Place, file string) *native.Place {
	if !isDiskCall(p) || file == "" {
		return p
	}
	known := n.crashPoints.kinds[p.ID]
	if known == nil {
		known = &kindsOfFile{points: map[string]*native.Place{}, inFolder: map[string]int{}}
		n.crashPoints.kinds[p.ID] = known
	}
	kind := kindOfFile(file)
	folder, _ := path.Split(kind)
	if known.points[kind] == nil && known.inFolder[folder] >= mostKindsInFolder {
		kind = folder + "*"
	}
	if known.points[kind] == nil && len(known.points) >= mostKindsAtPlace {
		kind = "*"
	}
	if known.points[kind] == nil {
		point := *p
		point.ID, point.Name = HashOf(p.ID, kind), p.Name+", with the file "+kind
		known.points[kind] = &point
		known.inFolder[folder]++
	}
	return known.points[kind]
}

var (
	partOfName = regexp.MustCompile(`[^-_./]+`)
	// A part stays if it is a word, which a number may follow. Other bytes could not stand in a seed file.
	wordAndNumber = regexp.MustCompile(`^[A-Za-z]{1,15}\d*$`)
	hexadecimal   = regexp.MustCompile(`^[[:xdigit:]]{4,}$|^[a-f][a-f\d]$`)
	severalStars  = regexp.MustCompile(`\*([-_.]*\*)+`)
)

// kindOfFile returns a path with "*" for its numbers, hashes and random parts.
func kindOfFile(file string) string {
	kind := partOfName.ReplaceAllStringFunc(path.Clean(file), func(part string) string {
		if !wordAndNumber.MatchString(part) || hexadecimal.MatchString(part) && part != "db" {
			return "*"
		}
		if word := strings.TrimRight(part, "0123456789"); word != part {
			return word + "*"
		}
		return part
	})
	return severalStars.ReplaceAllLiteralString(kind, "*")
}

// EndedAt is the event of a process that ends while a goroutine is paused at a place. A kill keeps what is not synced, so it
// covers a crash point only if the file permits no power loss.
func (n *Nemesis) EndedAt(p *native.Place, cause stage.DeathCause) {
	covers := cause == stage.PowerLost || cause == stage.Crashed && !Permits(n.file, faults.PurposePowerAt)
	if covers && isDiskCall(p) {
		n.crashPoints.crashes.Add(p.Name, 1)
	}
}

// CrashPoints returns the crash points that the servers have reached, with the crashes at each. Of the runs with faults,
// only those that know the files count, or a campaign would list each place once more without a file.
func (n *Nemesis) CrashPoints() evidence.ByName {
	isCalm := n.config.Faults.Timeout == 0
	if n.draw.Sweep || isCalm && Permits(n.file, faults.PurposePowerAt) {
		return n.crashPoints.crashes
	}
	return nil
}
