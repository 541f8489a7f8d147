package wasi

import (
	"context"
	"errors"
	"math"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
	"github.com/tetratelabs/wazero/sys"
)

// Never is the deadline of an instance that waits for descriptors only.
const Never int64 = math.MaxInt64

// Instance is one running process. While it waits, its whole state is in its memory and descriptors.
type Instance struct {
	origin
	system      fuller
	runtime     *Runtime
	context     context.Context
	module      api.Module // nil before the first Run
	main        api.Function
	memory      api.Memory
	rounds      api.MutableGlobal // how many are left
	descriptors []*handle

	last      int64 // what its clock said last, while it waits
	looks     int   // at the clock since it last waited, after fastLooks
	awaited   []subscription
	ready     []byte // by awaited: 1 if it is ready
	line      *line  // nil if nothing is recorded
	deadline  int64
	waits     bool // it has left its main function because it waits
	failsPoll bool // see Stacks
	ended     bool
	err       error
}

// Exited is the error of an instance that ended itself, with its exit code.
type Exited uint32

func (e Exited) Error() string {
	if e == 0 {
		return "the program ended"
	}
	return "the program ended with an error"
}

// killed is the exit code of an instance that was ended from outside.
const killed = 137

// Exit ends the instance that is running. Only methods of its System may call it.
func Exit() { panic(sys.NewExitError(killed)) }

type instanceKey struct{}

// withInstance is a context that finds its instance fast.
type withInstance struct {
	context.Context
	instance *Instance
}

// Value implements context.Context.
func (c withInstance) Value(key any) any {
	if key == (instanceKey{}) {
		return c.instance
	}
	return c.Context.Value(key)
}

// Start makes a process. It does nothing before the first Run.
func (r *Runtime) Start(s System, args, env []string) *Instance {
	i := &Instance{system: fullerOf(s), runtime: r}
	i.origin = origin{program: r.program, args: args, env: env, limit: r.Rounds, stalls: r.Stalls, cost: max(1, int64(r.program.ClockCost))}
	if r.program.ClockCost == 0 {
		i.cost = 1000
	}
	i.descriptors = newTable()
	i.context = withInstance{experimental.WithMemoryAllocator(context.Background(), &r.memory), i}
	return i
}

// load puts the program into memory.
func (i *Instance) load() error {
	module, err := i.runtime.runtime.InstantiateModule(i.context, i.runtime.module, wazero.NewModuleConfig().WithName("").WithStartFunctions())
	if err != nil {
		return err
	}
	i.module, i.memory, i.main = module, module.Memory(), module.ExportedFunction("_start")
	i.rounds = module.ExportedGlobal(roundsName).(api.MutableGlobal)
	return nil
}

// Run lets the process run until all of its goroutines wait, or until it ends. It reports whether
// the process goes on.
func (i *Instance) Run() bool {
	if i.ended {
		return false
	}
	if i.line != nil && i.follow() {
		return !i.ended
	}
	return i.run()
}

// run runs the program until it waits or ends.
func (i *Instance) run() bool {
	if i.module == nil {
		if i.err = i.load(); i.err != nil {
			i.finish()
			return false
		}
	}
	if i.line != nil {
		i.line.begin(i)
		defer i.line.end(i)
	}
	i.waits, i.looks = false, 0
	i.runtime.Turns++
	i.rounds.Set(uint64(i.limit))
	i.setClock()
	_, err := i.main.Call(i.context)
	if i.waits && err == nil {
		i.last = i.clock()
		return true
	}
	if exit := (*sys.ExitError)(nil); errors.As(err, &exit) {
		err = Exited(exit.ExitCode())
	} else if err == nil {
		err = Exited(0)
	} else if i.rounds.Get() == 0 {
		err = &Busy{functionOf(err.Error()), i.limit}
	}
	i.err = err
	if i.line != nil {
		i.line.inside = false
	}
	i.finish()
	return false
}

// Err says why the process ended. It is nil while the process runs.
func (i *Instance) Err() error { return i.err }

// Due reports whether the process has something to do: its deadline has passed, or a descriptor is
// ready. Call Run then.
func (i *Instance) Due() bool {
	if i.ended {
		return false
	}
	if i.time() >= i.deadline {
		return true
	}
	for n := range i.awaited {
		if s := &i.awaited[n]; !s.clock && s.isReady() {
			return true
		}
	}
	return false
}

// Deadline returns the time at which the process must run again, Never if it only waits for
// descriptors.
func (i *Instance) Deadline() int64 { return i.deadline }

// Kill ends the process where it waits.
func (i *Instance) Kill() {
	if !i.ended {
		i.err = Exited(killed)
		i.finish()
	}
}

func (i *Instance) finish() {
	i.ended = true
	if i.module != nil {
		_ = i.module.Close(i.context)
	}
	i.module, i.main, i.memory, i.rounds = nil, nil, nil, nil
	for _, h := range i.descriptors {
		if h != nil && h.open != nil {
			h.open.Close()
		}
	}
	i.descriptors = nil
}
