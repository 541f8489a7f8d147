package showcmd

import "github.com/spf13/cobra"

// exportFolder replaces exportfolder.go, because a page has no disk.
func (*app) exportFolder(*cobra.Command, string, *exportFlags) error { return nil }
