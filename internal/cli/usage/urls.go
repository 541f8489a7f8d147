package usage

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// urlScheme needs two letters, because one is a drive of Windows.
var urlScheme = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+._-]+://`)

// RefuseURLs refuses a URL in place of a file or folder. It would become a local folder, and vanish with its worker.
func RefuseURLs(cmd *cobra.Command, args []string) (err error) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if isPath(f) {
			err = cmp.Or(err, refuseURL("--"+f.Name, f.Value.String()))
		}
	})
	if cmd.DisableFlagParsing { // args has values of any flags
		return err
	}
	for _, arg := range args {
		err = cmp.Or(err, refuseURL(cmd.Name(), arg))
	}
	return err
}

// isPath reports whether the help of a flag calls its value a file or a folder.
func isPath(f *pflag.Flag) bool {
	what, _ := pflag.UnquoteUsage(f)
	return f.Name == "out" || slices.Contains([]string{"file", "folder", "dir"}, strings.ToLower(what))
}

// refuseURL prints only the scheme, because the rest can have a password.
func refuseURL(taker, path string) error {
	if scheme := urlScheme.FindString(path); scheme != "" {
		return fmt.Errorf("%s %s...: must be a local path, not a URL: copy to and from object storage with rclone, "+
			"like rclone copy FOLDER REMOTE:BUCKET", taker, scheme)
	}
	return nil
}
