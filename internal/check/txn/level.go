package txn

import (
	"fmt"
	"strings"
)

// Level is an isolation level. At each one the transactions commit in one order, and see their own writes.
// A strict level begins a transaction after all that ended before it started; a session level, after those of its client.
type Level uint8

const (
	StrictSerializable Level = iota
	SessionSerializable
	Serializable // transactions run one after the other
	StrictSnapshot
	SessionSnapshot
	Snapshot      // a transaction reads the state at its beginning, and writers of one key do not overlap
	ReadCommitted // each read sees the state after any earlier commit
)

// levelNames has the name of each level, and that of Elle. Without predicates, Adya's repeatable read is serializable.
var levelNames = [...]struct{ own, elle string }{
	StrictSerializable:  {"strict-serializable", "strong-serializable"},
	SessionSerializable: {"session-serializable", "strong-session-serializable"},
	Serializable:        {"serializable", "repeatable-read"},
	StrictSnapshot:      {"strict-snapshot", "strong-snapshot-isolation"},
	SessionSnapshot:     {"session-snapshot", "strong-session-snapshot-isolation"},
	Snapshot:            {"snapshot", "snapshot-isolation"},
	ReadCommitted:       {"read-committed", "read-committed"},
}

// LevelNames returns the name of each level.
func LevelNames() (names []string) {
	for _, all := range levelNames {
		names = append(names, all.own)
	}
	return names
}

// ParseLevel returns the level with a name. It also takes the names of Elle.
func ParseLevel(name string) (Level, error) {
	for level, names := range levelNames {
		if name == names.own || name == names.elle {
			return Level(level), nil
		}
	}
	return 0, fmt.Errorf("must be one of %s", strings.Join(LevelNames(), ", "))
}

func (l Level) String() string { return levelNames[l].own }

// RealTime reports whether the level orders transactions by their times.
func (l Level) RealTime() bool { return l == StrictSerializable || l == StrictSnapshot }

// Sessions reports whether the level orders only the transactions of each client by their times.
func (l Level) Sessions() bool { return l == SessionSerializable || l == SessionSnapshot }

// Weaker returns the next level of serializable, snapshot and read committed. The first step keeps real time or sessions.
func (l Level) Weaker() Level {
	if l <= Serializable {
		return l - StrictSerializable + StrictSnapshot
	}
	return ReadCommitted
}

// strict returns the level with real time, if there is one.
func (l Level) strict() Level {
	switch {
	case l == ReadCommitted:
		return l
	case l.snapshots():
		return StrictSnapshot
	}
	return StrictSerializable
}

func (l Level) snapshots() bool { return l >= StrictSnapshot && l <= Snapshot }
