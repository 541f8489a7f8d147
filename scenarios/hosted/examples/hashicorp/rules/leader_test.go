package rules

import (
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// known.toml lets only these words pass, so no other entry may have them.
func TestOnlyOneEntryAddsASecondVoter(t *testing.T) {
	voter, other := raft.Server{Suffrage: raft.Voter}, raft.Server{Suffrage: raft.Nonvoter}
	var o office
	for i, servers := range [][]raft.Server{{voter}, {voter, other}, {voter, voter}, {voter, voter, other}, {voter, voter, voter}, {voter, voter}} {
		o.configurations = append(o.configurations, configuration{raft.Configuration{Servers: servers}, uint64(2*i + 1)})
	}
	for index := uint64(1); index <= 12; index++ {
		if words := o.commitWords(index); strings.Contains(words, "adds a second voter") != (index == 5) {
			t.Errorf("index %d %s", index, words)
		}
	}
}
