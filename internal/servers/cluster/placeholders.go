package cluster

import (
	"fmt"

	"raftsim/internal/engine/build"
	"raftsim/internal/servers/clusterfile"
)

// release returns the release of the build that a server starts next. A client gets that of the first server.
func (n *node) release() build.Release {
	r, index := n.role, n.source()
	if n.isClient() {
		r, index = n.world.file.UnderTest()[0], 0
	}
	return build.ReleaseOf(n.world.built.Of(r)[index].Version)
}

// renewFiles writes those files again that differ for this start, as an operator does after a join and in an upgrade.
func (n *node) renewFiles() {
	for _, f := range n.role.Files {
		old, _ := n.installed.Expand(f.Value)
		if text := n.expand(f.Value); text != old {
			if errno := n.files.Put(f.Key, []byte(text), 0o600); errno != 0 {
				n.world.fail(n.Proc, fmt.Errorf("the file %s cannot be written: %v", f.Key, errno))
			}
		}
	}
	n.installed = n.place()
}

// place returns what the placeholders stand for at the next start.
func (n *node) place() clusterfile.Place {
	w := n.world
	return clusterfile.Place{
		Proc: n.Proc, Servers: w.file.Lineup(w.config.Servers), Settings: w.file.Settings, Values: w.values, Release: n.release(), Joined: !n.joining(), Captured: w.steps.captured,
	}
}

// expandAll replaces the placeholders of arguments. It leaves out those that become empty.
func (n *node) expandAll(arguments []string) (all []string) {
	for _, argument := range arguments {
		if text := n.expand(argument); text != "" || argument == "" {
			all = append(all, text)
		}
	}
	return all
}
