package server

// table has data about operations, with at most one row for each (client, seq). A row keeps its
// number until it is removed. Removed rows are reused, with the memory in their value. Clients have
// few pending operations, so find looks up the client in a map and walks over its rows. Nothing
// depends on the order of the map.
type table[T any] struct {
	heads map[uint64]int32 // the first row of each client that is not in near
	near  [nearHeads]head  // the first rows of recent clients
	rows  []row[T]
	free  []int32 // removed rows
}

type row[T any] struct {
	client, seq uint64 // client is 0 in a free row
	next        int32  // next row of the same client, or noRow
	value       T
}

// head is the first row of a client, or noRow.
type head struct {
	client uint64
	row    int32
	known  bool
}

const nearHeads = 16

const noRow int32 = -1

func newTable[T any]() table[T] { return table[T]{heads: make(map[uint64]int32)} }

// len returns the number of rows in use.
func (t *table[T]) len() int { return len(t.rows) - len(t.free) }

// find returns the row of an operation, or noRow. Cost: O(rows of the client).
func (t *table[T]) find(client, seq uint64) int32 {
	for i := t.first(client); i != noRow; i = t.rows[i].next {
		if t.rows[i].seq == seq {
			return i
		}
	}
	return noRow
}

// first returns the first row of a client, or noRow. row.next has the next one. It moves the client to near.
func (t *table[T]) first(client uint64) int32 {
	near := &t.near[client%nearHeads]
	if near.known && near.client == client {
		return near.row
	}
	if near.known && near.row != noRow {
		t.heads[near.client] = near.row
	}
	row, ok := t.heads[client]
	if ok {
		delete(t.heads, client)
	} else {
		row = noRow
	}
	*near = head{client, row, true}
	return row
}

// begin makes row the first row of the client for which first was just called.
func (t *table[T]) begin(client uint64, row int32) {
	t.near[client%nearHeads].row = row
}

// add returns a row for an operation that has none. The caller must set the value, which may have
// old content.
func (t *table[T]) add(client, seq uint64) int32 {
	i := int32(len(t.rows))
	if n := len(t.free); n > 0 {
		i, t.free = t.free[n-1], t.free[:n-1]
	} else {
		t.rows = append(t.rows, row[T]{})
	}
	r := &t.rows[i]
	r.client, r.seq = client, seq
	r.next = t.first(client)
	t.begin(client, i)
	return i
}

// remove frees a row. Cost: O(rows of the client).
func (t *table[T]) remove(i int32) {
	r := &t.rows[i]
	if row := t.first(r.client); row != i {
		for t.rows[row].next != i {
			row = t.rows[row].next
		}
		t.rows[row].next = r.next
	} else {
		t.begin(r.client, r.next)
	}
	r.client = 0
	t.free = append(t.free, i)
}

// removeBelow frees the rows of a client's operations with lower numbers.
func (t *table[T]) removeBelow(client, seq uint64) {
	if t.len() == 0 {
		return
	}
	for i := t.first(client); i != noRow; {
		next := t.rows[i].next
		if t.rows[i].seq < seq {
			t.remove(i)
		}
		i = next
	}
}

// clear frees all rows.
func (t *table[T]) clear() {
	for i := range t.rows {
		if t.rows[i].client != 0 {
			t.rows[i].client = 0
			t.free = append(t.free, int32(i))
		}
	}
	clear(t.heads)
	t.near = [nearHeads]head{}
}
