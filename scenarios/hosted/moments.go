package hosted

import "raftsim/internal/run/stage"

// moment is a point in the work of a server at which a fault can stop it.
type moment uint8

const (
	momentStarted  moment = iota
	momentWritten         // it has written to a file
	momentNamed           // it has made, removed or renamed a file
	momentSyncing         // it has asked for a sync
	momentSynced          // it learns that a sync is done
	momentSent            // it has sent data to another server
	momentApplied         // it has reported an applied entry
	momentAnswered        // it has answered a client
	moments
)

func momentNames() []string {
	return []string{"started", "written", "named", "syncing", "synced", "sent", "applied", "answered"}
}

// words says what the server has just done.
func (m moment) words() string {
	return [...]string{
		momentStarted: "it has started", momentWritten: "it has written to a file", momentNamed: "it has made, removed or renamed a file",
		momentSyncing: "it has asked for a sync", momentSynced: "a sync is done", momentSent: "it has sent data to another server",
		momentApplied: "it has applied an entry", momentAnswered: "it has answered a client", moments: "an unknown moment",
	}[min(m, moments)]
}

// momentWeights makes a crash more likely around syncs, where it does most harm.
func momentWeights() []uint32 {
	return stage.MomentWeights(int(moments), momentNamed, momentSyncing, momentSynced, momentApplied)
}
