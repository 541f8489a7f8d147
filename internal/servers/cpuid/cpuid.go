// Package cpuid hides the real processor from C code.
package cpuid

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"

	"raftsim/internal/servers/native/overlay"
)

var lineWithCPUID = regexp.MustCompile(`(?m)^ *([0-9a-f]+):\s+0f a2\s+cpuid`)

// Hide replaces each CPUID in the C code of a program. Otherwise C would choose its code by the real processor, and
// take real random numbers from it. Only a disassembler can tell that instruction from a part of another.
func Hide(program string) error {
	data, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	file, err := elf.NewFile(bytes.NewReader(data))
	if err != nil {
		return nil // the caller says that it is not a program
	}
	symbols, err := file.Symbols()
	if err != nil {
		return err
	}
	address, changed := map[string]uint64{}, false
	for _, s := range symbols {
		address[s.Name] = s.Value
	}
	for _, s := range symbols {
		isGo := address["runtime.text"] <= s.Value && s.Value < address["runtime.etext"]
		if isGo || elf.ST_TYPE(s.Info) != elf.STT_FUNC || s.Size == 0 {
			continue
		}
		home := file.Sections[s.Section]
		offset := home.Offset + s.Value - home.Addr
		code := data[offset : offset+s.Size]
		if !bytes.Contains(code, []byte{0x0f, 0xa2}) {
			continue
		}
		listing, err := exec.Command("objdump", "-D", "-bbinary", "-mi386:x86-64",
			fmt.Sprint("--start-address=", offset), fmt.Sprint("--stop-address=", offset+s.Size), program).Output()
		if err != nil {
			return fmt.Errorf("a build with cgo needs objdump: %w", err)
		}
		for _, line := range lineWithCPUID.FindAllSubmatch(listing, -1) {
			at, _ := strconv.ParseUint(string(line[1]), 16, 64)
			copy(data[at:], overlay.CPUID)
			changed = true
		}
	}
	if !changed { // an older program, which may be running
		return nil
	}
	return os.WriteFile(program, data, 0)
}

// HideIn is Hide for a file without symbols. The table for unwinding says where its functions begin.
func HideIn(data []byte) error {
	file, err := elf.NewFile(bytes.NewReader(data))
	if err != nil || file.Section(".text") == nil {
		return nil
	}
	text, starts := file.Section(".text"), []int{0}
	if table := file.Section(".eh_frame_hdr"); table != nil {
		for at := table.Offset + 12; at+8 <= table.Offset+table.Size; at += 8 {
			starts = append(starts, int(table.Addr-text.Addr)+int(int32(binary.LittleEndian.Uint32(data[at:]))))
		}
	}
	starts = append(starts, int(text.Size))
	slices.Sort(starts)
	code, origin := data[text.Offset:][:text.Size], map[uint64]int{}
	var suspects []byte
	for i, from := range starts[:len(starts)-1] {
		if from < 0 || starts[i+1] > len(code) {
			continue
		}
		if last := bytes.LastIndex(code[from:starts[i+1]], []byte{0x0f, 0xa2}); last >= 0 {
			for at := range last + 1 {
				if code[from+at+1] == 0xa2 {
					origin[uint64(len(suspects)+at)] = from + at
				}
			}
			suspects = append(append(suspects, code[from:from+last+2]...), bytes.Repeat([]byte{0x90}, 16)...)
		}
	}
	if suspects == nil {
		return nil
	}
	scratch, err := os.CreateTemp("", "code")
	if err != nil {
		return err
	}
	defer os.Remove(scratch.Name())
	defer scratch.Close()
	if _, err := scratch.Write(suspects); err != nil {
		return err
	}
	listing, err := exec.Command("objdump", "-D", "-bbinary", "-mi386:x86-64", scratch.Name()).Output()
	for _, line := range lineWithCPUID.FindAllSubmatch(listing, -1) {
		at, _ := strconv.ParseUint(string(line[1]), 16, 64)
		copy(code[origin[at]:], overlay.CPUID)
	}
	return err
}
