package main

import (
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/scenarios/campaign"
)

// start has the files that init cluster writes, each with the suffix .txt. Its folder simclient is a copy
// of that module, which a user's go command cannot fetch. A test keeps the copy current.
//
//go:embed start
var start embed.FS

const initUsage = "init cluster takes at most one argument, the folder for cluster.toml and sim/; without it, that is the current one"

// initCluster writes a cluster that runs, for the user to change. It overwrites nothing.
func initCluster(arguments []string, out io.Writer) error {
	folder, flag := ".", ""
	switch {
	case len(arguments) == 1 && (arguments[0] == "--help" || arguments[0] == "-h"):
		_, err := fmt.Fprintln(out, initUsage)
		return err
	case len(arguments) > 1, len(arguments) == 1 && strings.HasPrefix(arguments[0], "-"):
		return errors.New(initUsage)
	case len(arguments) == 1:
		folder, flag = arguments[0], " --cluster "+campaign.Quoted(arguments[0])
	}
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
	_, err = fmt.Fprintf(out, `wrote %s, and a server and a client in %s. Run them:

  simrun-hosted%s campaign mixed --seeds 1-20

Then name your own server in cluster.toml, and let sim/client/main.go use its client library.
`, filepath.Join(folder, "cluster.toml"), filepath.Join(folder, "sim"), flag)
	return err
}

// checkInit refuses the arguments of an init that is not for CI, and jobs for a program that does not exist.
func (s subject) checkInit(arguments []string) error {
	if !slices.Contains(arguments, "ci") {
		return errors.New("init needs cluster or ci, like init cluster ./simulation or init ci github")
	}
	files, _ := os.ReadDir(s.program)
	if s.program != "" && !slices.ContainsFunc(files, func(f fs.DirEntry) bool { return strings.HasSuffix(f.Name(), ".go") }) {
		return fmt.Errorf("the folder %s has no Go files: name the subject of the jobs with --program FOLDER or --cluster FILE", s.program)
	}
	return nil
}
