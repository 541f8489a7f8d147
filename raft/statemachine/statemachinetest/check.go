// Package statemachinetest checks a statemachine.StateMachine against the contract of that
// interface. It also checks Snapshotter and Reader, if the machine implements them. It refuses a
// machine that has a method Restore or AppendSnapshot, and is not a Snapshotter.
//
// simtest's Seeds makes the same comparisons with the commands of a scenario. Check adds damaged commands,
// queries and snapshots.
//
// It finds:
//
//   - results or hashes that depend on more than the state and the command: on chance,
//     addresses, the index on one instance, or state that instances share;
//   - a command or dst that is kept or written to, and a dst that is not appended to;
//   - a Hash, snapshot or query that changes the state;
//   - a snapshot that lacks something, and a Restore that leaves something behind or keeps its
//     bytes;
//   - a panic on bytes that are not a command, query or snapshot.
//
// It finds a dependence on the order of a map only if two loops over the map differ. It finds a dependence
// on the clock only if that shows within microseconds; Seeds lets years pass.
//
// It cannot find a Hash that ignores part of the state. Nor can it find a Hash or snapshot that
// depends on the history of the state, if a restored instance inherits this history. Compare the
// machine with a slow and simple version of it to test that.
package statemachinetest

import (
	"bytes"
	"strings"

	"pgregory.net/rapid"

	"raftsim/internal/check/machinecheck"
	"raftsim/internal/run/testcache"
	"raftsim/raft/statemachine"
)

// Check applies random sequences of commands to instances made by new. If a sequence breaks the
// contract, it fails t with the shortest one found. commands draws one command. queries draw
// queries for a Reader; without them the commands serve as queries. Check damages one in eight
// commands and queries before use. t is a *testing.T.
func Check(t rapid.TB, new func() statemachine.StateMachine, commands func(*rapid.T) []byte, queries ...func(*rapid.T) []byte) {
	t.Helper()
	if err := testcache.FollowRapid(); err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(rt *rapid.T) {
		list := drawList(rt, commands, "commands")
		var asked [][]byte
		for _, q := range queries {
			asked = append(asked, drawList(rt, q, "queries")...)
		}
		if err := Verify(new, list, asked...); err != nil {
			rt.Fatal(err)
		}
	})
}

func drawList(rt *rapid.T, draw func(*rapid.T) []byte, label string) [][]byte {
	all := rapid.SliceOfN(rapid.Custom(func(rt *rapid.T) []byte { return drawDamaged(rt, draw) }), 1, 40)
	return rapid.Map(all, func(list [][]byte) texts { return list }).Draw(rt, label)
}

// texts is a list of byte strings that rapid prints in readable form.
type texts [][]byte

// GoString implements fmt.GoStringer.
func (t texts) GoString() string {
	var words []string
	for _, b := range t {
		words = append(words, machinecheck.Text(b))
	}
	return strings.Join(words, ", ")
}

func drawDamaged(rt *rapid.T, draw func(*rapid.T) []byte) []byte {
	command := bytes.Clone(draw(rt))
	if rapid.IntRange(0, 7).Draw(rt, "damage") != 7 {
		return command
	}
	if len(command) == 0 || rapid.Bool().Draw(rt, "longer") {
		return append(command, rapid.SliceOfN(rapid.Byte(), 1, 9).Draw(rt, "tail")...)
	}
	at := rapid.IntRange(0, len(command)-1).Draw(rt, "at")
	if rapid.Bool().Draw(rt, "cut") {
		return command[:at]
	}
	command[at] ^= rapid.ByteRange(1, 255).Draw(rt, "flip")
	return command
}

// Verify applies the commands twice in a row, so that reads also see the effect of writes. It
// returns the first breach of the contract.
//
// It compares several instances:
//
//   - The first gets its own copy of each command and its own dst, which are not reused.
//   - The second gets the treatment of a busy server: one buffer for all commands and one for all
//     results, which are overwritten after each call, and frequent calls of Hash and Query.
//   - A Snapshotter is also carried from instance to instance, by a snapshot after each of the first
//     80 commands, and after every 16th one from then on. At the end it goes back to earlier snapshots.
//   - The last one replays all commands at the end, like a restarted replica, and Hash is called
//     only then.
//
// Each instance that is Timed gets log time before each command.
//
// If two instances with equal treatment also differ, the error names the likely cause.
func Verify(new func() statemachine.StateMachine, commands [][]byte, queries ...[]byte) error {
	if len(queries) == 0 {
		queries = commands
	}
	script := machinecheck.Script{DamagesSnapshots: true}
	for i := range 2 * len(commands) {
		index := uint64(i + 1)
		script.Steps = append(script.Steps, machinecheck.Step{
			Index: index, Now: int64(index + index/7*100), Command: commands[i%len(commands)], Queries: [][]byte{queries[i%len(queries)]},
		})
	}
	return script.Verify(new)
}
