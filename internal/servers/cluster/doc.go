// Package cluster runs real servers and their clients, as a cluster.toml describes them. It is the
// protocol "native" of package scenarios. Every process is an unmodified Go program on its own simulated
// Linux machine: the servers are n1, n2, ... at 10.0.0.1, ..., and the clients c1, ... at 10.0.1.1, ...
// Package clusterfile reads that file.
//
// Servers run as processes, because a profile promised little gain from running them inside the simulator.
//
// A run has three phases:
//
//  1. The servers start in the order that the file gives, and the clients when all servers are ready.
//  2. The fault window begins when the cluster has formed (see window.go). In one of eight runs it begins at once,
//     to test the start. A fault that a case lists strikes at its own time.
//  3. When the fault window closes, all servers run again, and each client must get its answers. The run ends
//     a timeout after the last one.
//
// A server that ends by itself breaks a rule, unless an exemption says why it may (see package exits). A
// program that needs something that the simulator lacks is an error of the run, and never a violation.
//
// Package nemesis chooses the faults. This package tells it what the servers do (nemesis.go), and injects the faults
// that it returns (faults.go). The files setup*.go and round*.go play its scripted ones, and children.go has those of child processes.
//
// Package workload drives the clients (workload.go), and majority.go says when they must get responses during the faults. steps.go
// and stepattempts.go run the commands that set the servers up.
//
// # Bulk writes
//
//   - In a burst, the clients soon overwrite most values, which gives a compaction something to drop. But a read cannot show the loss
//     of an overwritten value. So they leave about one value in ten alone, and those from just before and after a snapshot or a fault.
//   - If the workload has scan, the bulk writes use about 64 keys and values of at most 4,096 bytes, because each listing may return them all.
//   - A burst has only 800 writes if a server takes four snapshots in the first 200, unless the file sets bulk_writes.
//   - Half of the long histories also have frequent snapshots, because a server that puts many writes into one entry may stay
//     below its threshold.
//   - The recovery goes on while the clients make progress in reading their keys back, or while a server spends a quarter of its time
//     in syncs after a burst (bulk.go).
//   - A time jump that is due in a burst waits for its last writes (timejumps.go).
//   - The first snapshot of a single server in a long history ends without a crash. The next one gets a crash, if needed after a
//     second burst. In a cluster, such crashes sometimes hit the servers that do not lag. The faults go on while a snapshot blocks a server.
//   - Without a known Raft library, it also counts as a snapshot if a server replaces, truncates or removes a synced file in a
//     burst, and seldom does so (snapshotcrashes.go).
package cluster
