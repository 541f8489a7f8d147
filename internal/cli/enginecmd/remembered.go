package enginecmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/cli/subject"
	"raftsim/internal/run/seedflags"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
	"raftsim/sim"
)

// remembered has the flags that a seed file remembers.
type remembered struct {
	file, text string
	cluster    string // as the command that wrote the file had it, or ""
	serverArgs []string
	others     []string // for clusterfile.Choices
}

func (s *source) readRemembered(r subject.Request) (m remembered, err error) {
	if !r.RealServers {
		return m, nil
	}
	m.file = r.SeedFile
	m.text, err = scenarios.DecodeText(r.SeedFile, r.SeedText)
	paths, rest := programs.TakeFlag(seedflags.Read(m.text), programs.FlagCluster)
	if len(paths) > 0 {
		m.cluster = s.paths.Follow(filepath.FromSlash(paths[0]))
	}
	m.serverArgs, m.others = programs.TakeFlag(rest, programs.FlagServerArg)
	return m, err
}

// choices returns the choices of the seed file.
func (m *remembered) choices(file *clusterfile.File) (clusterfile.Choices, error) {
	all := make(clusterfile.Choices)
	for _, flag := range m.others {
		one, err := file.ParseChoices([]string{flag})
		if err != nil {
			return nil, m.refuse(flag, err)
		}
		maps.Copy(all, one)
	}
	return all, nil
}

// refuse returns an error with the line of a flag.
func (m *remembered) refuse(flag string, err error) error {
	line := 1 + slices.IndexFunc(strings.Split(m.text, "\n"), func(line string) bool {
		return slices.Equal(seedflags.Read("-- case.toml --\n"+line), []string{flag})
	})
	return &scenarios.FileError{File: m.file, Line: line, Problem: sim.Printable(err.Error())}
}

// checkVariables refuses a variable that is not set. If the seed file has asked for it, the error has that line.
func (m *remembered) checkVariables(names []string) error {
	for _, name := range names {
		err := variables.Check(name)
		if err == nil {
			continue
		}
		for _, flag := range seedflags.Read(m.text) {
			if flag == "--env="+name || slices.Contains(variables.Names(flag), name) {
				return m.refuse(flag, err)
			}
		}
		return err
	}
	return nil
}

// choose changes a file as the command says, and as the seed file says where the command does not.
func (m *remembered) choose(file *clusterfile.File, given clusterfile.Choices) error {
	if m.file == "" {
		return file.Choose(given)
	}
	own, err := m.choices(file)
	if err != nil {
		return err
	}
	all := given.Over(context.Background(), own, file)
	err = file.Choose(all)
	if err != nil && len(all) > len(given) {
		return fmt.Errorf("with the flags that %s remembers: %w", m.file, err)
	}
	return err
}

// undoneBy reports whether the values of --server-arg only remove those of the seed file.
func (m *remembered) undoneBy(given []string) bool {
	return m.file != "" && slices.Equal(given, []string{clusterfile.AsInFile})
}

// findCluster returns the cluster.toml of the seed file. The path that the file remembers, or else the name cluster.toml, may
// begin at the current folder or at a folder above the file. A run with the servers of another project could pass by
// mistake. So if both lead to a file, they must agree, unless the current folder is the default.
func (m *remembered) findCluster() (string, error) {
	name := cmp.Or(m.cluster, clusterfile.FileName)
	above := ""
	for _, folder := range foldersAbove(m.file) {
		if path := filepath.Join(folder, name); above == "" && isFile(path) {
			above = path
		}
	}
	var problem string
	switch {
	case isFile(name) && (above == "" || sameFile(name, above)):
		return name, nil
	case isFile(name):
		problem = fmt.Sprintf("the file can be for the servers of %s or of %s: name one with --cluster", name, above)
	case above != "":
		return above, nil
	default:
		problem = fmt.Sprintf("the file is for real servers, and there is no %s here or above it: name their file with --cluster", name)
	}
	return "", &scenarios.FileError{File: m.file, Problem: sim.Printable(problem)}
}

func sameFile(a, b string) bool {
	first, _ := os.Stat(a)
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// foldersAbove returns the folders that contain a file, the nearest first. They are relative if its path is.
func foldersAbove(path string) (folders []string) {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	for folder := filepath.Dir(path); ; folder = filepath.Join(folder, "..") {
		folders = append(folders, folder)
		whole, err := filepath.Abs(folder)
		if err != nil || whole == filepath.Dir(whole) {
			return folders
		}
	}
}
