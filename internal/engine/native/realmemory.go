package native

// This file finds out what a guest does not tell about its memory.

import (
	"bytes"
	"debug/elf"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// hasExactHoles reports whether the real kernel fills a memoryFile page by page, and tells which pages it has filled.
var hasExactHoles = sync.OnceValue(func() bool {
	const folder = "/sys/kernel/mm/transparent_hugepage/"
	bySize, _ := filepath.Glob(folder + "*/shmem_enabled")
	for _, name := range append(bySize, folder+"shmem_enabled") {
		text, _ := os.ReadFile(name) // a kernel without huge pages lacks it
		for choice := range strings.FieldsSeq(string(text)) {
			if slices.Contains([]string{"[always]", "[within_size]", "[force]"}, choice) {
				return false
			}
		}
	}
	f, err := newMemoryFile()
	if err != nil {
		return false
	}
	defer f.close()
	return f.resize(sharedSize) == nil && f.writeAt([]byte{1}, pageSize) == nil && f.nextData(0) == pageSize
})

// memoryUse says which functions the linker has kept in a program.
type memoryUse struct {
	once       sync.Once
	mayRecover bool // debug.SetPanicOnFault
	mayProtect bool // Mprotect of package syscall or unix
}

func (b *Binary) memoryUse() *memoryUse {
	b.use.once.Do(func() {
		table := functionTable(b.Path)
		mayHave := func(name string) bool { return len(table) == 0 || bytes.Contains(table, []byte(name+"\x00")) }
		b.use.mayRecover = mayHave("runtime/debug.setPanicOnFault")
		b.use.mayProtect = mayHave("syscall.Mprotect") || mayHave("/unix.Mprotect")
	})
	return b.use
}

// functionTable has the names of all functions of a Go program, also of inlined ones. It is empty after an error.
func functionTable(path string) (table []byte) {
	f, err := elf.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	if section := f.Section(".gopclntab"); section != nil {
		table, _ = section.Data()
	}
	return table
}

// realBytes returns how many bytes of a range the real process has mapped, and how many of them are shared and writable.
func (p *Process) realBytes(from, to int64) (mapped, writable int64) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", p.guest.pid))
	p.check(err)
	for line := range strings.Lines(string(text)) {
		var start, end int64
		var access string
		if _, err := fmt.Sscanf(line, "%x-%x %s", &start, &end, &access); err != nil || start >= to {
			break
		}
		common := max(min(to, end)-max(from, start), 0)
		mapped += common
		if strings.Contains(access, "w") && strings.Contains(access, "s") {
			writable += common
		}
	}
	return mapped, writable
}

// checkProtection refuses to lose the stores in a mapping that has become writable without the host's knowledge.
func (p *Process) checkProtection(m *mapping) {
	isReadOnly := m.shared && !m.writable
	if !isReadOnly || p.guest.hasChannel {
		return
	}
	if _, writable := p.realBytes(m.at, m.at+m.size); writable > 0 {
		p.end(Exit{Err: &UnsupportedError{Feature: SystemCall, Name: "mprotect with PROT_WRITE for " + m.path}})
	}
}
