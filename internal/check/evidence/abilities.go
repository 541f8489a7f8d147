package evidence

import "slices"

// NoAbilities stands for an empty list of abilities in a seed file, because a missing line says nothing.
const NoAbilities = "none"

// OfAbilities returns the demands of a core. It takes the names of the fields of server.Abilities, as a seed file lists
// them. Each demand has the level 0 in a record from before it was kept, so such a record demands no ability and all promises.
func OfAbilities(abilities, undeclared []string) *Tested {
	t := new(Tested)
	for _, name := range undeclared {
		t.AddPromise(Rules{"LIVE/", "BOUND/"}, OfCore+name, -1)
	}
	if abilities == nil {
		return t
	}
	excuses := []string{"AppliedConfigurations", "EarlyChanges"} // they switch rules off
	for _, name := range excuses {
		if !slices.Contains(abilities, name) {
			t.AddPromise(AllRules(), OfCore+name+" unset", 1)
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(abilities))) {
		if name != NoAbilities && !slices.Contains(excuses, name) {
			t.AddPromise(AllRules(), OfCore+name, 1)
		}
	}
	return t
}
