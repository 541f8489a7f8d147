package runtext

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"raftsim/internal/cli/layout"
	"raftsim/internal/report/faultname"
	"raftsim/internal/tools/campaign"
)

// nonzero returns the counters above zero. In a single run, most are zero.
func nonzero(counters []campaign.Counter) []campaign.Counter {
	return slices.DeleteFunc(counters, func(c campaign.Counter) bool { return c.Count == 0 })
}

// Counters writes the counters above zero as text, a group per paragraph of lines.
func Counters(w io.Writer, labels faultname.Labels, counters []campaign.Counter) {
	counters = nonzero(counters)
	for len(counters) > 0 {
		group, words := counters[0].Group, []string(nil)
		for len(counters) > 0 && counters[0].Group == group {
			name := counters[0].Name
			if group == campaign.GroupFaults {
				name = labels.Of(name)
			}
			words = append(words, fmt.Sprintf("%s %d,", name, counters[0].Count))
			counters = counters[1:]
		}
		if group == campaign.GroupRuns {
			continue // has lines of its own
		}
		if group == campaign.GroupFaults {
			slices.Sort(words) // the parts of a fault stand together
		}
		words[len(words)-1] = strings.TrimSuffix(words[len(words)-1], ",")
		layout.WrapWords(w, fmt.Sprintf("  %-9s ", group), strings.Repeat(" ", 12), words)
	}
}
