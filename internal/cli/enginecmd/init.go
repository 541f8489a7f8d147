package enginecmd

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/cli/subject"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/tools/campaign"
	"raftsim/sim"
)

// start has the files that init cluster writes, each with the suffix .txt. Its folder simclient is a copy
// of that module, which a user's go command cannot fetch. A test keeps the copy current.
//
//go:embed start
var start embed.FS

// ownFile is the cluster.toml for the user's own server. Its verbs stand for the key and the name of the program, a comment,
// and the key leads.
//
//go:embed own.toml.txt
var ownFile string

// addInitCluster adds the subcommand cluster to the command init.
func addInitCluster(parent *cobra.Command) {
	parent.Short = "Write a cluster.toml for your servers, or the jobs for CI"
	parent.Long = "init cluster writes a cluster.toml, for your server or for a sample.\n\n" + strings.Replace(parent.Long, "Write", "init ci writes", 1)
	var sample bool
	var binary, language, model string
	cmd := &cobra.Command{
		Use:   "cluster [FOLDER]",
		Short: "Write a cluster.toml for your server, or for a sample",
		Long: `Write a cluster.toml into FOLDER or the current folder. If a module has main
packages there, the file names the likeliest server, and has clients for HTTP.
Otherwise it names a sample server and a Go client, which run as they are.
Both are in the module sim, which the command writes in either case.
With --client python, the file names the client sim/client.py.
With --model queue, it is for your own queue, and never for the sample.
It also writes cluster.schema.json for your editor. It overwrites no file.`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return errors.New("init cluster takes at most one argument, the folder for cluster.toml and sim/")
			}
			return nil
		},
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := refuseInherited(cmd, cmd.CommandPath()); err != nil {
				return err
			}
			folder := cmp.Or(strings.Join(args, ""), ".")
			withOwn, withSample := writeOwn, initSample
			if language == "python" {
				withOwn, withSample = writeOwnWithPython, initSampleWithPython
			} else if language != "go" {
				return fmt.Errorf("--client %q: must be go or python; for other languages, see docs/reference/client-messages.md of raftsim", language)
			}
			switch {
			case model == "queue" && !sample:
				withOwn = forQueue(withOwn)
				withSample = func(cmd *cobra.Command, folder string) error { return initOwn(cmd, folder, []string{"."}, withOwn) }
			case model != "kv":
				return fmt.Errorf("--model %q: must be kv, or queue without --sample; for another model, edit [workload] in the file", model)
			}
			if cmd.Flags().Changed("binary") {
				return initBinary(cmd, folder, binary, withOwn)
			}
			if mains := mainPackages(folder); len(mains) > 0 && !sample {
				return initOwn(cmd, folder, mains, withOwn)
			}
			return withSample(cmd, folder)
		},
	}
	cmd.Flags().BoolVar(&sample, "sample", false, "name the sample server, also in a module with a main package")
	cmd.Flags().StringVar(&binary, "binary", "", "name this `PROGRAM`, a server that is not written in Go")
	cmd.Flags().StringVar(&language, "client", "go", "the `LANGUAGE` of the client in sim: go or python")
	cmd.Flags().StringVar(&model, "model", "kv", "the `MODEL` of your server: kv or queue")
	cmd.MarkFlagsMutuallyExclusive("sample", "binary")
	parent.Root().PersistentFlags().VisitAll(func(f *pflag.Flag) {
		refused := *f
		refused.Hidden = true
		cmd.Flags().AddFlag(&refused)
	})
	parent.AddCommand(cmd)
}

// initSample writes a cluster that runs, for the user to change.
func initSample(cmd *cobra.Command, folder string) error {
	file, module := filepath.Join(folder, clusterfile.FileName), filepath.Join(folder, "sim")
	if err := cmp.Or(mustBeNew(file), mustBeNew(module)); err != nil {
		return err
	}
	if err := copyStart("start", folder); err != nil {
		return err
	}
	if err := writeSchema(folder); err != nil {
		return err
	}
	return announceSample(cmd, folder)
}

