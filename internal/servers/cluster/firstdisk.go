package cluster

// A command before a first start runs alone, outside the time of the run, so no fault meets it. The disk of its server gets the
// files that it has written.

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strings"

	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/linux"
	"raftsim/internal/servers/linux/system"
	"raftsim/internal/servers/native"
	"raftsim/scenarios/stage"
)

// mostMade bounds the bytes of one file that such a command writes.
const mostMade = 64 << 20

// prepareDisks runs those commands for some servers. One command can use what the earlier ones have captured for any server.
func (w *world) prepareDisks(servers ...*node) {
	for _, n := range servers {
		n.made, n.steps = nil, stepsOfServer{}
		n.disks++
	}
	for _, s := range w.file.Steps {
		for _, n := range servers {
			if s.When != clusterfile.BeforeFirstStart || !s.RunsFor(n.Proc, n.role) || w.err != nil {
				continue
			}
			if err := n.runAlone(s); err != nil {
				w.fail(n.Proc, fmt.Errorf("%s has failed: %w", w.nameOf(s), err))
			}
		}
	}
}

func (n *node) runAlone(s *clusterfile.Step) error {
	w, seed := n.world, fnv.New64a()
	fmt.Fprintln(seed, n.Proc, n.disks, slices.Index(w.file.Steps, s))
	var output strings.Builder
	var tooLarge error
	alone := native.Alone{
		Seed: seed.Sum64(), Args: n.expandAll(s.Args), Env: append(n.envOfStep(s), "HOME=/root"), Hostname: stage.NameOf(n.Proc), Date: w.file.Date,
		Limit: s.Timeout, Patience: w.system.patience, Output: &output,
	}
	for _, f := range n.ownFiles() {
		alone.Files = append(alone.Files, native.File{Name: f.Path, Content: []byte(f.Text)})
	}
	alone.Ended = func(disk native.Remains) {
		for name, info := range disk.Written {
			f := system.File{Path: name + "/", Mode: info.Mode}
			if info.Mode&linux.ModeType == linux.ModeFile {
				content, _ := disk.Content(name, mostMade) // this disk has no faults
				f.Path, f.Text = name, string(content)
			}
			if n.made = append(n.made, f); info.Size > mostMade {
				tooLarge = fmt.Errorf("%s has more than %d MiB", name, mostMade>>20)
			}
		}
	}
	exit, _, err := alone.Run(w.programs.binaryOf(s, n))
	switch text := strings.TrimSpace(output.String()); {
	case err != nil:
		return err
	case exit.Err != nil:
		return exit.Err
	case exit != native.Exit{}:
		return fmt.Errorf("%q", failureOfCommand(exit, text))
	case tooLarge != nil:
		return tooLarge
	default:
		return w.capture(s, n.Proc, text)
	}
}

// ownFiles returns the files of a table as far as steps have captured their values, and then those that steps have made.
func (n *node) ownFiles() (all []system.File) {
	for _, f := range n.role.Files {
		if text, err := n.place().Expand(f.Value); err == nil { // the reader has seen all other errors
			all = append(all, system.File{Path: f.Key, Text: text, Mode: 0o600})
		}
	}
	return append(all, n.made...)
}
