package firstdisk

import (
	"testing"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/system"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
)

func TestEachInputOfACommandChangesItsKey(t *testing.T) {
	file := system.File{Path: "/data/a", Text: "a", Mode: 0o600}
	seen := map[inputs]string{}
	for name, change := range map[string]func(*Command){
		"nothing":     func(*Command) {},
		"program":     func(c *Command) { c.Program.Hash = "other" },
		"seed":        func(c *Command) { c.Machine.Seed++ },
		"arguments":   func(c *Command) { c.Machine.Args = []string{"A=b"} },
		"variables":   func(c *Command) { c.Machine.Env = []string{"A=b"} },
		"host":        func(c *Command) { c.Machine.Hostname = "n2" },
		"date":        func(c *Command) { c.Machine.Date++ },
		"user":        func(c *Command) { c.Machine.User = linux.OrdinaryUser },
		"user's name": func(c *Command) { c.Machine.UserName = "postgres" },
		"homes":       func(c *Command) { c.Machine.Homes = []string{"/etc/"} },
		"timeout":     func(c *Command) { c.Step.Timeout++ },
		"ok":          func(c *Command) { c.Step.OK = []string{"exists"} },
		"given file":  func(c *Command) { c.Given, c.Made = c.Made, nil },
		"path":        func(c *Command) { c.Made[0].Path = "/data/b" },
		"text":        func(c *Command) { c.Made[0].Text = "b" },
		"mode":        func(c *Command) { c.Made[0].Mode = 0o644 },
	} {
		c := Command{Step: new(clusterfile.Step), Program: new(native.Binary), Made: []system.File{file}}
		change(&c)
		if other, isSeen := seen[c.inputs()]; isSeen {
			t.Errorf("changes of %s and of %s give the same key", name, other)
		}
		seen[c.inputs()] = name
	}
}

func TestOnlyTheFirstVariantsUseTheCache(t *testing.T) {
	var kept Kept
	for range 2 {
		for variant := range byte(2 * mostVariants) {
			if got := kept.mayCache(slot{}, inputs{variant}); got != (variant < mostVariants) {
				t.Errorf("variant %d: %v", variant, got)
			}
		}
	}
}
