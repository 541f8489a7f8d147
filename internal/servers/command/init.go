package command

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/subject"
	"raftsim/scenarios/campaign"
)

// start has the files that init cluster writes, each with the suffix .txt. Its folder simclient is a copy
// of that module, which a user's go command cannot fetch. A test keeps the copy current.
//
//go:embed start
var start embed.FS

// addInitCluster adds the subcommand cluster to the command init.
func addInitCluster(parent *cobra.Command) {
	parent.Short = "Write a cluster.toml for your servers, or the jobs for CI"
	parent.Long = "init cluster writes a cluster.toml, with a small server and a client.\n\n" + strings.Replace(parent.Long, "Write", "init ci writes", 1)
	parent.AddCommand(&cobra.Command{
		Use:   "cluster [FOLDER]",
		Short: "Write a cluster.toml with a small server and a client",
		Long: `Write a cluster.toml, and a module sim with a small server and a client, into
FOLDER or the current folder. They run as they are. The command overwrites
no file.`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return errors.New("init cluster takes at most one argument, the folder for cluster.toml and sim/")
			}
			return nil
		},
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := refuseInherited(cmd); err != nil {
				return err
			}
			return initCluster(cmd, cmp.Or(strings.Join(args, ""), "."))
		},
	})
}

// initCluster writes a cluster that runs, for the user to change.
func initCluster(cmd *cobra.Command, folder string) error {
	for _, name := range []string{"cluster.toml", "sim"} {
		if _, err := os.Lstat(filepath.Join(folder, name)); err == nil {
			return fmt.Errorf("%s exists: name another folder, like init cluster ./simulation", filepath.Join(folder, name))
		}
	}
	err := fs.WalkDir(start, "start", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		path := filepath.Join(folder, strings.TrimSuffix(strings.TrimPrefix(name, "start"), ".txt"))
		if entry.IsDir() {
			return os.MkdirAll(path, 0o777)
		}
		content, _ := start.ReadFile(name)
		return os.WriteFile(path, content, 0o666)
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), `wrote %s, and a server and a client in %s. Run them:

  %s --cluster %s campaign mixed --seeds 1-20

Then name your own server in cluster.toml, and let sim/client/main.go use its client library.
`, filepath.Join(folder, "cluster.toml"), filepath.Join(folder, "sim"), cmd.Root().Annotations[subject.Program], campaign.Quoted(folder))
	return err
}
