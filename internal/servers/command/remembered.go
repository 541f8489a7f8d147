package command

import (
	"fmt"
	"maps"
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

// findCluster returns the cluster.toml for a seed file, or "". It tries the path that the file remembers, and then
// the name cluster.toml. Each may begin at the current folder, or else at a folder above the file.
func findCluster(seedFile, remembered string) string {
	if filepath.IsAbs(remembered) && isCluster(remembered) {
		return remembered
	}
	folders := append([]string{"."}, foldersAbove(seedFile)...)
	for _, name := range [...]string{remembered, cluster.FileName} {
		for _, folder := range folders {
			if path := filepath.Join(folder, name); name != "" && isCluster(path) {
				return path
			}
		}
	}
	return ""
}

// isCluster reports whether a path is a file, or a folder with a cluster.toml.
func isCluster(path string) bool {
	return isFile(path) || isFile(filepath.Join(path, cluster.FileName))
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
