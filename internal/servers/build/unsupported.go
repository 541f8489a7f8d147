package build

import "errors"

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
		return "the package " + e.Name + " needs cgo, which the simulator does not have; " +
			"choose a replacement in pure Go, for example with a build tag"
	}
	return "the file " + e.Name + " needs cgo, which the simulator does not have; " +
		"give its package a replacement in pure Go, in a file with //go:build !cgo"
}

func (s Source) checkArchitecture(goarch string) error {
	if s.Runtime1 && goarch != "amd64" {
		return errors.New("a case of runtime 1 runs only on linux/amd64: carry it over there, with replay --carry-over")
	}
	return nil
}
