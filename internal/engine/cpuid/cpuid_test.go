package cpuid

import (
	"debug/elf"
	"encoding/binary"
	"strings"
	"testing"

	"raftsim/internal/engine/overlay"
)

func TestOnlyInstructionsChange(t *testing.T) {
	const invalid, nop = "\x06", "\x90"
	for name, pattern := range map[string]string{ // ? is a CPUID
		"twice":              "?\x31\xc0?",
		"after endbr64":      "\xf3\x0f\x1e\xfa?",
		"after AVX":          "\xc5\xf8\x77\x62\xf1\x7c\x48\x10\x07?",
		"in a constant":      "\xb8\x0f\xa2\x00\x00?",
		"in two":             "\xb0\x0f\xa2",
		"in a table":         "\xc3" + invalid + nop + opcode,
		"after padding":      invalid + "\x66\x0f\x1f\x44\x00\x00?",
		"long after a table": invalid + strings.Repeat(nop, trustAfter) + "?",
	} {
		code := []byte(strings.ReplaceAll(pattern, "?", opcode))
		hideInFunction(code)
		if string(code) != strings.ReplaceAll(pattern, "?", overlay.CPUID) {
			t.Errorf("%s: got % x", name, code)
		}
	}
}

func TestKernelWithoutFSBase(t *testing.T) {
	for words, want := range map[[4]uint64]bool{{6, 4096, 26, 2}: true, {6, 2, 26, 1}: false, {6, 26, 2, 2}: false} {
		vector, _ := binary.Append(nil, binary.LittleEndian, words)
		if permitsFSBase(vector) != want {
			t.Errorf("%v: want %v", words, want)
		}
	}
}

func TestFileWithoutSections(t *testing.T) {
	header := elf.Header64{Type: uint16(elf.ET_EXEC), Machine: uint16(elf.EM_X86_64), Version: 1, Phoff: 64, Phentsize: 56, Phnum: 1}
	copy(header.Ident[:], elf.ELFMAG+"\x02\x01\x01")
	data, _ := binary.Append(nil, binary.LittleEndian, header)
	data, _ = binary.Append(data, binary.LittleEndian, elf.Prog64{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_X), Off: 120, Filesz: 2})
	data = append(data, opcode+opcode...)
	if err := HideIn(data); err != nil || !strings.HasSuffix(string(data), overlay.CPUID+opcode) {
		t.Errorf("%v: % x", err, data)
	}
}
