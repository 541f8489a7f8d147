package cluster

// A command before a first start runs alone, outside the time of the run, so no fault meets it. The disk of its server gets the
// files that it has written.

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/system"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/stage"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/output"
	"raftsim/sim"
)

// mostMade bounds the bytes of one file that such a command writes.
const mostMade = 64 << 20

const permissions = 0o7777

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
	n.noteSetup(s)
	var printed output.Printed
	var unkept error
	alone := native.Alone{
		Seed: seed.Sum64(), Args: n.expandAll(s.Args), Env: n.withUsualEnv(n.envOfStep(s)), Hostname: stage.NameOf(n.Proc), Date: w.file.Date,
		Limit: s.Timeout, Patience: w.system.patience, Output: &printed, ErrorOutput: printed.AddError,
	}
	alone.User, alone.UserName, alone.Homes = n.user(), n.role.User, n.homes()
	for _, f := range n.ownFiles() {
		alone.Files = append(alone.Files, native.File{Name: f.Path, Content: []byte(f.Text), Mode: f.Mode & permissions})
	}
	binary, slot := n.binaryOf(s), firstDiskSlot{step: s, server: n.Proc}
	isKept := binary.Binary != "" // a program in Go counts its coverage in each run
	inputs := sha256.Sum256(fmt.Appendf(nil, "%s %d %v %q %q %v", binary.Hash, alone.Seed, w.switches.Behaviour, alone.Args, alone.Env, n.ownFiles()))
	if isKept {
		stored, _ := w.system.firstDisks.Load(slot)
		if last, _ := stored.(firstDisk); last.inputs == inputs {
			n.made = last.made
			return w.capture(s, n.Proc, &last.output)
		}
	}
	alone.Ended = func(disk native.Remains) { n.made, unkept = n.madeOn(disk) }
	exit, _, err := alone.Run(binary)
	switch {
	case err != nil:
		return err
	case exit.Err != nil:
		return exit.Err
	case !s.Accepts(exit, printed.String()):
		failure := strconv.Quote(failureOfCommand(exit, printed.String()))
		return errors.New(strings.TrimSuffix(failure+". "+w.system.StartAdvice(binary), ". "))
	case unkept != nil:
		return unkept
	case isKept:
		w.system.firstDisks.Store(slot, firstDisk{inputs: inputs, made: n.made, output: printed})
	}
	return w.capture(s, n.Proc, &printed)
}

// firstDisk is the last result of such a command. The seed of the run has no part in it, so later runs can use it.
type firstDisk struct {
	inputs [sha256.Size]byte
	made   []system.File
	output output.Printed
}

type firstDiskSlot struct {
	step   *clusterfile.Step
	server sim.ProcID
}

// madeOn returns what the commands so far have left on a disk, without the files that each machine gets anyway.
func (n *node) madeOn(disk native.Remains) (made []system.File, err error) {
	given, first := n.filesOfTable(), system.First("")
	for name, info := range disk.All {
		f, kind := system.File{Path: name, Mode: info.Mode & permissions}, info.Mode&linux.ModeType
		isFirst := strings.HasPrefix(name, "/usr/bin/") || slices.ContainsFunc(first, func(f system.File) bool { return f.Path == name })
		switch {
		case kind == linux.ModeDirectory:
			made = append(made, system.File{Path: name + "/", Mode: f.Mode})
		case isFirst && !disk.IsWritten(info):
		case kind != linux.ModeFile:
			return nil, fmt.Errorf("%s is a link, and the disk of a server can only get files and folders", name)
		case info.Size > mostMade:
			return nil, fmt.Errorf("%s has more than %d MiB", name, mostMade>>20)
		default:
			content, _ := disk.Content(name, mostMade) // this disk has no faults
			f.Text = string(content)
			if !slices.Contains(given, f) {
				made = append(made, f)
			}
		}
	}
	return made, nil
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
