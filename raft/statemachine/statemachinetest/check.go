// Package statemachinetest checks a statemachine.StateMachine against the contract of that
// interface. It also checks Snapshotter and Reader, if the machine implements them. It refuses a
// machine that has a method Restore or AppendSnapshot, and is not a Snapshotter.
//
// It finds:
//
//   - results or hashes that depend on more than the state and the command: on time, chance,
//     addresses, the index on one instance, or state that instances share;
//   - a command or dst that is kept or written to, and a dst that is not appended to;
//   - a Hash, snapshot or query that changes the state;
//   - a snapshot that lacks something, and a Restore that leaves something behind or keeps its
//     bytes;
//   - a panic on bytes that are not a command, query or snapshot.
//
// It finds a dependence on the order of a map only if two loops over the map differ.
//
// It cannot find a Hash that ignores part of the state. Nor can it find a Hash or snapshot that
// depends on the history of the state, if a restored instance inherits this history. Compare the
// machine with a slow and simple version of it to test that.
package statemachinetest

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"pgregory.net/rapid"

	"raftsim/raft/statemachine"
)

// Check applies random sequences of commands to instances made by new. If a sequence breaks the
// contract, it fails t with the shortest one found. commands draws one command. queries draw
// queries for a Reader; without them the commands serve as queries. Check damages one in eight
// commands and queries before use. t is a *testing.T.
func Check(t rapid.TB, new func() statemachine.StateMachine, commands func(*rapid.T) []byte, queries ...func(*rapid.T) []byte) {
	t.Helper()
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
		words = append(words, text(b))
	}
	return strings.Join(words, ", ")
}

