// Package firstdisk runs the command of a step before a first start, and keeps its result. Such a command runs alone, outside the
// time of the run, so no fault meets it. The disk of its server gets the files that it has written.
package firstdisk

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/linux"
	"raftsim/internal/engine/linux/system"
	"raftsim/internal/engine/native"
	"raftsim/internal/run/variables"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/exits"
	"raftsim/sim"
)

// mostMade bounds the bytes of one file that such a command writes.
const mostMade = 64 << 20

const permissions = 0o7777

// Command is such a step for one server.
type Command struct {
	Step    *clusterfile.Step
	Server  sim.ProcID
	Program *native.Binary
	Machine native.Alone // Run adds the limit, the files and the output

	Given []system.File // by the key files
	Made  []system.File // by the earlier commands
	Mask  *variables.Mask
	// Advice says what the user can do if the program has failed, or returns "".
	Advice func() string
}

func (c Command) run(disk *Disk) error {
	var unkept error
	alone := c.Machine
	alone.Limit, alone.Output, alone.ErrorOutput = c.Step.Timeout, &disk.Printed, disk.Printed.AddError
	for _, f := range slices.Concat(c.Given, c.Made) {
		alone.Files = append(alone.Files, native.File{Name: f.Path, Content: []byte(f.Text), Mode: f.Mode & permissions})
	}
	alone.Ended = func(left native.Remains) { disk.Made, unkept = madeOn(left, c.Given) }
	exit, _, err := alone.Run(c.Program)
	if err := cmp.Or(err, exit.Err); err != nil {
		return err
	}
	if c.Step.Accepts(exit, disk.Printed.String()) {
		return unkept
	}
	failure := strconv.Quote(exits.FailureOfCommand(exit, c.Mask.Text(disk.Printed.String())))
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
