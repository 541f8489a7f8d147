package programs

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/check/evidence"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
)

// Seed files remember these flags besides the Choices.
const (
	FlagCluster   = "--cluster"
	FlagServerArg = "--server-arg"
)

// LoadFile reads a cluster.toml, or that of a folder. Its error is a *scenarios.FileError.
func LoadFile(name string) (*clusterfile.File, error) { return clusterfile.Load(name, Faults()) }

// Faults has the names that a cluster.toml may use for faults.
func Faults() clusterfile.Faults {
	return clusterfile.Faults{Names: nemesis.FaultNames(), Check: nemesis.CheckFault}
}

// Open returns the system of a file with flags in the form of [Set.Flags].
func Open(path string, flags []string) (*Set, error) {
	paths := new(variables.Paths)
	file, err := LoadFile(paths.Follow(path))
	if err != nil {
		return nil, err
	}
	file.Paths = paths
	serverArgs, flags := TakeFlag(flags, FlagServerArg)
	choices, err := file.ParseChoices(flags)
	if err != nil {
		return nil, err
	}
	if err := file.Choose(choices); err != nil {
		return nil, err
	}
	return New(file, serverArgs...)
}

// Flags returns the flags that make the system from its file, each as FLAG=VALUE on one line.
func (s *Set) Flags() []string {
	flags := s.File.Flags()
	for _, argument := range s.ServerArgs {
		flags = append(flags, FlagLine(FlagServerArg, argument))
	}
	return flags
}

// Variables returns the variables of the user that the file and its flags give to the programs.
func (s *Set) Variables() []string {
	return append(s.File.Variables(), variables.Names(s.ServerArgs...)...)
}

// Masked returns Variables, and those of the paths that a binary sees: a file outside its folder keeps its absolute path.
func (s *Set) Masked() []string {
	names := s.Variables()
	for _, source := range s.File.Binaries() {
		for _, name := range append([]string{source.Binary}, source.Include...) {
			if !filepath.IsLocal(name) && !filepath.IsAbs(name) {
				whole, _ := filepath.Abs(filepath.Join(source.Dir, name)) // the build reports an error
				names = append(names, s.File.Paths.Names(whole)...)
			}
		}
	}
	return names
}

// Remembered returns all flags that a seed file has.
func (s *Set) Remembered() []string { return slices.Concat(s.pathFlag, s.Flags()) }

// Arguments returns the flags with which a command in the current folder makes the system, each as FLAG=VALUE. A value that
// FlagLine must quote leaves its flag without a value.
func (s *Set) Arguments() []string {
	all := s.Remembered()
	if s.pathFlag == nil {
		all = slices.Insert(all, 0, FlagCluster+"=.")
	}
	for i, line := range all {
		switch flag, value, _ := strings.Cut(line, "="); {
		case flag == clusterfile.FlagCheckout: // in Flags, it begins at the folder of the file
			all[i] = flag + "=" + s.File.Paths.Path(s.File.Choices[flag])
		case strings.HasPrefix(value, `"`):
			all[i] = flag
		}
	}
	return all
}

// ArgumentsAnywhere is Arguments for a command in any folder.
func (s *Set) ArgumentsAnywhere() []string {
	all := s.Arguments()
	for i, line := range all {
		flag, path, _ := strings.Cut(line, "=")
		if flag == FlagCluster {
			path = s.File.Path
		}
		if absolute, err := filepath.Abs(variables.ExpandPath(path)); err == nil && (flag == FlagCluster || flag == clusterfile.FlagCheckout) {
			all[i] = flag + "=" + s.File.Paths.Path(absolute)
		}
	}
	return all
}

// RememberPath makes the seed files of the system name its file by this path, unless that is ./cluster.toml. A path below
// the current folder becomes relative, so that it also holds on other machines. Any other becomes absolute.
func (s *Set) RememberPath(path string) {
	here, _ := filepath.Abs(".")
	path, _ = filepath.Abs(path)
	if below, err := filepath.Rel(here, path); err == nil && filepath.IsLocal(below) {
		path = below
	}
	if path != clusterfile.FileName {
		s.pathFlag = []string{FlagLine(FlagCluster, filepath.ToSlash(s.File.Paths.Path(path)))}
	}
	if s.File.Paths.HasValue(s.File.Path) {
		s.selected = subjectAt(path)
	}
}

// AddPlace makes the path a part of the subject if a variable has selected it. With another value, the same command tests
// another cluster, which may have the same module. Any end of the path fits, because a command can run in another folder.
func (s *Set) AddPlace(t *evidence.Tested) {
	if s.selected != "" {
		t.AddSubject(s.selected)
	}
	path, paths := s.File.Path, s.File.Paths
	if b, isBundled := s.supplier.(*Bundled); isBundled {
		path = b.Path // the variables of this machine have not selected it
	}
	end, _ := filepath.Abs(path) // without a working directory, nothing fits
	mayLackValue := !paths.HasValue(path)
	for end != "" && (mayLackValue || paths.HasValue(end)) {
		t.FitSubject(subjectAt(end))
		_, end, _ = strings.Cut(end, string(filepath.Separator))
	}
}

func subjectAt(path string) string {
	return fmt.Sprintf("at the path that a variable has selected (%.6x)", sha256.Sum256([]byte(path)))
}

// FlagLine returns FLAG=VALUE. It quotes a value as Go does, if a line of a seed file cannot keep it.
func FlagLine(flag, value string) string {
	if !clusterfile.FitsComment(value) || strings.HasPrefix(value, `"`) {
		value = strconv.Quote(value)
	}
	return flag + "=" + value
}

// TakeFlag returns the values of one flag among results of FlagLine, and the other lines.
func TakeFlag(lines []string, flag string) (values, rest []string) {
	for _, line := range lines {
		value, ok := strings.CutPrefix(line, flag+"=")
		if !ok {
			rest = append(rest, line)
			continue
		}
		if unquoted, err := strconv.Unquote(value); err == nil && value[0] == '"' {
			value = unquoted
		}
		values = append(values, value)
	}
	return values, rest
}
