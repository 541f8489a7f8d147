package scenarios

import "raftsim/internal/run/fieldtags"

// Difference is an option whose value differs from its default. Both values are TOML, as
// Options.Set accepts them.
type Difference struct{ Key, Value, Default string }

// Differences returns the options that differ from their defaults, in the order of the seed file.
func (o Options) Differences() (all []Difference) {
	defaults := Defaults()
	for _, key := range fieldtags.Differing(o, defaults) {
		d := Difference{Key: key, Value: optionValue(o, key), Default: optionValue(defaults, key)}
		if d.Value != d.Default { // a nil list and an empty one have the same text
			all = append(all, d)
		}
	}
	return all
}

// Reset sets an option to its default. It reports whether the option exists.
func (o *Options) Reset(key string) bool {
	defaults := Defaults()
	return fieldtags.Copy(o, &defaults, key)
}
