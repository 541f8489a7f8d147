package native

import (
	"debug/elf"
	"encoding/binary"
	"errors"
	"os"
)

// dropLoader removes the name of the dynamic loader from a program that needs no shared library.
func dropLoader(program string) error {
	file, err := os.Open(program)
	if err != nil {
		return err
	}
	defer file.Close()
	var header elf.Header64
	if binary.Read(file, le, &header) != nil || string(header.Ident[:len(elf.ELFMAG)]) != elf.ELFMAG {
		return nil // the caller says that it is not a program
	}
	kind := make([]byte, 4)
	for i := range int64(header.Phnum) {
		at := int64(header.Phoff) + i*int64(header.Phentsize)
		if _, err := file.ReadAt(kind, at); err != nil {
			return err
		}
		if elf.ProgType(le.Uint32(kind)) != elf.PT_INTERP {
			continue
		}
		// Only a fresh program gets here. An older one may be running, and cannot be opened like this.
		fresh, err := os.OpenFile(program, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		_, err = fresh.WriteAt(le.AppendUint32(nil, uint32(elf.PT_NULL)), at)
		return errors.Join(err, fresh.Close())
	}
	return nil
}
