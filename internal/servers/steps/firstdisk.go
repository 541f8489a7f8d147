package steps

// A command before a first start runs alone, outside the time of the run, so no fault meets it. The disk of its server gets the
// files that it has written.

import (
	"cmp"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/system"
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/sim"
)

// mostMade bounds the bytes of one file that such a command writes.
const mostMade = 64 << 20

const permissions = 0o7777

// Command is such a step for one server.
type Command struct {
	Step    *clusterfile.Step
	Server  sim.ProcID
	Disks   uint64 // that the server has had, with this one
	Program *native.Binary
	Machine native.Alone // RunAlone adds the seed, the limit, the files and the output

	Given []system.File // by the key files
	Made  []system.File // by the earlier commands
	// Advice says what the user can do if the program has failed, or returns "".
	Advice func() string
}

// RunAlone runs a command, and keeps what it captures. It returns the files that all commands so far have made.
func (s *Schedule) RunAlone(c Command, kept *FirstDisks) ([]system.File, error) {
	seed := fnv.New64a()
	fmt.Fprintln(seed, c.Server, c.Disks, slices.Index(s.file.Steps, c.Step))
	c.Machine.Seed = seed.Sum64()
	disk, err := kept.result(c)
	if err != nil {
		return nil, err
	}
	return disk.made, s.capture(c.Step, c.Server, &disk.printed)
}

func (c Command) run(disk *firstDisk) error {
	var unkept error
	alone := c.Machine
	alone.Limit, alone.Output, alone.ErrorOutput = c.Step.Timeout, &disk.printed, disk.printed.AddError
	for _, f := range slices.Concat(c.Given, c.Made) {
		alone.Files = append(alone.Files, native.File{Name: f.Path, Content: []byte(f.Text), Mode: f.Mode & permissions})
	}
	alone.Ended = func(left native.Remains) { disk.made, unkept = madeOn(left, c.Given) }
	exit, _, err := alone.Run(c.Program)
	if err := cmp.Or(err, exit.Err); err != nil {
		return err
	}
	if c.Step.Accepts(exit, disk.printed.String()) {
		return unkept
	}
	failure := strconv.Quote(failureOfCommand(exit, disk.printed.String()))
	if advice := c.Advice(); advice != "" {
		failure += ". " + advice
	}
	return errors.New(failure)
}

// madeOn returns what the commands so far have left on a disk, without the files that each machine gets anyway, and the given ones.
func madeOn(disk native.Remains, given []system.File) (made []system.File, err error) {
	first := system.First("")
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
