package programs

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/engine/build"
	"raftsim/internal/engine/native"
	"raftsim/internal/engine/program"
	"raftsim/internal/servers/clusterfile"
)

// versionSupplier builds nothing. A source without a version gets that of a go.mod, which may be "".
type versionSupplier struct {
	supplier
	ofGoMod string
}

func (v versionSupplier) program(_ context.Context, _ string, source build.Source) (*native.Binary, error) {
	if source.Version == "" {
		source.Version = v.ofGoMod
	}
	return &native.Binary{Executable: program.Executable{Version: source.Version}}, nil
}

func TestCoverChoosesTheBuildUnderTest(t *testing.T) {
	const server = "[[server]]\nname = 'a'\npackage = 'example.com/db'\nready = { port = 1 }\n"
	const client = "\n[[client]]\nhttp = 1\nget = 'GET /${key}'\nput = 'PUT /${key}/${value}'\nmissing = [404]\n"
	other := strings.Replace(server, "'a'", "'b'", 1)
	for _, c := range []struct {
		keys, ofGoMod, want string
		flags               clusterfile.Choices
	}{
		{keys: "dir = 'old'\nupgrade = { dir = '.' }", want: "[false true]"},
		{keys: "version = 'v1.4.0'\nupgrade = { version = '' }", want: "[false true]"},
		{keys: "upgrade = { version = 'v1.5.0' }", want: "[true false]"},
		{keys: "upgrade = { version = 'v1.5.0' }", ofGoMod: "v1.4.0", want: "[false true]"},
		{keys: "upgrade = { version = 'v1.5.0' }", ofGoMod: "v1.6.0", want: "[true false]"},
		{flags: clusterfile.Choices{clusterfile.FlagVersion: "v1.4.0", clusterfile.FlagUpgrade: "v1.5.0"}, want: "[false true]"},
		{keys: "dir = 'old'\nupgrade = { dir = '.' }", flags: clusterfile.Choices{clusterfile.FlagFaults: "kill"}, want: "[true false]"},
		{keys: "dir = 'old'\nupgrade = { dir = '.' }\n" + other + "dir = 'old'", want: "[false true false]"},
		{keys: "dir = 'old'\nupgrade = { dir = '.' }\n" + other, want: "[false true true]"},
	} {
		s := &Set{File: mustParse(t, "version = 1\n"+server+c.keys+client), supplier: versionSupplier{ofGoMod: c.ofGoMod}}
		if err := s.File.Choose(c.flags); err != nil {
			t.Fatal(err)
		}
		s.Cover("")
		if err := s.moveCover(t.Context()); err != nil {
			t.Fatal(err)
		}
		var covered []bool
		for _, r := range s.File.UnderTest() {
			for _, source := range r.Builds {
				covered = append(covered, source.Cover)
			}
		}
		if got := fmt.Sprint(covered); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
