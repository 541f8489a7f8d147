package clusterfile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Setting is a value that seeds draw: one of a list, or a number from low to high. All processes of a
// run get the same one. A disturbance has its distance from the first or lowest value.
type Setting struct {
	Name      string
	Values    []string
	Low, High int64
	Pinned    []string // the value of --setting, or nil
}

// Word returns its name in a seed file.
func (s Setting) Word() string { return strings.ReplaceAll(s.Name, "_", "-") }

// Steps returns the distance from the first value to the last.
func (s Setting) Steps() int64 { return max(int64(len(s.Values)-1), s.High-s.Low) }

// Value returns the value at a distance from 0 to Steps.
func (s Setting) Value(distance int64) string {
	if s.Pinned != nil {
		return s.Pinned[0]
	}
	if s.Values != nil {
		return s.Values[distance]
	}
	return strconv.FormatInt(s.Low+distance, 10)
}

var settingName = regexp.MustCompile(`^[a-z][a-z0-9_-]*$`)

// maxSettings is the number of kinds that a key can have.
const maxSettings = 255

var (
	settingKeys = new(keySet)
	settingForm = formOf("setting", settingKeys)

	keyValues = declare(settingKeys, "values", aList(), about{
		doc:     "The values from which a seed chooses one.",
		example: `["safe", "fast"]`,
	})
	keyMin = declare(settingKeys, "min", aNumber(0, 1<<40), about{
		doc:     "The lowest number that a seed can choose.",
		example: "1",
	})
	keyMax = declare(settingKeys, "max", keyMin.value, about{
		doc:     "The highest number that a seed can choose. It must be at least `min`.",
		example: "1000",
	})
)

func (f *File) readSettings(all table) {
	for _, name := range all.keys() {
		t := all.table(name)
		settingForm.check(t)
		s := Setting{Name: strings.ToLower(name), Values: keyValues.read(t), Low: keyMin.read(t)}
		s.High = keyMax.readAtLeast(t, s.Low)
		switch {
		case !settingName.MatchString(s.Name):
			all.fail(name, "a name has letters, digits, _ and -, and begins with a letter")
		case (len(s.Values) > 0) == keyMax.in(t) || keyMin.in(t) != keyMax.in(t):
			all.fail(name, `must be like { values = ["a", "b"] } or { min = 1, max = 100 }`)
		case slices.ContainsFunc(f.Settings, func(other Setting) bool { return other.Word() == s.Word() }):
			all.fail(name, "another setting has this name: rename one")
		case len(f.Settings) == maxSettings:
			all.fail(name, "there may be at most %d settings", maxSettings)
		}
		f.Settings = append(f.Settings, s)
	}
}
