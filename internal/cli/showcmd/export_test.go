package showcmd

import (
	"testing"

	"raftsim/internal/run/origin"
)

// A seed file is copied into issues and tests with all its sections. They can have any order.
func TestPortable(t *testing.T) {
	const sections = "-- overrides --\nlate app n1>n2 #1 = 1ms\n-- case.toml --\nversion = 1\n"
	for _, text := range []string{
		sections,
		"A file begins with the line -- case.toml --.\n\n" + sections,
		"```text\r\n-- overrides --\r\nlate app n1>n2 #1 = 1ms\r\n-- case.toml --\r\nversion = 1\r\n```\r\n\r\n</details>\r\n",
	} {
		if got := portable(text); got != sections {
			t.Errorf("%q becomes %q", text, got)
		}
	}
}

// The text of an issue says if the commit alone does not show the violation.
func TestAtCommit(t *testing.T) {
	const hash = "827a575631430123456789012345678901234567"
	for changed, want := range map[bool]string{
		false: " at commit 827a57563143",
		true:  " at commit 827a57563143 with the same uncommitted changes",
	} {
		if got := atCommit(origin.Origin{Changed: changed, Commit: hash}); got != want {
			t.Errorf("%v: %q", changed, got)
		}
	}
	if got := atCommit(origin.Origin{}); got != "" {
		t.Errorf("without a commit: %q", got)
	}
}
