package clusterfile

import (
	"slices"
	"strings"

	"raftsim/internal/engine/build"
)

var (
	binaryKeys = new(keySet) // of a server, its upgrade, and a command

	keyBinary = declare(binaryKeys, "binary", aTrimmedText(), about{
		doc:     "A script, or a program that is not written in Go, in place of `package`: a path, or a name on the PATH. Experimental.",
		example: `"/usr/sbin/ovsdb-server"`,
	})
	keyInclude = declare(binaryKeys, "include", aList(), about{
		doc: "Files, folders and [commands](../servers/child-processes.md#name-each-program) of your machine that `binary` needs. The program can read them, but not change them. Relative paths " +
			"appear below `/app`. An upgrade or a step without this key uses the list of its server.",
		example: `["/usr/share/openvswitch"]`,
	})
	keyImage = declare(binaryKeys, "image", aTrimmedText(), about{
		doc:     "The folder of an unpacked container image. `binary` is then a path inside it.",
		example: `"rootfs"`,
	})
	keyIdleFork = declare(binaryKeys, "idle_fork", aFlag().or(false), about{
		doc:     "Lets `fork` in a `binary` return a child that never runs. If the program needs that child, the run is inconclusive.",
		example: "true",
	})
)

// readBinary changes a source by those keys.
func readBinary(t table, s *build.Source) {
	if t.has(keyPackage.name) {
		s.Binary, s.Image, s.Include, s.IdleFork = "", "", nil, false
	}
	s.Binary, s.Image = keyBinary.readOr(t, s.Binary), keyImage.readOr(t, s.Image)
	s.IdleFork = keyIdleFork.readOr(t, s.IdleFork)
	if keyInclude.in(t) {
		s.Include = keyInclude.read(t)
	}
	if slices.ContainsFunc(s.Include, func(name string) bool { return strings.TrimSpace(name) == "" }) {
		keyInclude.fail(t, "must list files or folders, like %s", keyInclude.example)
	}
	if s.Binary == "" {
		for _, k := range binaryKeys.keys {
			if k.in(t) {
				k.fail(t, "needs a program, like binary = %s", keyBinary.example)
			}
		}
		return
	}
	for _, k := range append(slices.Clip(sourceKeys.keys), keyModule.declaration, keyRequire.declaration) {
		if k.in(t) && k != keyDir.declaration {
			k.fail(t, "is for a program in Go, and not for a binary: delete one of the two keys")
		}
	}
	*s = build.Source{Dir: s.Dir, DirName: s.DirName, Binary: s.Binary, Image: s.Image, Include: s.Include, LibraryPath: s.LibraryPath, IdleFork: s.IdleFork}
	if folders, ok := keyEnv.read(t).values["LD_LIBRARY_PATH"].(string); ok {
		s.LibraryPath = folders
	}
}

// readBinaryOfStep returns the source of a command that has one of those keys, or nil.
func (f *File) readBinaryOfStep(t table, s *Step) *build.Source {
	most := slices.Max(f.ServerCounts())
	first := f.FirstFor(s, most)
	if first == 0 || !slices.ContainsFunc(binaryKeys.keys, func(k *declaration) bool { return k.in(t) }) {
		return nil
	}
	source := f.RoleOf(first, most).Builds[0]
	readBinary(t, &source)
	return &source
}

// Binaries returns the sources of the tables and steps that have the key binary.
func (f *File) Binaries() (all []build.Source) {
	for _, role := range f.Roles {
		all = append(all, role.Builds...)
	}
	for _, step := range f.Steps {
		if step.Binary != nil {
			all = append(all, *step.Binary)
		}
	}
	return slices.DeleteFunc(all, func(s build.Source) bool { return s.Binary == "" })
}
