package wasi

import (
	"context"
	"encoding/binary"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/sys"
)

// Epoch is the wall-clock time at which every run begins, in nanoseconds since 1970: 2025-01-01 UTC.
const Epoch int64 = 1_735_689_600_000_000_000

// call is a system call. Its parameters are in a.
type call func(i *Instance, a []uint64) Errno

// calls are all functions that the Go runtime and library import. The letters are the types of the
// parameters: i for 32 bits, l for 64.
var calls = map[string]struct {
	parameters string
	run        call
}{
	"args_sizes_get":    {"ii", func(i *Instance, a []uint64) Errno { return i.writeSizes(i.args, a) }},
	"args_get":          {"ii", func(i *Instance, a []uint64) Errno { return i.writeStrings(i.args, a) }},
	"environ_sizes_get": {"ii", func(i *Instance, a []uint64) Errno { return i.writeSizes(i.env, a) }},
	"environ_get":       {"ii", func(i *Instance, a []uint64) Errno { return i.writeStrings(i.env, a) }},
	"clock_time_get":    {"ili", clockTimeGet},
	"random_get":        {"ii", randomGet},
	"sched_yield":       {"", func(i *Instance, _ []uint64) Errno { i.look(); return 0 }},
	"proc_exit":         {"i", func(_ *Instance, a []uint64) Errno { panic(sys.NewExitError(uint32(a[0]))) }},
	"poll_oneoff": {"iiii", func(i *Instance, a []uint64) Errno {
		return i.poll(uint32(a[0]), uint32(a[1]), uint32(a[2]), uint32(a[3]))
	}},
	"fd_close":              {"i", fdClose},
	"fd_fdstat_get":         {"ii", fdStatGet},
	"fd_fdstat_set_flags":   {"ii", fdStatSetFlags},
	"fd_fdstat_set_rights":  {"ill", succeed},
	"fd_filestat_get":       {"ii", fdFilestatGet},
	"fd_filestat_set_size":  {"il", fdFilestatSetSize},
	"fd_filestat_set_times": {"illi", succeed},
	"fd_read":               {"iiii", fdRead},
	"fd_write":              {"iiii", fdWrite},
	"fd_pread":              {"iiili", fdPread},
	"fd_pwrite":             {"iiili", fdPwrite},
	"fd_seek":               {"ilii", fdSeek},
	"fd_sync":               {"i", fdSync},
	"fd_prestat_get":        {"ii", fdPrestatGet},
	"fd_prestat_dir_name":   {"iii", fdPrestatDirName},
	"fd_readdir":            {"iiili", fdReaddir},
	"path_open":             {"iiiiillii", pathOpen},
	"path_create_directory": {"iii", func(i *Instance, a []uint64) Errno { return i.system.Mkdir(i.path(a[0], a[1], a[2])) }},
	"path_remove_directory": {"iii", func(i *Instance, a []uint64) Errno { return i.system.Remove(i.path(a[0], a[1], a[2]), true) }},
	"path_unlink_file":      {"iii", func(i *Instance, a []uint64) Errno { return i.system.Remove(i.path(a[0], a[1], a[2]), false) }},
	"path_rename": {"iiiiii", func(i *Instance, a []uint64) Errno {
		return i.system.Rename(i.path(a[0], a[1], a[2]), i.path(a[3], a[4], a[5]))
	}},
	"path_filestat_get":       {"iiiii", pathFilestatGet},
	"path_filestat_set_times": {"iiiilli", pathFilestatSetTimes},
	"path_link":               {"iiiiiii", pathLink},
	"path_symlink":            {"iiiii", pathSymlink},
	"path_readlink":           {"iiiiii", pathReadlink},
	"sock_accept":             {"iii", sockAccept},
	"sock_shutdown":           {"ii", sockShutdown},
	"sim_control":             {"iili", simControl},
}

func succeed(*Instance, []uint64) Errno { return 0 }

// exportCalls gives a runtime the module that programs import.
func exportCalls(ctx context.Context, r wazero.Runtime) error {
	b := r.NewHostModuleBuilder("wasi_snapshot_preview1")
	for name, c := range calls {
		types := make([]api.ValueType, len(c.parameters))
		for n, letter := range c.parameters {
			if types[n] = api.ValueTypeI32; letter == 'l' {
				types[n] = api.ValueTypeI64
			}
		}
		results := []api.ValueType{api.ValueTypeI32}
		if name == "proc_exit" {
			results = nil
		}
		b.NewFunctionBuilder().WithGoModuleFunction(api.GoModuleFunc(func(ctx context.Context, _ api.Module, stack []uint64) {
			i := ctx.Value(instanceKey{}).(*Instance)
			for n, t := range types {
				if t == api.ValueTypeI32 { // wazero leaves anything in the upper half
					stack[n] = uint64(uint32(stack[n]))
				}
			}
			stack[0] = uint64(c.run(i, stack))
		}), types, results).Export(name)
	}
	_, err := b.Instantiate(ctx)
	return err
}

// writeSizes writes the number of strings, and of their bytes with a zero after each.
func (i *Instance) writeSizes(strings []string, a []uint64) Errno {
	n := uint32(0)
	for _, s := range strings {
		n += uint32(len(s)) + 1
	}
	i.memory.WriteUint32Le(uint32(a[0]), uint32(len(strings)))
	i.memory.WriteUint32Le(uint32(a[1]), n)
	return 0
}

// writeStrings writes the strings to a[1], and where each begins to a[0].
func (i *Instance) writeStrings(strings []string, a []uint64) Errno {
	at := uint32(a[1])
	for n, s := range strings {
		i.memory.WriteUint32Le(uint32(a[0])+uint32(4*n), at)
		i.memory.WriteString(at, s)
		i.memory.WriteByte(at+uint32(len(s)), 0)
		at += uint32(len(s)) + 1
	}
	return 0
}

// shuffleClock is the clock that a program reads to learn whether its goroutines take turns in a
// random order. Package overlay makes the Go runtime do that.
const shuffleClock = 77

func clockTimeGet(i *Instance, a []uint64) Errno {
	t := uint64(0)
	switch a[0] {
	case shuffleClock:
		if i.system.Shuffled() {
			t = 1
			if i.stalls {
				t = 2
			}
		}
	case 0:
		t = uint64(i.look() + Epoch)
	default:
		t = uint64(i.look())
	}
	i.memory.WriteUint64Le(uint32(a[2]), t)
	return 0
}

func randomGet(i *Instance, a []uint64) Errno {
	p, ok := i.memory.Read(uint32(a[0]), uint32(a[1]))
	if !ok {
		return ErrInvalid
	}
	i.system.Random(p)
	return 0
}

// path reads a path from memory.
func (i *Instance) path(fd, at, length uint64) string {
	p, _ := i.memory.Read(uint32(at), uint32(length))
	return i.resolve(fd, string(p))
}

// vectors calls do for the buffers of a call until one is not used in full. It returns the number of
// bytes, and an error only if there are none.
func (i *Instance) vectors(at, count uint64, do func(p []byte) (int, Errno)) (total uint32, err Errno) {
	for n := uint32(0); n < uint32(count); n++ {
		v, ok := i.memory.Read(uint32(at)+8*n, 8)
		if !ok {
			return total, ErrInvalid
		}
		p, ok := i.memory.Read(binary.LittleEndian.Uint32(v), binary.LittleEndian.Uint32(v[4:]))
		if !ok {
			return total, ErrInvalid
		}
		k, err := do(p)
		if total += uint32(k); err != 0 && total == 0 {
			return 0, err
		}
		if err != 0 || k < len(p) {
			break
		}
	}
	return total, 0
}
