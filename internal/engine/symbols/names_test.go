package symbols

import "testing"

// The short name is in the keys of stored cases.
func TestNamesOfFunctions(t *testing.T) {
	for function, want := range map[string][2]string{
		"main.main":                           {"main", "main.main"},
		"go.etcd.io/bbolt.(*DB).removeTx":     {"go.etcd.io/bbolt", "bbolt.(*DB).removeTx"},
		"a.org/b.(*Set[c.org/d.T]).Add.func1": {"a.org/b", "b.(*Set[...]).Add.func1"},
		"gopkg.in/yaml%2ev3.Marshal":          {"gopkg.in/yaml%2ev3", "yaml%2ev3.Marshal"},
		"type:.eq.go.etcd.io/bbolt.Stats":     {"", "type:.eq.go.etcd.io/bbolt.Stats"},
	} {
		if got := [2]string{PackageOf(function), ShortName(function)}; got != want {
			t.Errorf("%s: got %q, want %q", function, got, want)
		}
	}
}
