package enginecmd

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/subject"
	"raftsim/internal/engine/build"
	"raftsim/internal/servers/cluster"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/programs"
	"raftsim/scenarios"
)

// openedCluster is a cluster.toml with the flags of a command and of a seed file.
type openedCluster struct {
	path       string // as the user has named it
	shownPath  string // of the file, for reports
	file       *clusterfile.File
	serverArgs []string // of --server-arg, or of the seed file
	asked      []string // the flags that made the system, before Compile settled their versions
	system     *cluster.System
	catalogue  *scenarios.Catalogue
	compiled   bool
	failure    error // of the compilation
}

// openCluster returns the subject for a cluster.toml. Seed files with the same flags share its programs.
func (s *source) openCluster(r subject.Request, path string, m remembered) (*subject.Subject, error) {
	c, err := s.load(path, m)
	if err != nil {
		return nil, err
	}
	same := slices.IndexFunc(s.opened, func(other *openedCluster) bool {
		return (s.bundled != nil || sameFile(other.file.Path, c.file.Path)) && slices.Equal(other.asked, c.asked)
	})
	if same < 0 {
		s.opened = append(s.opened, c)
	} else {
		c = s.opened[same]
	}
	if r.Runs && !c.compiled {
		if err := c.checkVariables(m); err != nil {
			return nil, err
		}
		if r.RealServers {
			c.system.PreferProgramsOf(m.text)
		}
		c.compiled, c.failure = true, s.compile(r, c)
	}
	if c.failure != nil {
		return nil, c.failure
	}
	call := subject.Call{GoScenarios: c.goScenarios, Rebuild: c.rebuild}
	if s.bundled != nil {
		call.Arguments = s.bundle.Arguments()
	} else {
		call.Arguments = []string{programs.FlagCluster, path}
	}
	call.Arguments = append(append(call.Arguments, c.flags()...), s.cover.arguments()...)
	setup := clusterSetup{system: c.system, unchecked: s.cover.profile != "" || s.omitted.Checks}
	return &subject.Subject{Catalogue: c.catalogue, Call: call, Name: c.name(), Setup: setup, Needs: c.needs(), Omitted: s.omitted}, nil
}

func (s *source) load(path string, m remembered) (c *openedCluster, err error) {
	c = &openedCluster{path: path, serverArgs: s.serverArgs}
	if s.bundled != nil {
		c.file, err = s.loadBundled(&m)
	} else {
		c.file, err = programs.LoadFile(path)
	}
	if err != nil {
		return nil, err
	}
	c.file.Paths, c.shownPath = s.paths, s.paths.Path(c.file.Path)
	if s.bundled != nil {
		c.shownPath = s.bundled.Path
	}
	from := programs.FlagServerArg
	if s.serverArgs == nil {
		c.serverArgs, from = m.serverArgs, m.file+": "+from
	}
	arguments := c.serverArgs
	if m.undoneBy(s.serverArgs) {
		arguments = nil
	}
	if err := m.choose(c.file, s.choices); err != nil {
		return nil, err
	}
	set, err := programs.New(c.file, arguments...)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", from, err)
	}
	c.system = cluster.NewSystem(set)
	c.asked = c.system.Flags()
	if s.bundled != nil {
		err = c.system.Use(s.bundled)
	} else if s.cluster == "" && m.cluster != "" && path != clusterfile.FileName {
		c.system.RememberPath(m.cluster) // so a smaller case finds it from the same folders
	} else {
		c.system.RememberPath(c.file.Path)
	}
	if err != nil {
		return nil, err
	}
	c.catalogue, err = scenarios.NewCatalogue(c.system.Scenarios()...)
	return c, err
}

// checkVariables refuses a variable that is not set, with the line that needs it.
func (c *openedCluster) checkVariables(m remembered) error {
	if err := c.file.CheckVariables(); err != nil {
		return err
	}
	return m.checkVariables(c.system.Variables())
}

