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
// A server that ends by itself breaks a rule, unless an exemption says why it may (see exit.go). A
// program that needs something that the simulator lacks is an error of the run, and never a violation.
//
// Package nemesis chooses the faults. This package tells it what the servers do (nemesis.go), and injects the faults
// that it returns (faults.go).
package cluster
