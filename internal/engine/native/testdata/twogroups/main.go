// Command twogroups has two Raft nodes in different terms. Only the last call lowers a term.
package main

import "twogroups/raft"

func main() {
	first, second := raft.NewRaft(), raft.NewRaft()
	first.Enter(5)
	second.Enter(2)
	second.VerifyLeader()
	first.Enter(4)
}
