package gotest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/linux/files"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/origin"
)

const (
	// ModuleRoom bounds the bytes of a module that tests can read, because each run writes them to its disk.
	ModuleRoom = 64 << 20
	// mostLinked bounds the files and folders below one link, which may lead anywhere.
	mostLinked = 20_000
)

// Module reads each file once for all packages. The zero value is ready, and it is safe for concurrent use.
type Module struct {
	// Own has the files and folders of the command itself, such as its store. They are no part of what is tested.
	Own []os.FileInfo
	// Out is another such folder. The runs of one package may make it while another package is built.
	Out string
	// Omitted is a file that tests do not get: the bundle that the command replaces. It may be nil.
	Omitted os.FileInfo

	mutex    sync.Mutex
	contents map[string]content       // by real path
	origins  map[string]origin.Origin // by the folder of a module

	askFlags sync.Once
	ignored  string
}

type content struct {
	bytes []byte
	hash  uint64
}

func (m *Module) isOwn(info os.FileInfo) bool {
	if info.IsDir() {
		if out, err := os.Stat(m.Out); err == nil && os.SameFile(out, info) {
			return true
		}
	}
	return slices.ContainsFunc(m.Own, func(own os.FileInfo) bool { return os.SameFile(own, info) })
}

func (m *Module) ignoredFlags(ctx context.Context) string {
	m.askFlags.Do(func() { m.ignored = build.IgnoredFlags(ctx) })
	return m.ignored
}

func (m *Module) read(name string) (content, error) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if c, ok := m.contents[name]; ok {
		return c, nil
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return content{}, err
	}
	if m.contents == nil {
		m.contents = map[string]content{}
	}
	h := fnv.New64a()
	h.Write(text)
	m.contents[name] = content{bytes: text, hash: h.Sum64()}
	return m.contents[name], nil
}

// moduleCopy has the files of a module for a simulated machine. There they are below /src, so that a run does not
// depend on the real folder.
type moduleCopy struct {
	shared    *Module
	root      string
	name      string // the import path of the package
	tested    string // the folder of the package on the machine
	room      int64
	files     []native.File
	sources   map[string][]byte // the Go files of the package, by their names
	hash      uint64            // of the names and contents of the files
	leftOut   []string          // for lack of room
	lostLinks []string
	alias     files.Alias
	skips     skipIndex
}

// copyModule reads the package first, so that large files elsewhere leave room for its own.
func copyModule(p Package, shared *Module) (moduleCopy, error) {
	m := moduleCopy{shared: shared, root: p.Root, name: p.Name, room: ModuleRoom, sources: map[string][]byte{}}
	m.tested = m.inside(p.Path)
	err := errors.Join(m.add(p.Path, ""), m.add(p.Root, p.Path))
	m.alias = m.aliasOf(p)
	m.skips = indexSkips(m.files)
	return m, err
}

// aliasOf lets the paths of runtime.Caller lead to the copy. They begin with the path of the module. If that is a plain word
// like raft, tests may use it for a folder of their own, so only a module that asks for such paths gets the alias.
func (m *moduleCopy) aliasOf(p Package) files.Alias {
	name := strings.TrimSuffix(p.Name, strings.TrimPrefix(m.tested, "/src"))
	asks := func(f native.File) bool {
		return path.Ext(f.Name) == ".go" && bytes.Contains(f.Content, []byte("runtime.Caller"))
	}
	if !strings.ContainsAny(name, "./") && !slices.ContainsFunc(m.files, asks) {
		return files.Alias{}
	}
	return files.Alias{Name: name, Target: "/src", Home: m.tested}
}

var testMain = regexp.MustCompile(`(?m)^func TestMain\(`)

func (m *moduleCopy) hasTestMain() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(m.sources)), testMain.Match)
}

// inside returns the path that a real file has on the machine.
func (m *moduleCopy) inside(name string) string {
	return path.Join("/src", filepath.ToSlash(strings.TrimPrefix(name, m.root)))
}

// outside is the reverse of inside.
func (m *moduleCopy) outside(name string) string {
	return filepath.Join(m.root, strings.TrimPrefix(name, "/src"))
}

// add copies a folder without the folder except, .git, simrun-out and the folders of the command. A link becomes a copy of its
// target; those of folders come last. It leaves out files that it may not read.
func (m *moduleCopy) add(folder, except string) error {
	var links []string
	err := fs.WalkDir(os.DirFS(folder), ".", func(below string, entry fs.DirEntry, err error) error {
		name := filepath.Join(folder, below)
		if errors.Is(err, fs.ErrPermission) {
			return nil
		} else if err != nil {
			return fmt.Errorf("%s: %w", folder, err)
		}
		info, err := os.Stat(name)
		switch {
		case err != nil: // a link without a target
		case !info.IsDir():
			m.addFile(name, info)
		case name == except || entry.Name() == ".git" || entry.Name() == "simrun-out" || below != "." && m.shared.isOwn(info):
			if entry.IsDir() {
				return fs.SkipDir
			}
		case entry.IsDir():
			m.files = append(m.files, native.File{Name: m.inside(name) + "/"})
		default:
			links = append(links, name)
		}
		return nil
	})
	for _, link := range links {
		if leadsUp(link) || isHuge(link) {
			m.lostLinks = append(m.lostLinks, link)
		} else {
			err = errors.Join(err, m.add(link, except))
		}
	}
	return err
}

func (m *moduleCopy) addFile(name string, info os.FileInfo) {
	if !info.Mode().IsRegular() || os.SameFile(info, m.shared.Omitted) {
		return
	}
	if info.Size() > m.room {
		m.leftOut = append(m.leftOut, name)
		return
	}
	c, err := m.shared.read(name)
	if err != nil {
		return
	}
	inside := m.inside(name)
	m.put(native.File{Name: inside, Content: c.bytes})
	m.room -= info.Size()
	if !m.shared.isOwn(info) {
		m.hash = hashWith(m.hash, inside, c.hash)
	}
}

func hashWith(hash uint64, words ...any) uint64 {
	h := fnv.New64a()
	fmt.Fprintln(h, append([]any{hash}, words...)...)
	return h.Sum64()
}

func (m *moduleCopy) put(f native.File) {
	m.files = append(m.files, f)
	if path.Dir(f.Name) == m.tested && path.Ext(f.Name) == ".go" {
		m.sources[path.Base(f.Name)] = f.Content
	}
}

// leadsUp reports whether a link leads to a folder on its own path, so that its copy would have no end.
func leadsUp(link string) bool {
	target, _ := os.Stat(link)
	for name := link; name != filepath.Dir(name); {
		name = filepath.Dir(name)
		if above, err := os.Stat(name); err == nil && os.SameFile(above, target) {
			return true
		}
	}
	return false
}

func isHuge(folder string) bool {
	count := 0
	_ = fs.WalkDir(os.DirFS(folder), ".", func(string, fs.DirEntry, error) error {
		count++
		if count > mostLinked {
			return fs.SkipAll
		}
		return nil
	})
	return count > mostLinked
}
