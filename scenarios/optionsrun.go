package scenarios

import (
	"time"

	"raftsim/faults"
	"raftsim/internal/check/names"
)

// RunLimits has the lengths and limits of a run.
type RunLimits struct {
	Window           time.Duration `toml:"window" doc:"length of the first phase, which has faults, at most 10h"`
	LivenessTimeouts int           `toml:"liveness_timeouts" doc:"length of the last phase, which has no faults, in election timeouts, 2 to 10000"`
	EarlyEnd         bool          `toml:"early_end" doc:"the last phase of a run of Raft ends as soon as the cluster has shown all that it must show"`
	Absent           faults.Side   `toml:"absent" doc:"servers that stay down for the first half of the last phase if they are a minority, like n1,n3"`
	MaxSteps         uint64        `toml:"max_steps" doc:"most events in a run"`
	MaxInstantSteps  uint64        `toml:"max_instant_steps" doc:"most events at the same virtual time; a run with more breaks BOUND/zero-time-loop"`
	SearchSteps      uint64        `toml:"search_steps" doc:"most steps of the model in the search for a legal order of the operations on one key"`
	Settle           bool          `toml:"settle" doc:"the last requested membership must be reached in the last phase"`
	DecodeDisks      bool          `toml:"decode_disks" doc:"checkers decode the bytes on disk to decide what is durable"`
	FixedClock       bool          `toml:"fixed_clock" doc:"the wall clocks of real servers begin at the same nanosecond in each run"`
	OuterGodebug     bool          `toml:"outer_godebug" doc:"the release of a real server gets the GODEBUG defaults of the module that builds it, and not its own"`
	SteerPast        []string      `toml:"steer_past" doc:"findings of real servers whose causes the run does without, such as a missing sync; a campaign takes them from its known list"`
	Runtime          int           `toml:"runtime" doc:"the version of raftsim's changes to Go's runtime with which the case was found: 1 or 2; 0 means 1"`
	Revision         int           `toml:"revision" doc:"a version in older seed files; with 0, they imply outer_godebug"`
	Behaviour        int           `toml:"behaviour" doc:"the version of the search that has chosen a case of real servers or Go tests; in a seed file it implies runtime and revision"`
}

// stepsMax is the upper limit of max_steps and similar options. A negative number in a file is
// decoded as a very large one, which this refuses.
const stepsMax = 1 << 62

// validateRun checks the lengths and limits of a run.
func (o *Options) validateRun() error {
	r := &o.Run
	switch {
	case r.Window <= 0 || r.Window > 10*time.Hour:
		return bad("run.window", "%v: must be above 0 and at most 10h", r.Window)
	case r.Absent>>32 != 0 || r.Absent&faults.ClientsBoth != 0:
		return bad("run.absent", "%v: must name servers", r.Absent)
	case r.MaxSteps == 0 || r.MaxSteps > stepsMax || r.MaxInstantSteps == 0 || r.MaxInstantSteps > stepsMax:
		return bad("run.max_steps", "max_steps and max_instant_steps must be 1 to 2^62")
	case r.SearchSteps > stepsMax:
		return bad("run.search_steps", "must be 0 to 2^62")
	}
	for _, e := range names.SteeredPast(r.SteerPast) {
		if !names.CanSteerPast(e.Finding) {
			return bad("run.steer_past", "%q: must name a missing sync, a race, a failure with a wrong clock, or a hang after SIGTERM", e.Finding)
		}
	}
	if err := r.checkVersions(); err != nil {
		return err
	}
	return limit{"run.liveness_timeouts", int64(r.LivenessTimeouts), "", 2, 10_000}.check()
}

// Without snapshots each restart takes longer than the one before, and the time of a run grows with
// the square of its length. So if the options ask for no snapshots, servers take some in windows
// above longWindow anyway.
const (
	longWindow      = time.Minute
	longLogSnapshot = 10_000
)

// snapshotEntries returns the number of entries between two snapshots. 0: no automatic snapshots.
func (o *Options) snapshotEntries() uint64 {
	if o.Cluster.SnapshotEntries == 0 && o.Run.Window > longWindow {
		return longLogSnapshot
	}
	return uint64(o.Cluster.SnapshotEntries)
}
