package watch

import (
	"reflect"
	"testing"

	"raftsim/raft"
)

// TestDifferentField changes each field of a message. So the judge also knows fields that are added
// to messages later.
func TestDifferentField(t *testing.T) {
	whole := func() raft.Message {
		return raft.Message{
			Type: raft.MsgApp, Term: 2, Data: []byte("piece"), Conf: &raft.ConfState{Voters: []uint64{1, 2}},
			Entries: []raft.Entry{{Term: 1, Index: 1, Data: []byte("x")}},
		}
	}
	a, same := whole(), whole()
	if field := differentField(&a, &same); field != "" {
		t.Errorf("equal messages differ in %s", field)
	}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[raft.Message]()) {
		b := whole()
		switch v := reflect.ValueOf(&b).Elem().FieldByIndex(f.Index); v.Kind() {
		case reflect.Bool:
			v.SetBool(!v.Bool())
		case reflect.Uint8, reflect.Uint64:
			v.SetUint(v.Uint() + 1)
		default:
			v.SetZero()
		}
		if field := differentField(&a, &b); field != f.Name {
			t.Errorf("another %s: the judge names %q", f.Name, field)
		}
	}
	for _, e := range []raft.Entry{{Term: 2, Index: 1, Data: []byte("x")}, {Term: 1, Index: 2, Data: []byte("x")}, {Term: 1, Index: 1, Data: []byte("y")}, {Term: 1, Index: 1, Type: raft.EntryConfChange, Data: []byte("x")}} {
		if b := whole(); sameEntry(e, b.Entries[0]) {
			t.Errorf("%v counts as %v", e, b.Entries[0])
		}
	}
}