// text returns printable text in quotes, and other bytes as hexadecimal digits.
func text(b []byte) string {
	for _, r := range string(b) {
		if r == utf8.RuneError || !strconv.IsPrint(r) {
			return fmt.Sprintf("%x", b)
		}
	}
	return strconv.Quote(string(b))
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
//   - A Snapshotter is also carried from instance to instance, by a snapshot after every command.
//   - The last one replays all commands at the end, like a restarted replica, and Hash is called
//     only then.
//
// Each instance that is Timed gets log time before each command.
//
// If two instances with equal treatment also differ, the error names the likely cause.
func Verify(new func() statemachine.StateMachine, commands [][]byte, queries ...[]byte) error {
	if err := halfOfSnapshotter(new()); err != nil {
		return err
	}
	err := verify(new, commands, queries)
	if err != nil && !alike(new, commands, queries) {
		err = fmt.Errorf("%w. Two instances with equal treatment also differ: the machine depends on something besides its commands, "+
			"such as time, map order, a global variable or math/rand", err)
	}
	return err
}

// halfOfSnapshotter refuses a machine that is meant to have snapshots, and whose snapshots no check and no server would use.
func halfOfSnapshotter(m statemachine.StateMachine) error {
	_, isWhole := m.(statemachine.Snapshotter)
	has := func(method string) bool { return m != nil && reflect.ValueOf(m).MethodByName(method).IsValid() }
	if isWhole || !has("AppendSnapshot") && !has("Restore") {
		return nil
	}
	return fmt.Errorf("%T is not a statemachine.Snapshotter, so its snapshots would not be checked: it needs both "+
		"AppendSnapshot(dst []byte) []byte and Restore(b []byte) error", m)
}

// pairs is the number of pairs of instances that alike compares. Instances that depend on chance
// may agree by chance.
const pairs = 8

// alike reports whether instances with equal treatment give equal results. It applies as many
// commands as verify, because the machine may fail only at a late one.
func alike(new func() statemachine.StateMachine, commands, queries [][]byte) bool {
	if len(queries) == 0 {
		queries = commands
	}
	for range pairs {
		a, b := new(), new()
		for i := range 2 * len(commands) {
			x, errA := treat(a, i, commands, queries)
			y, errB := treat(b, i, commands, queries)
			if errA != nil || errB != nil {
				return true // the panic is the better explanation
			}
			if !slices.EqualFunc(x, y, bytes.Equal) || a.Hash() != b.Hash() {
				return false
			}
		}
	}
	return true
}

// treat gives a machine command i and a query. It returns the result, the answer and a snapshot.
func treat(m statemachine.StateMachine, i int, commands, queries [][]byte) (said [][]byte, err error) {
	result, err := applyCalm(m, uint64(i+1), commands[i%len(commands)])
	said = append(said, result)
	if reader, ok := m.(statemachine.Reader); ok && err == nil {
		result, err = call("Query", bytes.Clone(queries[i%len(queries)]), nil, reader.Query)
		said = append(said, bytes.Clone(result))
	}
	if s, ok := m.(statemachine.Snapshotter); ok && err == nil {
		result, err = call("AppendSnapshot", nil, nil, func(_, dst []byte) []byte { return s.AppendSnapshot(dst) })
		said = append(said, bytes.Clone(result))
	}
	return said, err
}

func verify(new func() statemachine.StateMachine, commands, queries [][]byte) error {
	v := verification{calm: new(), rough: new(), queries: queries}
	if len(queries) == 0 {
		v.queries = commands
	}
	if a, b := v.calm.Hash(), v.rough.Hash(); a != b {
		return fmt.Errorf("two new instances have hashes %016x and %016x", a, b)
	}
	if _, ok := v.calm.(statemachine.Snapshotter); ok {
		v.relay = &relay{machine: new(), spare: new()}
	}
	for i := range 2 * len(commands) {
		command := commands[i%len(commands)]
		if err := v.step(i, command); err != nil {
			return fmt.Errorf("command %d %s: %w", i, text(command), err)
		}
	}
	return verifyReplay(new(), v.calm.Hash(), commands, v.results)
}

type verification struct {
	calm, rough statemachine.StateMachine
	relay       *relay // nil if the machine is not a Snapshotter
	queries     [][]byte
	results     [][]byte

	commandBuf, resultBuf []byte
}

func (v *verification) step(i int, command []byte) error {
	index := uint64(i + 1)
	want, err := applyCalm(v.calm, index, command)
	if err != nil {
		return err
	}
	v.results = append(v.results, want)

	pass(v.rough, index)
	v.commandBuf = append(v.commandBuf[:0], command...)
	got, err := rough("Apply", v.commandBuf, &v.resultBuf, func(command, dst []byte) []byte { return v.rough.Apply(index, command, dst) })
	if err != nil {
		return err
	}
	if !bytes.Equal(got, want) {
		return fmt.Errorf("two instances return %s and %s; for the second one, buffers are reused, and Hash and Query are called more often", text(want), text(got))
	}
	a := v.calm.Hash()
	if b := v.rough.Hash(); a != b {
		return fmt.Errorf("two instances have hashes %016x and %016x", a, b)
	}
	if again := v.calm.Hash(); again != a {
		return fmt.Errorf("a hash asked for twice is %016x, then %016x", a, again)
	}
	if err := v.query(v.queries[i%len(v.queries)], a); err != nil {
		return err
	}
	if v.relay != nil {
		return v.relay.step(index, command, want, a, v.calm, v.rough)
	}
	return nil
}

// query asks both instances, and the rough one twice. All answers must be equal, and the hash must
// not change.
func (v *verification) query(query []byte, hash uint64) error {
	reader, ok := v.rough.(statemachine.Reader)
	if !ok {
		return nil
	}
	v.commandBuf = append(v.commandBuf[:0], query...)
	got, err := rough("Query", v.commandBuf, &v.resultBuf, reader.Query)
	if err != nil {
		return fmt.Errorf("then query %s: %w", text(query), err)
	}
	for _, m := range []statemachine.StateMachine{v.rough, v.calm} {
		again, err := call("Query", bytes.Clone(query), nil, m.(statemachine.Reader).Query)
		if err != nil {
			return fmt.Errorf("then query %s: %w", text(query), err)
		}
		if !bytes.Equal(got, again) {
			return fmt.Errorf("then query %s: answers %s and %s", text(query), text(got), text(again))
		}
		if after := m.Hash(); after != hash {
			return fmt.Errorf("then query %s: it changed the hash from %016x to %016x", text(query), hash, after)
		}
	}
	return nil
}

func verifyReplay(replay statemachine.StateMachine, hash uint64, commands, results [][]byte) error {
	for i, want := range results {
		command := commands[i%len(commands)]
		got, err := applyCalm(replay, uint64(i+1), command)
		if err != nil {
			return fmt.Errorf("command %d %s, replayed: %w", i, text(command), err)
		}
		if !bytes.Equal(got, want) {
			return fmt.Errorf("command %d %s: the result is %s, but in a replay on a new instance %s", i, text(command), text(want), text(got))
		}
	}
	if got := replay.Hash(); got != hash {
		return fmt.Errorf("the hash is %016x, but after a replay on a new instance %016x", hash, got)
	}
	return nil
}

// pass advances log time before the command at index: by one, and at every seventh command by 101.
func pass(m statemachine.StateMachine, index uint64) {
	if timed, ok := m.(statemachine.Timed); ok {
		timed.Advance(int64(index + index/7*100))
	}
}

// applyCalm gives the machine its own copies and returns a copy of the result.
func applyCalm(m statemachine.StateMachine, index uint64, command []byte) (result []byte, err error) {
	pass(m, index)
	out, err := call("Apply", bytes.Clone(command), nil, func(command, dst []byte) []byte { return m.Apply(index, command, dst) })
	return bytes.Clone(out), err
}

// rough calls a method with a reused dst that has content and spare room. It overwrites both
// buffers afterwards, and keeps the buffer of dst in buf for the next call.
func rough(name string, in []byte, buf *[]byte, method func(in, dst []byte) []byte) (result []byte, err error) {
	const before = "before"
	original := bytes.Clone(in)
	dst := append((*buf)[:0], before...)
	out, err := call(name, in, dst, method)
	if err != nil {
		return nil, err
	}
	if !bytes.HasPrefix(out, []byte(before)) {
		return nil, fmt.Errorf("result: %s changed what dst held: %q became %q", name, before, out)
	}
	if !bytes.Equal(in, original) {
		return nil, fmt.Errorf("%s wrote to its input: %s", name, text(in))
	}
	*buf = out
	result = bytes.Clone(out[len(before):])
	poison(in)
	poison(out)
	return result, nil
}

// call calls a method of the machine and turns a panic into an error.
func call(name string, in, dst []byte, method func(in, dst []byte) []byte) (result []byte, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("machine: %s panicked: %v", name, p)
		}
	}()
	return method(in, dst), nil
}

// poison overwrites a buffer up to its capacity.
func poison(b []byte) {
	b = b[:cap(b)]
	for i := range b {
		b[i] = 0xa5
	}
}
