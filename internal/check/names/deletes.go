package names

// This file names the reads of a value that an acknowledged delete had removed.

import "raftsim/checker"

// DeletedKey is the mark of such a read. It says nothing of restarts, so a smaller case need not keep them.
const DeletedKey = "a deleted key came back"

// RenameByDelete gives that mark to a violation that has it as its headline.
func RenameByDelete(v *checker.Violation) {
	if v.Parts.Headline == DeletedKey {
		Rename(v, Commit6f751d4e, DeletedKey)
	}
}

// VersionBefore returns the last version of the names in which a finding had its Past.Before.
func VersionBefore(name string) int {
	if _, mark := checker.SplitIdentity(checker.WithoutClock(name)); mark == DeletedKey {
		return releases[Commit6f751d4e].version
	}
	return lastWithoutCauses
}
