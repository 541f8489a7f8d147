// Package store keeps the results of campaigns in a folder: nights, totals, findings and their
// smallest cases. It needs no simulator, so it reads the store of any program.
//
// # Files
//
// A file is written under a temporary name, synced and renamed. It never changes. Its name ends with
// the checksum of its content (XXH64), so two files with the same name are equal. Therefore several
// campaigns can write one store, and copying stores over each other merges them. Names have only
// a-z, 0-9, "-", "_" and ".". Nothing depends on modification times, links or hidden files.
//
//	simrun-store-1.txt       marks the folder; other files beside it are ignored
//	attempt-START-night-NAME.part   empty: a command has not reached its first checkpoint; the next one that does deletes it
//	nights/night-NAME/       other bytes of NAME than a-z, 0-9 and "-" are written as _XX
//	  plan-SUM.dat           a [Plan]; SUM is the PLAN of other names
//	  words-SUM.dat          a list of [Word]
//	  shard-PLAN-START-SHARD-NEXT-ENDED-REPLAYS-USED-SUM.dat   a [Checkpoint]
//	  sum-PLAN-START-SUM.dat           the shards of a plan that had ended, added up by prune
//	  dead-START-SHARDS-SUM.dat        merge has found no whole checkpoint of this night
//	  lost-SUM.dat           merge has expected an earlier night, and found none
//	  order-SUM.dat          the number of the night in its series
//	  case-SUM.dat           a [Case]
//	  seed-SUM.seed          its seed file
//	  page-SUM.html          its page
//
// START is a Unix time, and the earliest orders the nights. USED is in milliseconds.
//
// The first line of a .dat file is "simrun store 1 KIND", where 1 is the version. The second line is
// JSON. A checkpoint and a sum go on with five tables, and the bytes of [Checkpoint.State]. An empty
// line ends each table. Tabs separate the fields of a row. A text with a tab, a quote or a line break
// is quoted as in Go. Older files lack the last field of scenarios, and replays may end at any field after the detail.
//
//	scenarios   passed, violated, inconclusive, failed, refused, name, cut short
//	sightings   runs, seed, identity, scenario, known, detail
//	replays     case, identity, scenario, outcome, shows, known, detail, same programs, the four numbers of [Similar], test, [Search] as JSON
//	counters    number, name
//	asked       number, name
//
// A file has at most 16 MiB, a page 128 MiB.
//
// A file that is damaged, too large, unknown or of a later version is [Skipped], and never deleted.
//
// # Each run counts once
//
// A checkpoint has the tally of all runs of its shard so far. Only the newest readable one counts:
// the highest NEXT, then ENDED, REPLAYS and USED. A sum lists its shards, and counts in place of
// their checkpoints, so pruned files may come back. If stores were pruned apart and two sums share
// only some shards, the smaller sum is skipped.
//
// # States of a finding
//
// A night has seen a finding if a run, the replay of a stored case, or a case of that night shows it.
//
//   - New: seen for the first time.
//   - Known: seen again, and it was neither gone nor fixed.
//   - Not seen: not seen, and neither gone nor fixed.
//   - Fixed: at its former rate p, it stayed away from 4.6/p clean runs, which a bug does with a
//     probability of 1 %. If a stored case has reproduced it, a later replay must have happened, and no [Search] may be pending.
//   - Gone: the same, but only with runs whose test or client has changed ([Checks]). Runs with the former one can still fix it.
//   - Back again: seen after it was gone or fixed. Its rate starts anew.
//
// A run is clean if it passed in a scenario that showed the finding, with the same --set, Build.Draws and Build.Architecture, with programs
// that never showed it ([Build.Programs]), and without a known finding that has the same rule or
// [CutsShort]. Its [Scope] must lack nothing of one in which the finding has shown. Each scenario counts with its own rate.
// Real servers must differ, and not only their clients ([Build.Servers]). The Go test of a finding must have passed in the run.
// Ranges with the same first seed count once, also on different builds. A replay alone never proves a fix: a finding may have other bugs than those of its cases.
// The first builds with a newer runtime ([Build.Runtime], [Build.Overlay]) count as builds that showed the finding, if the last ones with an older one do.
//
// A finding with a former identity ([Tally.FormerOf]) begins with the state and the rate that earlier nights have given
// to that, until the programs change. Later ones are new, and an entry with the former identity is broad. The former identity then leaves the list of findings.
//
// # Verdict of a night
//
// The first of these that applies is the exit code:
//
//   - 70, then 4: a shard ended with this code.
//   - 1: a finding was seen that no known entry accepts, or that is back again, or that is new and
//     accepted only by a broad entry, or that is known and has grown ([Growth]).
//   - 3: a shard is missing or has not ended, a file was skipped, no run passed, too many runs are
//     inconclusive, a stored case has become unreadable, the search for an open finding without
//     an entry is pending, or earlier nights were lost. If no night was
//     named, also: another night has files but no checkpoint, or the latest plan belongs to an earlier
//     night that is not green. A report also gives 3 after an attempt, and for an old night that it was not asked for.
package store
