package night

import (
	"cmp"
	"time"

	"raftsim/internal/store"
)

// NoteAttempt calls [store.Store.BeginAttempt] for an existing store. night may be "" for the date. The campaign itself reports
// a wrong name, and a store that it cannot write.
func NoteAttempt(dir, night string, now time.Time) {
	folder, err := store.Open(dir)
	if err != nil {
		return // no report can be green
	}
	defer folder.Close()
	if store.CheckNight(night) != nil {
		night = now.UTC().Format(time.DateOnly)
	}
	_ = folder.BeginAttempt(night, now)
}

// NoteUnstarted tells an existing store of a campaign that could not start, for example because its programs do not compile. Its
// report then names the problem. night may be "" for the date. A shard does not begin a night in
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
	if err := folder.Save(&store.Checkpoint{Plan: plan, Shard: 1, Started: started, Ended: true, Code: code, Problem: problem}); err != nil {
		return unwritten(err)
	}
	return unwritten(folder.EndAttempts())
}
