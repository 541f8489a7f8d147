package firstdisk

// The seed of a run has no part in the result of a command before a first start. So later runs take it from memory, and later
// commands of simrun take it from the user's cache.

import (
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"sync"

	"raftsim/internal/engine/cache"
	"raftsim/internal/engine/linux/system"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/output"
	"raftsim/sim"
)

const (
	// mostVariants bounds the entries of the cache for one step and server. With a setting in its arguments, each run can
	// have another disk.
	mostVariants = 4
	// mostCachedBytes bounds the cache, apart from the disks of the last hour.
	mostCachedBytes = 1 << 30
)

// Kept keeps the results of the commands of binaries. Several runs may use it at once.
type Kept struct {
	lock   sync.Mutex
	last   map[slot]Disk
	cached map[slot][]inputs // the variants that use the cache
}

type slot struct {
	step   *clusterfile.Step
	server sim.ProcID
}

// inputs is a hash of all that the result of a command depends on, apart from the build of raftsim, which the cache adds.
type inputs [sha256.Size]byte

// Disk is the result of a command.
type Disk struct {
	Made    []system.File // by all commands so far
	Printed output.Printed
	inputs  inputs
}

func (c Command) inputs() inputs {
	hash, m := sha256.New(), c.Machine
	// The hash of a binary covers its libraries and its included files.
	fmt.Fprintf(hash, "%s %d %q %q %q %d\n", c.Program.Hash, m.Seed, m.Args, m.Env, m.Hostname, m.Date)
	fmt.Fprintf(hash, "%d %q %q %d %q %d\n", m.User, m.UserName, m.Homes, c.Step.Timeout, c.Step.OK, len(c.Given))
	for _, f := range slices.Concat(c.Given, c.Made) {
		fmt.Fprintf(hash, "%q %o %d\n", f.Path, f.Mode, len(f.Text))
		_, _ = io.WriteString(hash, f.Text) // a hash gives no error
	}
	return inputs(hash.Sum(nil))
}

// Run runs a command, unless its result is kept.
func (k *Kept) Run(c Command) (disk Disk, err error) {
	if c.Program.Binary == "" { // a program in Go counts its coverage in each run
		err = c.run(&disk)
		return disk, err
	}
	place := slot{step: c.Step, server: c.Server}
	disk.inputs = c.inputs()
	if last := k.lastOf(place); last.inputs == disk.inputs {
		return last, nil
	}
	// The output can show a secret variable, so it stays out of the cache. A step that captures a value needs it.
	// The files can have the value of a placeholder in any form, so with one they stay out too.
	var entry cache.Entry[[]system.File]
	if len(c.Step.Capture) == 0 && c.Mask == nil && k.mayCache(place, disk.inputs) {
		entry = cache.EntryOf[[]system.File]("disk", disk.inputs)
	}
	if made := entry.Load(); made != nil {
		disk.Made = *made
	} else {
		if err := c.run(&disk); err != nil {
			return disk, err
		}
		entry.Save(&disk.Made)
		entry.LimitKind(mostCachedBytes)
	}
	k.keep(place, disk)
	return disk, nil
}

func (k *Kept) lastOf(place slot) Disk {
	k.lock.Lock()
	defer k.lock.Unlock()
	return k.last[place]
}

func (k *Kept) keep(place slot, disk Disk) {
	k.lock.Lock()
	defer k.lock.Unlock()
	if k.last == nil {
		k.last = map[slot]Disk{}
	}
	k.last[place] = disk
}

// mayCache reports whether a variant is among the first ones of its slot.
func (k *Kept) mayCache(place slot, variant inputs) bool {
	k.lock.Lock()
	defer k.lock.Unlock()
	if k.cached == nil {
		k.cached = map[slot][]inputs{}
	}
	if known := k.cached[place]; len(known) < mostVariants && !slices.Contains(known, variant) {
		k.cached[place] = append(known, variant)
	}
	return slices.Contains(k.cached[place], variant)
}
