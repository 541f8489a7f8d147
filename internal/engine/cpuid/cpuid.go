// Package cpuid hides the real processor from C code. Otherwise that code would choose its instructions by the processor,
// and take real random numbers from it. The package also checks that this machine can run C threads.
package cpuid

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"slices"

	"golang.org/x/arch/x86/x86asm"

	"raftsim/internal/engine/overlay"
)

// Hide replaces each CPUID in the C code of a program that was built with cgo.
func Hide(program string) error {
	data, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	if err := hide(data, true); err != nil {
		return fmt.Errorf("%s: %w", program, err)
	}
	return os.WriteFile(program, data, 0)
}

// HideIn replaces each CPUID in a program or library for amd64, which needs no symbols. It leaves other files unchanged.
func HideIn(data []byte) error { return hide(data, false) }

const opcode = "\x0f\xa2"

func hide(data []byte, keepsGo bool) error {
	file, err := elf.NewFile(bytes.NewReader(data))
	if err != nil || file.Machine != elf.EM_X86_64 || file.Type == elf.ET_REL {
		return nil
	}
	for _, section := range codeOf(file) {
		if size := uint64(len(data)); section.Offset > size || section.Size > size-section.Offset {
			return fmt.Errorf("the file ends before its section %q does", section.Name)
		}
		code := data[section.Offset:][:section.Size]
		if !bytes.Contains(code, []byte(opcode)) {
			continue
		}
		f := functionsOf(file, section)
		for i, start := range f.bounds[:len(f.bounds)-1] {
			if isGo := f.goStart <= start && start < f.goEnd; !isGo || !keepsGo {
				hideInFunction(code[start:f.bounds[i+1]])
			}
		}
	}
	return nil
}

// codeOf returns the sections with code. If a file has none, its executable segments take their place.
func codeOf(file *elf.File) (code []elf.SectionHeader) {
	for _, s := range file.Sections {
		if s.Type == elf.SHT_PROGBITS && s.Flags&elf.SHF_EXECINSTR != 0 {
			code = append(code, s.SectionHeader)
		}
	}
	for _, p := range file.Progs {
		if len(file.Sections) == 0 && p.Type == elf.PT_LOAD && p.Flags&elf.PF_X != 0 {
			code = append(code, elf.SectionHeader{Name: ".text", Addr: p.Vaddr, Offset: p.Off, Size: p.Filesz})
		}
	}
	return code
}

// functions has offsets in a section.
type functions struct {
	bounds         []uint64 // sorted: the start of each known function, and both ends of the section
	goStart, goEnd uint64
}

func functionsOf(file *elf.File, section elf.SectionHeader) functions {
	f := functions{bounds: []uint64{0, section.Size}}
	for _, address := range unwoundFunctions(file) {
		f.bounds = append(f.bounds, address-section.Addr)
	}
	symbols, _ := file.Symbols() // a file may lack each table
	exported, _ := file.DynamicSymbols()
	for _, s := range append(symbols, exported...) {
		offset := s.Value - section.Addr
		switch {
		case s.Name == "runtime.text":
			f.goStart = offset
		case s.Name == "runtime.etext":
			f.goEnd = offset
		case elf.ST_TYPE(s.Info) != elf.STT_FUNC:
			continue
		}
		f.bounds = append(f.bounds, offset)
	}
	f.bounds = slices.DeleteFunc(f.bounds, func(offset uint64) bool { return offset > section.Size })
	slices.Sort(f.bounds)
	return f
}

// unwoundFunctions returns the addresses in the table for unwinding stacks, which stripped files keep.
func unwoundFunctions(file *elf.File) (addresses []uint64) {
	// Linkers write version 1, with signed offsets of 4 bytes from the start of the table.
	const usualFormat, headerSize, rowSize = "\x01\x1b\x03\x3b", 12, 8
	i := slices.IndexFunc(file.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_GNU_EH_FRAME })
	if i < 0 {
		return nil
	}
	table, err := io.ReadAll(file.Progs[i].Open())
	if err != nil || !bytes.HasPrefix(table, []byte(usualFormat)) {
		return nil
	}
	for at := headerSize; at+rowSize <= len(table); at += rowSize {
		addresses = append(addresses, file.Progs[i].Vaddr+uint64(int32(binary.LittleEndian.Uint32(table[at:]))))
	}
	return addresses
}

// trustAfter is the number of valid instructions that must follow unknown bytes. Assembly code keeps tables between its
// functions, which must not change. About one in ten instructions is invalid there.
const trustAfter = 64

// hideInFunction decodes the code, because the opcode can also be a part of another instruction.
func hideInFunction(code []byte) {
	doubt := 0
	for at := 0; ; {
		distance := bytes.Index(code[min(at, len(code)):], []byte(opcode))
		if distance < 0 {
			return
		}
		for suspect := at + distance; at <= suspect; {
			length := lengthOf(code[at:])
			if at == suspect && doubt <= 0 {
				copy(code[at:], overlay.CPUID)
			}
			switch {
			case length == 0:
				doubt = trustAfter
			case isTypical(code[at:]):
				doubt = 0
			default:
				doubt--
			}
			at += max(length, 1)
		}
	}
}

// isTypical reports whether the first instruction is common before a CPUID, and rare in a table.
func isTypical(code []byte) bool {
	const clearEAX, padding = "\x31\xc0", "\x0f\x1f"
	return bytes.HasPrefix(code, []byte(clearEAX)) || bytes.HasPrefix(bytes.TrimLeft(code, "\x66\x2e"), []byte(padding))
}

// lengthOf returns the length of the first instruction, or 0 if it is unknown.
func lengthOf(code []byte) int {
	const endbr64, longest, mode = "\xf3\x0f\x1e\xfa", 15, 64
	if bytes.HasPrefix(code, []byte(endbr64)) { // the decoder lacks it, and it begins many functions
		return len(endbr64)
	}
	var whole [longest]byte
	copy(whole[:], code)
	instruction, err := x86asm.Decode(whole[:], mode)
	if err != nil || instruction.Op == 0 {
		return 0
	}
	return instruction.Len
}
