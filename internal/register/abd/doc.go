// Package abd is a register that many clients may read and write, on replicas without a leader.
//
// It is the algorithm of Attiya, Bar-Noy and Dolev ("Sharing memory robustly in message-passing
// systems", 1995) in its form for many writers (Lynch and Shvartsman, "Robust emulation of shared
// memory using dynamic quorum-acknowledged broadcasts", 1997):
//
//   - A version is a value with a timestamp. The timestamp is a counter, and the id of the writer
//     to break ties. No two writes have the same one.
//   - A replica keeps the version with the highest timestamp of each key. It makes a version
//     durable before it says that it has it.
//   - A write asks all replicas for their timestamps, and waits for a majority. It takes a counter
//     above all of them, and stores its version at a majority.
//   - A read asks all replicas for their versions, waits for a majority, and takes the highest. A
//     majority must have this version before the read returns it. So if one of the replicas that
//     answered lacks it, the read writes it back.
//
// Any two majorities have a replica in common, so later operations see what was returned before.
// Without the write-back, a read might return a version that only one replica has, and a later read
// of other replicas an older one. Without the first phase, a write might choose a timestamp below
// that of an earlier, completed write, and be lost.
//
// An operation ends as soon as any majority answers. There is no log and no order of commands, so
// there is no compare-and-set.
//
// The set of replicas never changes, and a replica must not return without the data on its disk.
//
// Replicas write to a vfs.FS and talk to a [Host], and clients talk to an [Env]. The package has no
// other input or output. Each phase costs two messages per replica. Each stored version costs one
// record and one sync.
package abd
