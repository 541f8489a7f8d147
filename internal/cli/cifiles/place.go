package cifiles

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/run/variables"
	"raftsim/internal/tools/campaign"
)

// Program is the command that the jobs build and run.
type Program struct {
	Name    string
	Package string // the import path of its main package
	Module  string // the path of the module of that package
	Go      string // the version, like 1.26.8
	// Each command needs these arguments.
	Arguments []string
	Paths     *variables.Paths // of those
	// Source is the URL of a git repository of raftsim. If it is set, the jobs build Package there, at
	// Commit or else at the default branch.
	Source, Commit string
}

// place says where a program is in its repository.
type place struct {
	root    string // the top folder of the repository
	current string // the folder in which the program runs
	folder  string // the same from root, with slashes
	build   string // the commands that build the program
	call    string // the command that starts it
	module  string // the folder of the go.mod that builds it, from current
	outside []replacement
	modules []*module // all of the repository
}

// locate finds the repository around a folder, and its modules. Without a
// repository, the folder is the top.
func locate(folder string, program Program) (*place, error) {
	current, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	p := &place{root: current, current: current}
	for at := current; ; at = filepath.Dir(at) {
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
			p.root = at
			break
		} else if at == filepath.Dir(at) {
			break
		}
	}
	p.folder = relative(p.root, current)
	if strings.ContainsAny(p.folder, "\"\\$*?[]!#\n") {
		return nil, fmt.Errorf("folder %q: CI engines read some of its characters as patterns or variables: run the command in another folder", p.folder)
	}
	if err := p.findCall(program); err != nil {
		return nil, err
	}
	return p, p.walk(func(name string) {
		if filepath.Base(name) != "go.mod" {
			return
		}
		if m, err := readModule(name); err == nil {
			p.modules = append(p.modules, m)
		}
	})
}

// walk visits the files of the repository, without those of its dependencies.
func (p *place) walk(visit func(name string)) error {
	return filepath.WalkDir(p.root, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrPermission):
		case err != nil:
			return err
		case !entry.IsDir():
			visit(name)
		case name != p.root && slices.Contains([]string{".git", "simrun-ci", "vendor", "node_modules"}, entry.Name()):
			return fs.SkipDir
		}
		return nil
	})
}

// raftsimFolders returns the folders with the source of raftsim.
func (p *place) raftsimFolders() (all []string) {
	for _, m := range p.modules {
		if m.path == "raftsim" {
			all = append(all, m.folder)
		}
	}
	return all
}

func (p *place) isOfRaftsim(file string) bool {
	return slices.ContainsFunc(p.raftsimFolders(), func(folder string) bool { return filepath.IsLocal(relative(folder, file)) })
}

// foreignSeeds returns a pattern for the paths of seed files that are not tests of this repository: those of stores, of
// dependencies, and of raftsim's examples.
func (p *place) foreignSeeds() string {
	pattern := `(^|/)(nights/night-[^/]*|simrun-ci|simrun-out|vendor|node_modules)/`
	for _, folder := range p.raftsimFolders() {
		pattern += "|^" + regexp.QuoteMeta(strings.TrimPrefix(relative(p.root, folder)+"/", "./"))
	}
	return pattern
}

func (p *place) findBuild(program Program) error {
	if program.Source != "" {
		return p.buildFromSource(program)
	}
	return p.buildInModule(program)
}

func relative(from, to string) string {
	name, err := filepath.Rel(from, to)
	if err != nil {
		name = to
	}
	return filepath.ToSlash(name)
}

// shown returns the name of a file of the repository from the current folder.
func (p *place) shown(name string) string { return relative(p.current, filepath.Join(p.root, name)) }

// contains reports whether a path, which may be relative to a folder, is in the repository.
func (p *place) contains(folder, name string) bool {
	if !filepath.IsAbs(name) {
		name = filepath.Join(folder, name)
	}
	return filepath.IsLocal(relative(p.root, name))
}

func (p *place) findCall(program Program) error {
	words := []string{`"$program"`}
	for _, argument := range program.Arguments {
		if !strings.HasPrefix(argument, "-") && !p.contains(p.current, argument) {
			return fmt.Errorf("%s is outside of %s, so a job would not have it: run the command in the repository that has it", argument, p.root)
		} else if filepath.IsAbs(argument) {
			argument = "./" + relative(p.current, argument)
		}
		if plain := campaign.Quoted("x" + argument); plain != "x"+argument { // Quoted would also quote a plain flag
			argument = campaign.Quoted(argument)
		}
		words = append(words, argument)
	}
	p.call = program.Paths.Text(strings.Join(words, " "))
	return nil
}

