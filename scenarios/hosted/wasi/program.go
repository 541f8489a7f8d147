package wasi

import (
	"context"
	"fmt"
	"time"

	"github.com/tetratelabs/wazero"

	"raftsim/scenarios/hosted/rewrite"
)

// Program is a compiled program. It is safe for concurrent use: each goroutine makes a Runtime of
// its own.
type Program struct {
	// ClockCost is the virtual time that an instance is taken to work between two looks at its
	// clock. It must be at least 1 ns, so that no two times are equal. 0 selects 1 µs.
	ClockCost time.Duration
	// Rounds is how many rounds of loops an instance may make without waiting. After that it ends with
	// the error *Busy.
	Rounds int64

	code  []byte // with a limit of rounds
	cache wazero.CompilationCache
}

// NewProgram returns the program with this WebAssembly code. Machine code is kept in the directory
// cache, if that is not empty, so that the next process need not compile it again.
func NewProgram(code []byte, cache string) (*Program, error) {
	code, err := rewrite.Program(code, roundsName, DefaultRounds)
	if err != nil {
		return nil, err
	}
	p := &Program{Rounds: DefaultRounds, code: code, cache: wazero.NewCompilationCache()}
	if cache != "" {
		kept, err := wazero.NewCompilationCacheWithDir(cache)
		if err != nil {
			return nil, fmt.Errorf("the cache of compiled programs: %w", err)
		}
		p.cache = kept
	}
	// The first compilation takes seconds. Later ones find its machine code.
	first, err := p.NewRuntime()
	if err != nil {
		return nil, err
	}
	useLargePages()
	return p, first.runtime.Close(context.Background())
}

// Runtime runs instances of one program. It keeps their memory for later ones. It is not safe for
// concurrent use.
type Runtime struct {
	Rounds int64 // as in Program, for the instances of this runtime
	// Stalls makes goroutines stand still for some milliseconds at random places, in instances whose
	// System has Shuffled.
	Stalls bool
	Turns  uint64 // how often its instances have run until they waited or ended

	program *Program
	runtime wazero.Runtime
	module  wazero.CompiledModule
	memory  pool
}

// NewRuntime compiles the program, or takes the machine code from an earlier compilation. wazero
// compiles for amd64 and arm64. On other processors it interprets, which is much slower.
func (p *Program) NewRuntime() (*Runtime, error) {
	ctx := context.Background()
	r := &Runtime{Rounds: p.Rounds, program: p, runtime: wazero.NewRuntimeWithConfig(ctx, wazero.NewRuntimeConfig().WithCompilationCache(p.cache))}
	if err := exportCalls(ctx, r.runtime); err != nil {
		return nil, err
	}
	module, err := r.runtime.CompileModule(ctx, p.code)
	if err != nil {
		return nil, fmt.Errorf("the program is not WebAssembly that this host can run: %w", err)
	}
	r.module = module
	return r, nil
}
