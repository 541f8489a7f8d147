package build

import (
	"errors"
	"fmt"
	"runtime"

	"raftsim/internal/engine/cpuid"
)

// UnsupportedError says that a source needs something that a build for the simulator does not have.
type UnsupportedError struct {
	Feature Feature
	Name    string // of the Go version, package or file
}

// Feature is a kind of thing that a build may lack.
type Feature uint8

// These are the values of UnsupportedError.Feature.
const (
	GoVersion Feature = iota + 1
	Cgo
	CgoFile
)

func (e *UnsupportedError) Error() string {
	switch e.Feature {
	case GoVersion:
		return "real servers and Go tests need Go 1.26 or 1.27, and this is " + e.Name +
			"; choose one of them with GOTOOLCHAIN"
	case Cgo:
		return "the package " + e.Name + adviceForCgo + "choose a replacement in pure Go with a build tag"
	}
	return "the file " + e.Name + adviceForCgo + "add a replacement in a file with //go:build !cgo"
}

const adviceForCgo = " needs cgo: set cgo = true in its table of cluster.toml, give --cgo to the command test, or "

func needsCgo(err error) bool {
	e, ok := errors.AsType[*UnsupportedError](err)
	return ok && (e.Feature == Cgo || e.Feature == CgoFile)
}

// checkC refuses what programs with cgo and binaries cannot have.
func (s Source) checkC(goarch string) error {
	what := "a program with cgo"
	if s.Binary != "" {
		what = "a binary"
	} else if !s.Cgo {
		return nil
	}
	switch {
	case runtime.GOOS != "linux" || goarch != "amd64":
		return fmt.Errorf("%s needs linux/amd64, because the simulator cannot switch between C threads on %s/%s", what, runtime.GOOS, goarch)
	case s.Race:
		return fmt.Errorf("%s cannot run with --race, because the race detector does not see C threads: leave the flag out", what)
	case s.Cover:
		return fmt.Errorf("%s cannot run with --cover, because only Go code has counters: leave the flag out", what)
	}
	return cpuid.Supported()
}
