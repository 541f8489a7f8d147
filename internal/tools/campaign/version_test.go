package campaign

import (
	"runtime/debug"
	"testing"
)

// Only programs that are built in the source tree name its Go tests.
func TestFromSource(t *testing.T) {
	for _, test := range []struct {
		main debug.Module
		want bool
	}{
		{debug.Module{Path: houseModule, Version: "v1.2.0+dirty"}, true},
		{debug.Module{Path: houseModule, Version: "v1.2.0", Sum: "h1:x="}, false},
		{debug.Module{Path: houseModule, Version: "v0.0.0", Replace: &debug.Module{Path: "../raftsim"}}, false},
		{debug.Module{Path: "bank"}, false},
	} {
		if got := fromSource(&debug.BuildInfo{Main: test.main}); got != test.want {
			t.Errorf("%+v: got %v", test.main, got)
		}
	}
}

func TestVersionOfBuilds(t *testing.T) {
	const hash = "827a575631439758b269eeae22e68352c5c1beba"
	revision := []debug.BuildSetting{{Key: "vcs.revision", Value: hash}}
	changed := append(revision[:1:1], debug.BuildSetting{Key: "vcs.modified", Value: "true"})
	own := debug.Module{Path: "bank", Version: "v3.0.0"}
	for _, test := range []struct {
		name string
		info debug.BuildInfo
		want string
	}{
		{"no version control", debug.BuildInfo{}, "simrun (devel)"},
		{"a tag", debug.BuildInfo{Main: debug.Module{Version: "v1.2.0"}, Settings: revision}, "simrun v1.2.0 (commit 827a57563143)"},
		{"the tag of a module from a proxy", debug.BuildInfo{Main: debug.Module{Version: "v1.2.0"}}, "simrun v1.2.0"},
		{"no tag", debug.BuildInfo{Main: debug.Module{Version: "v0.0.0-20261218183959-827a57563143"}, Settings: revision},
			"simrun v0.0.0-20261218183959-827a57563143"},
		{"a version that Go leaves out", debug.BuildInfo{Main: debug.Module{Version: "(devel)"}, Settings: changed},
			"simrun (devel) 827a57563143+changes"},
		{"a tool of another module", debug.BuildInfo{Main: debug.Module{Version: "v0.0.0", Replace: &debug.Module{Version: "v1.3.0"}}}, "simrun v1.3.0"},
		{"a program of another module", debug.BuildInfo{Main: own, Deps: []*debug.Module{{Path: houseModule, Version: "v1.2.0"}}},
			"simrun v3.0.0, raftsim v1.2.0"},
		{"a replaced raftsim", debug.BuildInfo{Main: own, Deps: []*debug.Module{
			{Path: houseModule, Version: "v0.0.0", Replace: &debug.Module{Path: "example.com/fork.git", Version: "v1.3.0"}},
		}}, "simrun v3.0.0, raftsim v1.3.0"},
		{"a raftsim in a folder", debug.BuildInfo{Main: own, Deps: []*debug.Module{
			{Path: houseModule, Version: "v0.0.0", Replace: &debug.Module{Path: "../raftsim"}},
		}}, "simrun v3.0.0, raftsim (devel)"},
	} {
		b := Build{SeedFile: 1, Go: "go1.26", Platform: "linux/amd64", Raftsim: requiredVersion(&test.info)}
		b.Module, b.Commit = versionOf(&test.info)
		if got, want := b.String(), test.want+", seed files version 1, go1.26 linux/amd64"; got != want {
			t.Errorf("%s: got %q, want %q", test.name, got, want)
		}
	}
}