func announceSample(cmd *cobra.Command, folder string) error {
	file, module := filepath.Join(folder, clusterfile.FileName), filepath.Join(folder, "sim")
	_, err := fmt.Fprintf(cmd.OutOrStdout(), `wrote %s, and a server and a client in %s. Run them:

  %s --cluster %s campaign mixed --seeds 1-20

For your own server, run init cluster in the root of its module.
`, file, module, cmd.Root().Annotations[subject.Program], campaign.Quoted(folder))
	return err
}

// ownWriter is writeOwn or writeOwnWithPython.
type ownWriter func(cmd *cobra.Command, folder, server string, content []byte) error

// initOwn writes a file for the first of some main packages.
func initOwn(cmd *cobra.Command, folder string, mains []string, write ownWriter) error {
	const mostOthers = 5
	others := ""
	if len(mains) > 1 {
		others = " # CHANGE if the server is another one: " + sim.Printable(strings.Join(mains[1:min(len(mains), 1+mostOthers)], " "))
	}
	leads := leadsLines(filepath.Join(folder, mains[0]))
	return write(cmd, folder, mains[0], fmt.Appendf(nil, ownFile, "package", mains[0], others, leads))
}

// writeOwn writes the file for a server of the user. It also writes the module sim: other protocols than HTTP, gRPC and
// Redis need its client, and scripts of users rely on it.
func writeOwn(cmd *cobra.Command, folder, server string, content []byte) error {
	file, module := filepath.Join(folder, clusterfile.FileName), filepath.Join(folder, "sim")
	if err := mustBeNew(file); err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return err
	}
	if err := os.WriteFile(file, content, 0o666); err != nil {
		return err
	}
	err := writeSchema(folder)
	if err != nil {
		return err
	}
	if server == "." {
		server = "in the same folder"
	}
	text := fmt.Sprintf("wrote %s with the server %s\nChange the lines that say CHANGE, and then try a run without faults:\n\n  %s --cluster %s run calm\n",
		file, server, cmd.Root().Annotations[subject.Program], campaign.Quoted(folder))
	if mustBeNew(module) == nil {
		if err := copyStart("start/sim", module); err != nil {
			return err
		}
		if err := writeWorkspace(folder, module); err != nil {
			return err
		}
		text += fmt.Sprintf("\n%s has a Go client for other protocols than HTTP, gRPC and Redis. If you need none, delete it.\n", module)
	}
	_, err = fmt.Fprint(cmd.OutOrStdout(), text)
	return err
}

// writeSchema writes the file that the first line of cluster.toml names, unless the folder has one.
func writeSchema(folder string) error {
	path := filepath.Join(folder, clusterfile.SchemaName)
	if mustBeNew(path) != nil {
		return nil
	}
	return os.WriteFile(path, clusterfile.Schema(nemesis.FaultNames()), 0o666)
}

// versionOfSim is the version of Go in the go.mod of the module sim.
const versionOfSim = "1.27"

var goLine = regexp.MustCompile(`(?m)^go\s+(\S+)`)

// writeWorkspace lets the client in the folder sim import the module of the server, with that module's dependencies.
func writeWorkspace(folder, sim string) error {
	up := ".."
	for _, above := range foldersAbove(filepath.Join(folder, "go.mod")) {
		if text, err := os.ReadFile(filepath.Join(above, "go.mod")); err == nil {
			needed := versionOfSim
			if match := goLine.FindSubmatch(text); match != nil && version.Compare("go"+string(match[1]), "go"+needed) > 0 {
				needed = string(match[1])
			}
			work := fmt.Sprintf("// With this file, the client can import the packages of the server.\ngo %s\n\nuse (\n\t.\n\t%s\n)\n", needed, up)
			return os.WriteFile(filepath.Join(sim, "go.work"), []byte(work), 0o666)
		}
		up += "/.."
	}
	return nil
}

func mustBeNew(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s exists: name another folder, like init cluster ./simulation", path)
	}
	return nil
}

// copyStart writes the files below a folder of start.
func copyStart(from, to string) error {
	return fs.WalkDir(start, from, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		path := filepath.Join(to, strings.TrimSuffix(strings.TrimPrefix(name, from), ".txt"))
		if entry.IsDir() {
			return os.MkdirAll(path, 0o777)
		}
		content, _ := start.ReadFile(name)
		return os.WriteFile(path, content, 0o666)
	})
}
