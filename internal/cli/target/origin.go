package target

import (
	"slices"

	"raftsim/internal/run/origin"
)

// Origin returns the source and the tools of the code that these scenarios test.
func (t *Target) Origin(names ...string) origin.Origin { return origin.OfScenarios(t.cat, names...) }

// OriginWords returns the origin of the user's code for a summary, or "". For built-in scenarios, --version has it.
func (t *Target) OriginWords(names ...string) string {
	if o := t.Origin(slices.DeleteFunc(slices.Clone(names), t.cat.IsBuiltin)...); o.NamesSource() {
		return o.Short()
	}
	return ""
}
