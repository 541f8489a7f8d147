package bulk

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

// In a burst, each client writes a few keys in turn, which gives a compaction something to drop. But a later write covers the
// loss of an earlier one. So the client leaves a key alone, and takes a new one, after some writes: those near a snapshot or a
// fault, and a sample of the others. Some writes are a delete or a cas of a key that was left alone earlier.

const (
	// firstBulkKey is the number in the first name. A client program that takes it for an index fails in the probe.
	firstBulkKey = 1000
	mostBulkKeys = 8192
	// mostListedKeys replaces that if the workload has listings, which may show all keys.
	mostListedKeys  = 2 * Clients
	mostListedBytes = 4096 // of each of these

	ringKeys     = 2
	sampledKeys  = 1200 // of a burst
	mostAppends  = 500  // to one log, while there are new keys
	changedKeys  = 24   // of those from before a burst
	oldKeysApart = 2    // the keys between two changed ones are only read
)

// bulkOperation is an operation of a bulk client, without its key and its response.
type bulkOperation struct {
	call, ret            int64
	began, ended         sim.Time
	beganStep, endedStep uint64
	number               uint32
	client, server       sim.ProcID
	verb                 uint8
	outcome              history.Outcome
	isInBurst, isFinal   bool
	isUnsent             bool
}

// bulkKey is a key whose writes never overlap, unless one gets no response.
type bulkKey struct {
	writes      []bulkOperation // those that a read may show
	dropped     []bulkOperation // those that had no effect, as their client says
	first       bulkOperation   // acknowledged one
	hadValueAt  int64           // the call of the last read that found a value
	size        int             // of its value, if that is large
	isInUse     bool            // a ring has it, or its large value was read back
	isNearEvent bool            // so it is read at each server
	isRead      bool
}

// bulkKeys has the keys by their numbers.
type bulkKeys struct {
	all           []bulkKey
	nextOld       int // the next key to change
	old           int // the number of keys from before the line
	changed, near int // in this line
}

// bulkRing has the keys that a client writes in turn.
type bulkRing struct {
	keys   []int
	turn   int
	keeps  int // so many further writes get a new key
	writes int
}

func bulkKeyName(key int) string { return "w" + strconv.Itoa(firstBulkKey+key) }

func (k *bulkKeys) beginLine() { k.old, k.changed, k.near = len(k.all), 0, 0 }

func (k *bulkKeys) add(key int, write bulkOperation) {
	to := &k.all[key]
	to.writes = append(to.writes, write)
}

// end takes the outcome of the key's last write.
func (k *bulkKeys) end(key int, write bulkOperation, isLog bool) {
	of := &k.all[key]
	of.writes = of.writes[:len(of.writes)-1]
	if write.outcome == history.Answered && !isLog {
		of.writes = slices.DeleteFunc(of.writes, func(o bulkOperation) bool { return o.outcome == history.Answered })
	}
	if write.outcome == history.Answered {
		of.first = cmp.Or(of.first, write)
	}
	if write.outcome == history.Failed {
		of.dropped = append(of.dropped, write)
	} else {
		of.writes = append(of.writes, write)
	}
}

// KeepRecent takes an event that may damage the writes just before and after it.
func (ch *Writers) KeepRecent() {
	most := mostBulkKeys / 16
	if ch.line.left < ch.line.Writes/4 { // the servers will restart from their last snapshots
		most *= 2
	}
	if !ch.Bursts() || ch.log.Plan.Model != "kv" || ch.keys.near > most {
		return
	}
	for i := range ch.writers {
		r := &ch.writers[i].ring
		r.keeps = ringKeys + 1
		for _, key := range r.keys {
			if k := &ch.keys.all[key]; !k.isNearEvent {
				k.isNearEvent = true
				ch.keys.near++
			}
		}
	}
}

// nextWrite returns the client's next write.
func (ch *Writers) nextWrite(c *Writer) (verb, key int) {
	r, verb := &c.ring, ch.log.Plan.FirstWrite()
	r.writes++
	if ch.log.Plan.Model == workplan.LockModel {
		verb = ch.log.Plan.Final[r.writes%2]
	}
	if old, found := ch.oldKey(r); found {
		name := [...]string{"delete", "cas"}[ch.keys.changed%2]
		if at := workplan.IndexOf(ch.log.Plan.Verbs, name); at >= 0 && !ch.log.Plan.Verbs[at].Reserved && ch.log.Plan.Verbs[at].Weight > 0 {
			verb = at
		}
		return verb, old
	}
	isListingFull := ch.log.Plan.Has(workplan.Scan) && len(ch.keys.all) >= mostListedKeys
	hasRoom := len(ch.keys.all) < mostBulkKeys && !isListingFull && !ch.HasLargeValues() // a read can cost as much as a write of the state
	if len(r.keys) == 0 || hasRoom && ch.log.Plan.Model == "kv" && ch.Bursts() && len(r.keys) < ringKeys {
		r.keys = append(r.keys, ch.newKey(r))
		return verb, r.keys[len(r.keys)-1]
	}
	r.turn = (r.turn + 1) % len(r.keys)
	if last := &ch.keys.all[r.keys[r.turn]]; hasRoom && ch.leavesAlone(r, last) {
		last.isInUse = false
		r.keys[r.turn] = ch.newKey(r)
	}
	return verb, r.keys[r.turn]
}