func (p *place) buildFromSource(program Program) error {
	module, ours := strings.CutPrefix(program.Module+"/", "raftsim/")
	if !ours {
		return fmt.Errorf("--source is only for the programs of raftsim: the jobs build %s in your repository", program.Package)
	}
	p.build = fmt.Sprintf(`	rm -rf simrun-ci/raftsim
	git clone --quiet --no-checkout -- %s simrun-ci/raftsim
	git -C simrun-ci/raftsim checkout --quiet %s
	go build -C simrun-ci/raftsim/%s -o "$PWD/$program" %s`, variables.ForShell(campaign.Quoted(program.Source)), cmp.Or(program.Commit, "HEAD"), module, program.Package)
	return nil
}

// buildInModule selects the module of the program, or else one that requires it. Among several, it
// takes the one nearest to the current folder.
func (p *place) buildInModule(program Program) error {
	var best *module
	rank := func(m *module) int {
		steps := strings.Count(relative(p.current, filepath.Join(m.folder, "go.mod")), "/")
		if m.path != program.Module {
			steps += 1000
		}
		return steps
	}
	for _, m := range p.modules {
		builds := m.path == program.Module || slices.Contains(m.requires, program.Module)
		if builds && (best == nil || rank(m) < rank(best)) {
			best = m
		}
	}
	switch {
	case best == nil && strings.HasPrefix(program.Module+"/", "raftsim/"):
		return fmt.Errorf("the jobs must build %s, but no go.mod in %s requires %s: add --source URL, the git repository of raftsim", program.Name, p.root, program.Module)
	case best == nil:
		return fmt.Errorf("%s has no go.mod of the module %s: run the command in the repository of %s", p.root, program.Module, program.Name)
	}
	p.build = fmt.Sprintf(`	go build -C %s -o "$PWD/$program" %s`, campaign.Quoted(relative(p.current, best.folder)), campaign.Quoted(program.Package))
	p.module = relative(p.current, best.folder)
	if _, err := os.Stat(filepath.Join(best.folder, "vendor", "modules.txt")); err == nil {
		return nil // the repository has a copy of each module
	}
	for _, r := range best.replaced {
		if filepath.IsAbs(r.folder) || !p.contains(best.folder, r.folder) {
			p.outside = append(p.outside, r)
		}
	}
	return nil
}

// outsideAdvice says how to mend the replacements that a job would not have, or is "".
func (p *place) outsideAdvice() string {
	if len(p.outside) == 0 {
		return ""
	}
	text, commands, in := "", "", ""
	if p.module != "." {
		in = " -C " + campaign.Quoted(p.module)
	}
	for _, r := range p.outside {
		text += fmt.Sprintf("A job cannot build this yet: %s takes a module from %s,\nwhich is outside of the repository.\n",
			path.Join(p.module, "go.mod"), r.folder)
		remote := "git.example.com/team/REPOSITORY.git"
		if name, _, _ := strings.Cut(r.module, "@"); strings.HasPrefix(name+"/", "raftsim/") {
			remote = "git.example.com/team/raftsim.git" + strings.TrimPrefix(name, "raftsim")
		}
		commands += fmt.Sprintf("  go%s mod edit -replace %s=%s@VERSION\n", in, campaign.Quoted(r.module), remote)
	}
	return fmt.Sprintf("%sTake it from your git server. VERSION is a tag, a branch or a commit:\n\n%s  go%s mod tidy\n\nOr commit the copy that go%[3]s mod vendor makes.\n\n", text, commands, in)
}

// replacement is a line of a go.mod that takes a module, maybe with @version, from a folder.
type replacement struct{ module, folder string }

// module is a go.mod.
type module struct {
	folder, path string
	requires     []string
	replaced     []replacement
}

func readModule(name string) (*module, error) {
	text, err := os.ReadFile(name)
	m := &module{folder: filepath.Dir(name)}
	block := ""
	for line := range strings.Lines(strings.ReplaceAll(string(text), `"`, "")) {
		line, _, _ = strings.Cut(line, "//")
		words := strings.Fields(block + " " + line)
		from, target, _ := strings.Cut(line, "=>")
		switch target = strings.TrimSpace(target); {
		case len(words) < 2:
		case words[1] == "(":
			block = words[0]
		case words[1] == ")":
			block = ""
		case words[0] == "module":
			m.path = words[1]
		case words[0] == "require":
			m.requires = append(m.requires, words[1])
		case strings.HasPrefix(target, ".") || filepath.IsAbs(target):
			m.replaced = append(m.replaced, replacement{strings.Join(strings.Fields(strings.TrimPrefix(strings.TrimSpace(block+" "+from), "replace")), "@"), target})
		}
	}
	return m, err
}
