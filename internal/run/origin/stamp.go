//go:build !js

package origin

import (
	"bytes"
	"debug/buildinfo"
	"debug/elf"
	"io"
	"os"
	"regexp"
	"strings"
)

// stampLines are those lines of Go's build information that a commit changes.
var stampLines = regexp.MustCompile(`(?m)^(mod\t|build\tvcs).*\n`)

// CopyUnstamped writes a program without the commit that go build has recorded in it, for a hash. This works only for ELF,
// and only for stamps of one length: a tag or "+dirty" can move addresses. -buildvcs=false avoids that.
func CopyUnstamped(w io.Writer, program *os.File) error {
	info, noInfo := buildinfo.Read(program)
	file, notELF := elf.NewFile(program)
	if noInfo != nil || notELF != nil || !strings.Contains(info.String(), "\tvcs.revision=") {
		_, err := io.Copy(w, program)
		return err
	}
	info.GoVersion = "" // the program has it elsewhere
	stamped := []byte(info.String())
	for _, section := range file.Sections {
		if section.Flags&elf.SHF_ALLOC == 0 || section.Type != elf.SHT_PROGBITS { // notes have the build ID
			continue
		}
		data, err := section.Data()
		if err != nil {
			return err
		}
		for part := range bytes.SplitSeq(data, stamped) {
			if _, err := w.Write(part); err != nil {
				return err
			}
		}
	}
	_, err := w.Write(stampLines.ReplaceAll(stamped, nil))
	return err
}
