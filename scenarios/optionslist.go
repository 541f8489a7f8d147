package scenarios

import (
	"fmt"
	"strings"
	"time"

	"raftsim/internal/run/fieldtags"
	"raftsim/internal/run/tomlfile"
)

// Option is one option: its key, its default as TOML, and its documentation.
type Option struct{ Key, Default, Doc string }

// ListOptions returns all options in the order of the seed file.
func ListOptions() (all []Option) {
	tagged := fieldtags.Sections(Options{}) // in the same order
	for i, l := range optionLines(Defaults()) {
		all = append(all, Option{Key: l.key, Default: l.value, Doc: tagged[i].Doc})
	}
	return all
}

// optionLine is an option as in a seed file.
type optionLine struct{ key, value string }

func (l optionLine) duration() bool {
	_, err := time.ParseDuration(strings.Trim(l.value, `"`))
	return err == nil && strings.HasSuffix(l.value, `s"`)
}

// optionLines returns all options in the order of the seed file.
func optionLines(o Options) (lines []optionLine) {
	text, err := marshalOptions(o)
	if err != nil {
		panic(fmt.Sprintf("scenarios: options do not marshal: %v", err))
	}
	section := ""
	for _, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if name, ok := strings.CutPrefix(line, "["); ok {
			section = strings.TrimSuffix(name, "]")
		} else if key, value, ok := strings.Cut(line, " = "); ok {
			lines = append(lines, optionLine{section + "." + key, value})
		}
	}
	return lines
}

// optionValue returns one option as in a seed file, or "" for an unknown key.
func optionValue(o Options, key string) string {
	value := fieldtags.Value(o, key)
	if value == nil {
		return ""
	}
	text, err := tomlfile.Encode(struct{ V any }{value})
	if err != nil {
		panic(fmt.Sprintf("scenarios: option %s does not marshal: %v", key, err))
	}
	return strings.TrimSpace(strings.TrimPrefix(string(text), "V = "))
}

// optionKeys returns the keys of all options in the order of the seed file.
func optionKeys() (keys []string) {
	for _, o := range fieldtags.Sections(Options{}) {
		keys = append(keys, o.Key)
	}
	return keys
}

// optionDoc returns the doc tag of an option, or "" if the option does not exist.
func optionDoc(key string) string {
	for _, o := range fieldtags.Sections(Options{}) {
		if o.Key == key {
			return o.Doc
		}
	}
	return ""
}
