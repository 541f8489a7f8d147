package night

import (
	"cmp"
	"time"

	"raftsim/internal/store"
)

// NoteUnstarted tells an existing store of a campaign that could not start, for example because its programs do not compile. Otherwise its
// report would call the night green for an earlier build. night may be "" for the date. A shard does not begin a night in
// this way, because the report that expects it finds it missing.
func NoteUnstarted(dir, night string, isShard bool, now time.Time, code int, problem string) error {
	folder, err := store.Open(dir)
	if err != nil {
		return nil // no report can be green
	}
	defer folder.Close()
	night = cmp.Or(night, now.UTC().Format(time.DateOnly))
	if last := folder.LastNight(); last == "" || isShard && last != night || store.CheckNight(night) != nil {
		return nil
	}
	started := folder.Start(night, now)
	plan := store.Plan{Night: night, Shards: 1, Unstarted: started.UnixNano()}
	return unwritten(folder.Save(&store.Checkpoint{Plan: plan, Shard: 1, Started: started, Ended: true, Code: code, Problem: problem}))
}
