package bundle

import (
	"os"

	"raftsim/internal/engine/program"
)

// Program is a program.Executable whose paths are replaced by files of the bundle.
type Program struct {
	Executable program.Executable
	Code       Hash
	Zones      Hash // "" if the toolchain lacks the file
	Image      Hash // "" for a program in Go
}

// AddProgram adds a program, and the files that its runs read.
func (w *Writer) AddProgram(name string, e program.Executable) Program {
	p := Program{Executable: e, Code: w.addFile(File{Name: name, Executable: true}, e.Path)}
	if _, err := os.Stat(e.Zones); err == nil {
		p.Zones = w.addFile(File{Name: "zoneinfo.zip"}, e.Zones)
	}
	if e.Image != "" {
		p.Image = w.addFile(File{Name: "files of " + e.Binary}, e.Image)
	}
	p.Executable.Path, p.Executable.Zones, p.Executable.Image = "", "", ""
	return p
}

// Executable returns a program with its paths on this machine.
func (b *Bundle) Executable(p Program) *program.Executable {
	e := p.Executable
	e.Path = b.Path(p.Code)
	if p.Zones != "" {
		e.Zones = b.Path(p.Zones)
	}
	if p.Image != "" {
		e.Image = b.Path(p.Image)
	}
	return &e
}
