package cluster

// This file gives the disks of the servers what the commands before a first start have made.

import (
	"fmt"
	"hash/fnv"
	"slices"

	"raftsim/internal/engine/linux/system"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/firstdisk"
)

// prepareDisks runs those commands for some servers. One command can use what the earlier ones have captured for any server.
func (w *world) prepareDisks(servers ...*node) {
	for _, n := range servers {
		n.made = nil
		n.steps = stepProgress{}
		n.disks++
	}
	for _, s := range w.file.Steps {
		for _, n := range servers {
			if s.When != clusterfile.BeforeFirstStart || !s.RunsFor(n.Proc, n.role) || w.err != nil {
				continue
			}
			if err := n.runAlone(s); err != nil {
				w.fail(n.Proc, fmt.Errorf("%s has failed: %w", w.nameOfStep(s), err))
			}
		}
	}
}

func (n *node) runAlone(s *clusterfile.Step) error {
	w := n.world
	n.noteSetup(s)
	binary := n.binaryOf(s)
	seed := fnv.New64a()
	fmt.Fprintln(seed, n.Proc, n.disks, slices.Index(w.file.Steps, s))
	alone := native.Alone{
		Seed: seed.Sum64(), Args: n.expandAll(s.Args), Env: n.withUsualEnv(n.envOfStep(s)), Hostname: stage.NameOf(n.Proc), Date: w.file.Date,
		Patience: w.system.patience, User: n.user(), UserName: n.role.User, Homes: n.homes(),
	}
	disk, err := w.system.firstDisks.Run(firstdisk.Command{
		Step: s, Server: n.Proc, Program: binary, Machine: alone, Given: n.filesOfTable(), Made: n.made, Mask: w.system.mask,
		Advice: func() string { return w.system.StartAdvice(binary) },
	})
	if err != nil {
		return err
	}
	n.made = disk.Made
	return w.steps.capture(s, n.Proc, &disk.Printed)
}

// putMade gives the disk of a server those files. They go with it.
func (n *node) putMade() {
	for _, f := range n.made {
		if errno := n.files.PutUntilWipe(f.Path, []byte(f.Text), f.Mode); errno != 0 {
			n.world.fail(n.Proc, fmt.Errorf("the file %s cannot be written: %v", f.Path, errno))
		}
	}
}

func (n *node) ownFiles() []system.File { return append(n.filesOfTable(), n.made...) }

// filesOfTable returns those of the key files, as far as steps have captured their values.
func (n *node) filesOfTable() (all []system.File) {
	for _, f := range n.role.Files {
		if text, err := n.place().Expand(f.Value); err == nil { // the reader has seen all other errors
			all = append(all, system.File{Path: f.Key, Text: text, Mode: 0o600})
		}
	}
	return all
}
