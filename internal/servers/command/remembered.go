package command

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/seedflags"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/subject"
	"raftsim/scenarios"
	"raftsim/sim"
)

// remembered has the flags that a seed file remembers.
type remembered struct {
	file, text string
	cluster    string // as the command that wrote the file had it, or ""
	serverArgs []string
	others     []string // for cluster.Choices
}

func readRemembered(r subject.Request) (m remembered, err error) {
	if !r.RealServers {
		return m, nil
	}
	m.file = r.SeedFile
	m.text, err = scenarios.DecodeText(r.SeedFile, r.SeedText)
	paths, rest := cluster.TakeFlag(seedflags.Read(m.text), cluster.FlagCluster)
	if len(paths) > 0 {
		m.cluster = filepath.FromSlash(paths[0])
	}
	m.serverArgs, m.others = cluster.TakeFlag(rest, cluster.FlagServerArg)
	return m, err
}

// choices returns the choices of the seed file.
func (m *remembered) choices(file *cluster.File) (cluster.Choices, error) {
	all := make(cluster.Choices)
	for _, flag := range m.others {
		one, err := file.ParseChoices([]string{flag})
		if err != nil {
			line := 1 + slices.IndexFunc(strings.Split(m.text, "\n"), func(line string) bool {
				return slices.Equal(seedflags.Read("-- case.toml --\n"+line), []string{flag})
			})
			return nil, &scenarios.FileError{File: m.file, Line: line, Problem: sim.Printable(err.Error())}
		}
		maps.Copy(all, one)
	}
	return all, nil
}

// choose changes a file as the command says, and as the seed file says where the command does not.
func (m *remembered) choose(file *cluster.File, given cluster.Choices) error {
	own, err := m.choices(file)
	if err != nil {
		return err
	}
	all := given.Over(own)
	err = file.Choose(all)
	if err != nil && len(all) > len(given) {
		return fmt.Errorf("with the flags that %s remembers: %w", m.file, err)
	}
	return err
}

// argumentsUnder returns the arguments for the servers. Those of the command replace those of the seed file.
func (m *remembered) argumentsUnder(given []string) []string {
	switch {
	case given == nil:
		return m.serverArgs
	case m.file != "" && slices.Equal(given, []string{cluster.AsInFile}):
		return nil
	}
	return given
}

// findClusters returns the cluster.toml that a seed file means if its path begins at the current folder, and the nearest
// one if it begins at a folder above the file. Each may be "". It tries the path that the file remembers, and then the name
// cluster.toml.
func findClusters(seedFile, remembered string) (here, above string) {
	for _, name := range [...]string{remembered, cluster.FileName} {
		if isFile(name) {
			here = name
		}
		for _, folder := range foldersAbove(seedFile) {
			if path := filepath.Join(folder, name); above == "" && isFile(path) {
				above = path
			}
		}
		if here != "" || above != "" {
			break
		}
	}
	return here, above
}

// clusterOf returns the cluster.toml for a seed file, or "". A run with the servers of another project could pass by mistake,
// so it refuses a choice between two files, unless the current folder is the default.
func clusterOf(seedFile, remembered string, hereIsDefault bool) (string, error) {
	here, above := findClusters(seedFile, remembered)
	if here == "" || above == "" || hereIsDefault || sameFile(here, above) {
		return cmp.Or(here, above), nil
	}
	problem := fmt.Sprintf("the file can be for the servers of %s or of %s: name one with --cluster", here, above)
	return "", &scenarios.FileError{File: seedFile, Problem: sim.Printable(problem)}
}

func sameFile(a, b string) bool {
	first, _ := os.Stat(a)
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// foldersAbove returns the folders that contain a file, the nearest first. They are relative if its path is.
func foldersAbove(path string) (folders []string) {
	for folder := filepath.Dir(path); ; folder = filepath.Join(folder, "..") {
		folders = append(folders, folder)
		whole, err := filepath.Abs(folder)
		if err != nil || whole == filepath.Dir(whole) {
			return folders
		}
	}
}
