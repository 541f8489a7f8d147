package pagetest

import (
	"path/filepath"
	"slices"
)

// removed has the commands, flags and packages that the manual of the last release shows, and that are gone. upgrading.md has a
// step for each. Any other loss fails the stage released of .ci/run.
var removed = []string{
	"mutants", "--auto", "powerloss",
	"--carry-over",
	"simrun-hosted", "--program", "guest",
}

// MayShowRemoved reports whether a word is a removed one, and the page may show it: a page of the release, or the steps of an upgrade.
func MayShowRemoved(page, word string) bool {
	isAboutRelease := Released() != "" || filepath.Base(page) == "upgrading.md"
	return isAboutRelease && slices.Contains(removed, word)
}