func (ch *Writers) leavesAlone(r *bulkRing, k *bulkKey) bool {
	if ch.log.Plan.Model != "kv" {
		return ch.log.Plan.KeepsWrites() && len(k.writes) >= min(mostAppends, MostBytes/max(1, ch.config.Bytes))
	}
	isSampled := int64(r.writes)%(ch.line.Writes/sampledKeys+1) == 0
	return len(k.writes) > 0 && (k.isNearEvent || isSampled)
}

func (ch *Writers) newKey(r *bulkRing) int {
	ch.keys.all = append(ch.keys.all, bulkKey{isInUse: true, isNearEvent: r.keeps > 1 || !ch.Bursts()})
	r.keeps = max(r.keeps-1, 0)
	return len(ch.keys.all) - 1
}

// oldKey returns an earlier key that this write changes. A server that misses the change still has the old value.
func (ch *Writers) oldKey(r *bulkRing) (key int, found bool) {
	const writesApart, leastAge = 3, 8
	k := &ch.keys
	isDue := k.nextOld < len(k.all)-leastAge
	if ch.Bursts() {
		isDue = k.nextOld < k.old && k.changed < changedKeys
	}
	if ch.log.Plan.Model != "kv" || r.writes%writesApart != 0 || !isDue {
		return 0, false
	}
	key = k.nextOld
	k.nextOld += oldKeysApart
	old := &k.all[key]
	if old.isInUse || old.size > 0 || len(old.writes) == 0 || ch.reads.suspects[key] != nil {
		return 0, false
	}
	k.changed++
	old.isNearEvent = true
	return key, true
}

// valueOf returns what an operation writes.
func (ch *Writers) valueOf(o bulkOperation) string {
	if large := ch.large.values[o.number]; large != "" && o.client == FirstClient {
		return large
	}
	value := stage.NameOf(o.client) + "-" + strconv.Itoa(int(o.number))
	size := ch.config.Bytes
	if ch.log.Plan.Has(workplan.Scan) {
		size = min(size, mostListedBytes)
	}
	if !o.isInBurst {
		return value
	}
	return padded(value, size)
}

// padded adds random letters, because servers compress their data. Without vowels, they spell no word that raftsim looks for in a log.
func padded(value string, size int) string {
	const letters = "bcdfghjklmnpqrstvwxzBCDFGHJKLMNP"
	if len(value) >= size {
		return value
	}
	text, words := append(make([]byte, 0, size), value+"-"...), sim.KnobWords(0, value)
	for len(text) < size {
		text = append(text, letters[words.Below(uint64(len(letters)))])
	}
	return string(text)
}

// writerOf is the inverse of valueOf. It reports false for a value that no bulk client has tried to write.
func (ch *Writers) writerOf(value string) (o bulkOperation, found bool) {
	name, rest, _ := strings.Cut(value, "-")
	digits, _, isInBurst := strings.Cut(rest, "-")
	number, _ := strconv.ParseUint(digits, 10, 32)
	o = bulkOperation{client: stage.ClientBase + sim.ProcID(workplan.NumberAfter("c", name)), number: uint32(number), isInBurst: isInBurst}
	at := int(o.client) - int(FirstClient)
	return o, at >= 0 && at < len(ch.writers) && o.number <= ch.writers[at].op.number && ch.valueOf(o) == value
}

// IsBulkRow reports whether a row of a listing is that of a bulk write. key is "" if the listing has only values.
func (ch *Writers) IsBulkRow(key, value string) bool {
	_, isWritten := ch.writerOf(value)
	return isWritten && !ch.log.HasKey(key[max(0, strings.LastIndexByte(key, 'k')):])
}

func (ch *Writers) opOf(key int, o bulkOperation) messages.Op {
	return messages.Op{
		Client: stage.NameOf(o.client), Number: uint64(o.number), Name: ch.log.Plan.Verbs[o.verb].Name, Server: stage.NameOf(o.server),
		Key: bulkKeyName(key), Value: ch.valueOf(o), Final: o.isFinal,
	}
}

// whole returns an operation as the history has them.
func (ch *Writers) whole(key int, o bulkOperation) *history.Operation {
	as := ch.log.Plan.Verbs[o.verb]
	if as.Does == workplan.Swaps { // only its effect is checked
		as.Does = workplan.Writes
	}
	return &history.Operation{
		Op: ch.opOf(key, o), ClientID: uint64(o.client - stage.ClientBase), Verb: &as, KeyNumber: workplan.MaxKeys + key,
		Asked: o.server, EndedAt: stage.NameOf(o.server), Outcome: o.outcome, IsUnsent: o.isUnsent, Answer: []byte("null"),
		Call: o.call, Return: o.ret, Began: o.began, Ended: o.ended, BeganStep: o.beganStep, EndedStep: o.endedStep,
	}
}

// WritesAmong returns the writes that a function selects, of those that the keys still have.
func (ch *Writers) WritesAmong(isWanted func(client, number uint64) bool) (all []*history.Operation) {
	for key, k := range ch.keys.all {
		for _, o := range history.Distinct(append(slices.Clip(k.writes), k.first)) {
			if isWanted(uint64(o.client-stage.ClientBase), uint64(o.number)) {
				all = append(all, ch.whole(key, o))
			}
		}
	}
	return all
}
