package build

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
)

var le = binary.LittleEndian

// dropLoader removes the name of the dynamic loader from a program that needs no shared library, and does the loader's work.
func dropLoader(program string) error {
	data, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	file, err := elf.NewFile(bytes.NewReader(data))
	if err != nil {
		return nil // the caller says that it is not a program
	}
	loader := slices.IndexFunc(file.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
	if loader < 0 { // an older program, which may be running, and cannot be written then
		return nil
	}
	var header elf.Header64
	if _, err := binary.Decode(data, le, &header); err != nil {
		return err
	}
	le.PutUint32(data[header.Phoff+uint64(loader)*uint64(header.Phentsize):], uint32(elf.PT_NULL))
	if file.Machine == elf.EM_AARCH64 {
		if err := fillOffsetTable(file, data); err != nil {
			return fmt.Errorf("%s: %w", program, err)
		}
	}
	return os.WriteFile(program, data, 0)
}

// fillOffsetTable writes the addresses of the race detector's variables into the global offset table. On amd64, the linker does that.
func fillOffsetTable(file *elf.File, data []byte) error {
	table, section := file.Section(".got"), file.Section(".rela")
	if table == nil || section == nil {
		return nil
	}
	relocations := make([]elf.Rela64, section.Size/uint64(binary.Size(elf.Rela64{})))
	symbols, err := file.DynamicSymbols()
	if err = errors.Join(err, binary.Read(section.Open(), le, relocations)); err != nil {
		return err
	}
	for _, r := range relocations {
		kind, number, at := elf.R_AARCH64(elf.R_TYPE64(r.Info)), int(elf.R_SYM64(r.Info)), r.Off-table.Addr
		if kind != elf.R_AARCH64_GLOB_DAT || number < 1 || number > len(symbols) || at >= table.Size {
			return fmt.Errorf("the relocation %v at %#x needs a dynamic loader", kind, r.Off)
		}
		le.PutUint64(data[table.Offset+at:], symbols[number-1].Value+uint64(r.Addend))
	}
	return nil
}
