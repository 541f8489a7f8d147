package clusterfile

import (
	"cmp"
	"time"

	"raftsim/internal/servers/bulk"
)

// Snapshots is the table [snapshots]. Its zero value has the defaults.
type Snapshots struct {
	BulkWrites  *int64         // nil without the key
	BulkBytes   int64          // the least size of a value
	TimeJump    *time.Duration // nil without the key
	NotFrequent bool
	Unused      []string
}

// UsualBulkWrites is above the thresholds and the kept entries of common Raft libraries.
const UsualBulkWrites = 12_000

// usualTimeJump is the default of the key time_jump, and LongestTimeJump is its limit.
const (
	usualTimeJump   = 3 * time.Hour
	LongestTimeJump = 1000 * time.Hour
)

var (
	snapshotKeys = new(keySet)

	keyBulkWrites = declare(snapshotKeys, "bulk_writes", aNumber(0, bulk.MostWrites), about{
		doc: "Some runs send this many writes while one server is away, so that this server needs a snapshot to catch up. Set it 20 " +
			"% above your snapshot threshold. 0 turns all bulk writes off. If you have your own checker, runs have bulk writes only " +
			"if you set this key.",
		example: "120000", otherwise: "12000, or fewer for a slow server",
	})
	keyBulkBytes = declare(snapshotKeys, "bulk_bytes", aNumber(1, bulk.MostBytes), about{
		doc:     "The size in bytes of the value of each bulk write. Raise it if your server takes a snapshot after a number of bytes.",
		example: "4096", otherwise: "about 10",
	})
	keyTimeJump = declare(snapshotKeys, "time_jump", aDuration(0, LongestTimeJump), about{
		doc: "Some runs move the clocks forward by at most this time, so that slow timers fire. Keep it below the lifetime of your " +
			"values and credentials. `\"0s\"` turns it off.",
		example: `"30m"`, otherwise: "3h; 0s for locks without `ttl`, and if a `[[step]]` captures a value",
	})
	keyFrequent = declare(snapshotKeys, "frequent", aFlag().or(true), about{
		doc: "If your server uses hashicorp/raft or etcd's Raft, some seeds make that library take many snapshots. `false` turns " +
			"this off.",
		example: "false",
	})
)

func (f *File) readSnapshots(t table) {
	f.Snapshots = Snapshots{BulkBytes: keyBulkBytes.read(t), NotFrequent: !keyFrequent.read(t), Unused: readUnused(t)}
	if keyBulkWrites.in(t) {
		f.Snapshots.BulkWrites = new(keyBulkWrites.read(t))
	}
	if keyTimeJump.in(t) {
		f.Snapshots.TimeJump = new(keyTimeJump.read(t))
	}
}

// BulkWrites returns the number of writes that a server misses in a run with a long history.
func (f *File) BulkWrites() int64 {
	if f.Snapshots.BulkWrites != nil {
		return *f.Snapshots.BulkWrites
	}
	return UsualBulkWrites
}

// MakesBulkWrites reports whether seeds have bulk writes.
func (f *File) MakesBulkWrites() bool {
	return f.AsksForBulkWrites() || f.BulkWrites() > 0 && f.Plan.BulkObstacle() == ""
}

// AsksForBulkWrites reports whether the user has set a number above 0.
func (f *File) AsksForBulkWrites() bool { return f.Snapshots.BulkWrites != nil && f.BulkWrites() > 0 }

// TimeJump returns the most time that a run skips.
func (f *File) TimeJump() time.Duration {
	return *cmp.Or(f.Snapshots.TimeJump, new(f.DefaultTimeJump()))
}

// DefaultTimeJump is TimeJump without its key. Sessions and captured tokens expire after a time that only the user knows.
func (f *File) DefaultTimeJump() time.Duration {
	if f.Plan.HasEndlessLocks() || len(f.captures) > 0 {
		return 0
	}
	return usualTimeJump
}
