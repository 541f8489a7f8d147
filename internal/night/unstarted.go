package night

import (
	"cmp"
	"time"

	"raftsim/internal/store"
)

// NoteUnstarted tells an existing store of a campaign that could not start, for example because its programs do not compile. Otherwise its
// report would call the night green for an earlier build. night may be "" for the date.
func NoteUnstarted(dir, night string, now time.Time, code int, problem string) error {
	folder, err := store.Open(dir)
	if err != nil {
		return nil // no report can be green
	}
	defer folder.Close()
	night = cmp.Or(night, now.UTC().Format(time.DateOnly))
	if folder.LastNight() == "" || store.CheckNight(night) != nil {
		return nil
	}
	started := folder.Start(night, now)
	plan := store.Plan{Night: night, Shards: 1, Unstarted: started.UnixNano()}
	return unwritten(folder.Save(&store.Checkpoint{Plan: plan, Shard: 1, Started: started, Ended: true, Code: code, Problem: problem}))
}
