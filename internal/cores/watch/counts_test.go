package watch

import (
	"reflect"
	"slices"
	"testing"

	"raftsim/internal/run/counters"
	"raftsim/raft"
	"raftsim/raft/server"
)

// fill sets every number that is visible outside its package to a different value, and returns how
// many there are.
func fill(v reflect.Value, next *uint64) {
	switch v.Kind() {
	case reflect.Uint64:
		if v.CanSet() {
			*next++
			v.SetUint(*next)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), next)
		}
	case reflect.Array:
		for i := range v.Len() {
			fill(v.Index(i), next)
		}
	}
}

func numbers(v reflect.Value, out []uint64) []uint64 {
	switch v.Kind() {
	case reflect.Uint64:
		return append(out, v.Uint())
	case reflect.Struct:
		for i := range v.NumField() {
			out = numbers(v.Field(i), out)
		}
	case reflect.Array:
		for i := range v.Len() {
			out = numbers(v.Index(i), out)
		}
	}
	return out
}

// Add covers every count.
func TestEveryCountIsAdded(t *testing.T) {
	var one, sum counters.Counts
	next := uint64(0)
	fill(reflect.ValueOf(&one).Elem(), &next)
	if next < 120 {
		t.Fatalf("only %d counts", next)
	}
	sum.Add(&one)
	sum.Add(&one)
	got, want := numbers(reflect.ValueOf(sum), nil), numbers(reflect.ValueOf(one), nil)
	for i := range want {
		if got[i] != 2*want[i] {
			t.Errorf("count %d of %d: %d added twice is %d", i, len(want), want[i], got[i])
		}
	}
}

// Every single number of Counts has one name, in a group of the report.
func TestEveryCountHasAName(t *testing.T) {
	var c counters.Counts
	listed := make(map[*uint64]string)
	names := make(map[string]bool)
	for _, n := range c.Numbers() {
		if listed[n.Count] != "" || names[n.Name] || n.Name == "" {
			t.Errorf("%q is listed twice, or without a name", n.Name)
		}
		if !slices.Contains([]string{"cluster", "clients", "servers", "features", "practice", "locks", "routing"}, n.Group) {
			t.Errorf("%s is in group %q", n.Name, n.Group)
		}
		listed[n.Count], names[n.Name] = n.Name, true
	}
	v := reflect.ValueOf(&c).Elem()
	for i := range v.NumField() {
		field := v.Type().Field(i).Name
		if p, ok := v.Field(i).Addr().Interface().(*uint64); ok && listed[p] == "" {
			t.Errorf("%s has no name", field)
		}
	}
	if len(raft.MessageTypeNames()) > len(c.Messages) || len(server.MomentNames()) > len(c.Moments) {
		t.Errorf("%d kinds of messages and %d moments do not fit", len(raft.MessageTypeNames()), len(server.MomentNames()))
	}
}
