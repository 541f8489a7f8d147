package build

import (
	"fmt"
	"reflect"
	"slices"
	"sync"
)

// Group lets the tests of several packages of one module share a listing. It is safe for concurrent use.
// After an edit or an error, and without a stamp, each build lists its own packages.
type Group struct {
	Packages []string // import paths

	once    sync.Once
	key     string  // the tags and the settings of the listing
	lister  builder // with the toolchain and the listing
	watched watched
	sum     string    // of watched, before the listing; "" if the group has no listing
	results sync.Map  // see shared
	limited sync.Once // for limitCache
}

// selectFromGroup does the work of selectInputs with the listing of the group, and reports whether that was possible.
func (b *builder) selectFromGroup() bool {
	g := b.source.Group
	if g == nil || len(g.Packages) < 2 || b.settings == nil {
		return false
	}
	key := fmt.Sprintf("%q %q", b.source.Tags, b.settings)
	g.once.Do(func() { g.read(*b, key) })
	if g.sum == "" || g.key != key || g.watched.sum().files != g.sum {
		return false
	}
	listed := g.lister.listed.ofTestsIn(b.dir)
	if listed == nil {
		return false
	}
	b.program, b.root, b.goVersion = g.lister.program, g.lister.root, g.lister.goVersion
	b.env, b.listed = slices.Clone(g.lister.env), listed
	b.results = &g.results
	return true
}

// shared reuses a result among the builds that have the listing of one group.
// It must depend only on the key, the settings and the watched files.
func shared[T any](b *builder, key any, compute func() (T, error)) (T, error) {
	if b.results == nil {
		return compute()
	}
	once, _ := b.results.LoadOrStore(fmt.Sprintf("%#v", key), sync.OnceValues(compute))
	return once.(func() (T, error))()
}

// read lists twice, because the sum needs a listing, and cannot show an edit that came before it.
func (g *Group) read(b builder, key string) {
	if b.selectTools() != nil {
		return
	}
	args := append([]string{"-e"}, g.Packages...)
	b.listed, _ = b.readListing(args...) // listWatched refuses an empty listing
	w, err := b.listWatched()
	if err != nil {
		return
	}
	before := w.sum()
	again, _ := b.readListing(args...)
	if reflect.DeepEqual(again, b.listed) {
		g.key, g.lister = key, b
		g.watched, g.sum = w, before.files
	}
}

// ofTestsIn returns the part that go list would print for the tests in one folder, or nil.
func (l listing) ofTestsIn(dir string) (part listing) {
	at := slices.IndexFunc(l, func(p listedPackage) bool { return p.Dir == dir && !p.DepOnly })
	if at < 0 {
		return nil
	}
	left := map[string]listedPackage{}
	for _, p := range l {
		left[p.id] = p
	}
	var add func(id string)
	add = func(id string) {
		p, ok := left[id]
		if !ok {
			return
		}
		delete(left, id)
		for _, imported := range p.importIDs {
			add(imported)
		}
		p.DepOnly = p.DepOnly || p.Dir != dir
		part = append(part, p)
	}
	add(l[at].id)
	add(l[at].id + ".test")
	return part
}