// compile builds the programs, and says where the runs may differ from what the flags suggest.
func (s *source) compile(r subject.Request, c *openedCluster) error {
	if len(s.compiled) > 0 && (s.cover.profile != "" || s.debug.place != "") {
		return fmt.Errorf("%s remembers other flags than the files before it, such as the version of the server: for --cover or --debug, replay them one by one", r.SeedFile)
	}
	if err := s.debug.prepare(r.Command, c.system); err != nil {
		return err
	}
	s.prepareBuild(r.Command, c)
	if r.RealServers {
		c.system.DeferUpgrades()
	}
	notices, name := r.Command.ErrOrStderr(), r.Command.Root().Name()
	asked := c.file.Choices
	if err := c.system.Compile(context.Background()); err != nil {
		return &subject.BuildError{Err: err}
	}
	s.compiled = append(s.compiled, c.system)
	for _, flag := range [...]string{clusterfile.FlagVersion, clusterfile.FlagUpgrade} {
		if built := c.file.Choices[flag]; built != asked[flag] {
			fmt.Fprintf(notices, "%s: %s %s is %s. The cache keeps that meaning; for a newer one, name its commit.\n", name, flag, asked[flag], built)
		}
	}
	if r.SeedFile == "" {
		for _, sentence := range c.file.Idle() {
			fmt.Fprintln(notices, name+":", sentence)
		}
	}
	return nil
}

func (s *source) prepareBuild(cmd *cobra.Command, c *openedCluster) {
	if s.cover.profile != "" {
		c.system.Cover(s.cover.packages)
	}
	if s.bundled != nil {
		return
	}
	notices, name := cmd.ErrOrStderr(), cmd.Root().Name()
	if ignored := build.IgnoredFlags(context.Background()); ignored != "" && len(s.compiled) == 0 {
		fmt.Fprintf(notices, "%s: %s; for build tags, %s has the key tags\n", name, ignored, clusterfile.FileName)
	}
	c.system.Progress = func(table string, p build.Progress) {
		fmt.Fprintf(notices, "building %q of %s: %s\n", table, c.file.Path, p)
	}
}

func (c *openedCluster) name() string {
	name := "the servers of " + c.shownPath
	if flags := c.flags(); len(flags) > 0 {
		name += " with " + c.file.Paths.Text(strings.Join(flags, " "))
	}
	return name
}

// needs returns the files that the keys binary, image and include name.
func (c *openedCluster) needs() (all []subject.Need) {
	for _, s := range c.file.Binaries() {
		program := cmp.Or(s.Image, s.Binary) // an image contains its binary
		for _, name := range append([]string{program}, s.Include...) {
			all = append(all, subject.Need{Name: name, Dir: s.Dir})
		}
	}
	return all
}

// flags returns the words of a command line that change the file in the same way.
func (c *openedCluster) flags() (words []string) {
	for _, flag := range c.file.Choices.Flags() {
		switch name, value, _ := strings.Cut(flag, "="); {
		case name != clusterfile.FlagRace:
			words = append(words, name, value)
		case value == clusterfile.AsInFile:
			words = append(words, name+"=false")
		default:
			words = append(words, name)
		}
	}
	for _, argument := range c.serverArgs {
		words = append(words, programs.FlagServerArg+"="+argument)
	}
	return words
}

// rebuild is a subject.Call.Rebuild.
func (c *openedCluster) rebuild(ctx context.Context, folder func(string) (string, error)) (*scenarios.Catalogue, error) {
	old, err := c.system.WithServersFrom(folder)
	if err != nil {
		return nil, err
	}
	old.Progress = c.system.Progress
	if err := old.Compile(ctx); err != nil {
		return nil, err
	}
	return scenarios.NewCatalogue(cluster.NewSystem(old).Scenarios()...)
}

// goScenarios is a subject.Call.GoScenarios.
func (c *openedCluster) goScenarios(folder string) (expression, importPath string, err error) {
	file, err := filepath.Abs(c.file.Path)
	if err == nil {
		folder, err = filepath.Abs(folder)
	}
	if err == nil {
		file, err = filepath.Rel(folder, file)
	}
	expression = fmt.Sprintf("servers.Scenarios(t.Context(), %q", filepath.ToSlash(c.file.Paths.Path(file)))
	for _, flag := range c.system.Flags() {
		expression += ", " + strconv.Quote(flag)
	}
	return expression + ")", "raftsim/scenarios/servers", err
}
