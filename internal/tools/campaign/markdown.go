package campaign

import (
	"strings"

	"raftsim/sim"
)

// Markdown returns text that Markdown shows as it is, also if the text is broken into lines.
func Markdown(text string) string {
	var b strings.Builder
	before := ' '
	for _, r := range sim.Printable(text) {
		if strings.ContainsRune("\\`*_[]<>#|~&@$!", r) || before == ' ' && strings.ContainsRune("+-=", r) {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
		before = r
	}
	return strings.ReplaceAll(b.String(), "://", `\://`) // no links
}
