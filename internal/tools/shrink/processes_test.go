package shrink

import "testing"

// Every cluster can become smaller, down to one server.
func TestFewer(t *testing.T) {
	for servers := 2; servers <= 31; servers++ {
		sets := fewer(servers)
		if len(sets) == 0 {
			t.Errorf("%d servers: no smaller cluster is tried", servers)
		}
		for _, set := range sets {
			if len(set) == 0 || len(set) >= servers {
				t.Errorf("%d servers: %v", servers, set)
			}
		}
	}
	if sets := fewer(1); len(sets) > 0 {
		t.Errorf("one server: %v", sets)
	}
}

// Only whole names change.
func TestRenaming(t *testing.T) {
	names := renaming{'n', func(number int) int { return number % 10 }}
	for _, test := range []struct{ text, want string }{
		{"late n12>n10 app t1 #4 ~n2a", "late n2>n0 app t1 #4 ~n2a"},
		{"n1,n22 learners n10 joint", "n1,n2 learners n0 joint"},
		{"in n, on12, c12 and n", "in n, on12, c12 and n"},
		{"n13", "n3"},
		{"", ""},
	} {
		if got := names.in(test.text); got != test.want {
			t.Errorf("%q becomes %q, want %q", test.text, got, test.want)
		}
	}
	if has("n10,on1 n1a", "n1") || !has("n10,n1", "n1") {
		t.Error("a name is found in another word, or not found")
	}
}

// Operations on keys that go use one that stays.
func TestFewerKeys(t *testing.T) {
	c := caseOf(t, "calm", 1)
	c.Options.Workload.Keys = 3
	s := begun(t, c, "")
	for _, text := range []string{"op c1 t0 = put k0 after 1ms", "op c1 t1 = put k2 after 1ms"} {
		d, err := s.vocabulary.ParseLine(text)
		if err != nil {
			t.Fatal(err)
		}
		c.Overrides = append(c.Overrides, d)
	}
	fewer := s.withKeys(2)
	if fewer.Options.Workload.Keys != 2 || len(fewer.Overrides) != 2 {
		t.Fatalf("%d keys, %d operations", fewer.Options.Workload.Keys, len(fewer.Overrides))
	}
	if got := s.vocabulary.Line(fewer.Overrides[1]); got != "op c1 t1 = put k0 after 1ms" {
		t.Error(got)
	}
}
