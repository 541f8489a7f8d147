package symbols

import (
	"cmp"
	"debug/elf"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/ianlancetaylor/demangle"
	"golang.org/x/arch/x86/x86asm"

	"raftsim/internal/engine/abi"
)

// PackageC is the package in the names of all functions that are not written in Go.
const PackageC = "C"

// Object is a program or a shared library with such functions.
type Object struct {
	// Origin is added to the addresses in the file for the methods of Table. It is the same in all processes.
	Origin uint64
	Hooks  []abi.SimHook // for a library at the address 0

	name         string
	content      io.ReaderAt
	segments     []elf.ProgHeader // with code
	symbols      []symbol
	descriptions []description
	library      extent // the code of the standard library
}

type symbol struct {
	extent
	name string
}

// originShift puts the number of an object above the bits of an address.
const originShift = 48

var standardLibrary = regexp.MustCompile(`^(ld|libc|libpthread|libgcc_s|lib(std)?c\+\+)(\.so|-\d|-linux|[-.]musl)`)

// Add reads a file that a process has mapped. It returns nil if that is not an ELF file.
func (t *Table) Add(name string, content io.ReaderAt) *Object {
	f, err := elf.NewFile(content)
	if err != nil {
		return nil
	}
	static, _ := f.Symbols() // a file may lack either table
	dynamic, _ := f.DynamicSymbols()
	o := t.add(name, f, append(static, dynamic...))
	o.content = content
	if standardLibrary.MatchString(name) {
		o.library = extent{to: 1 << originShift}
		o.Hooks = hooksIn(f, dynamic)
	} else if needed, _ := f.ImportedLibraries(); len(needed) == 0 {
		o.Hooks = o.staticHooks()
	}
	return o
}

func (t *Table) add(name string, f *elf.File, all []elf.Symbol) *Object {
	o := &Object{Origin: uint64(len(t.objects)) << originShift, name: name}
	t.objects = append(t.objects, o)
	for _, p := range f.Progs {
		if p.Type == elf.PT_LOAD && p.Flags&elf.PF_X != 0 {
			o.segments = append(o.segments, p.ProgHeader)
		}
	}
	if section := f.Section(".eh_frame"); section != nil {
		data, _ := section.Data() // without it, stacks end in this file
		o.descriptions = readDescriptions(data, section.Addr)
	}
	for _, s := range all {
		if elf.ST_TYPE(s.Info) != elf.STT_FUNC || s.Size == 0 {
			continue
		}
		o.symbols = append(o.symbols, symbol{extent{from: s.Value, to: s.Value + s.Size}, s.Name})
		if s.Name == "__libc_start_call_main" { // a static program ends with glibc, which begins with this function
			o.library = extent{from: s.Value, to: 1 << originShift}
		}
	}
	slices.SortFunc(o.symbols, func(a, b symbol) int { // the search finds the shortest alias
		return cmp.Or(cmp.Compare(a.from, b.from), len(a.name)-len(b.name), strings.Compare(a.name, b.name))
	})
	return o
}

func hooksIn(f *elf.File, dynamic []elf.Symbol) (hooks []abi.SimHook) {
	const atValue = 8
	for i, s := range dynamic {
		kind := kindOfHook(s.Name)
		isOtherSpinLock := kind == abi.SimHookSpinLock && !strings.HasPrefix(s.Version, "GLIBC")
		if kind >= 0 && !isOtherSpinLock && s.Section != elf.SHN_UNDEF && elf.ST_TYPE(s.Info) == elf.STT_FUNC {
			entry := f.SectionByType(elf.SHT_DYNSYM).Addr + uint64(i+1)*elf.Sym64Size
			hooks = append(hooks, abi.SimHook{Kind: uint64(kind), Value: entry + atValue})
		}
	}
	return hooks
}

func kindOfHook(name string) int {
	return slices.IndexFunc(abi.Hooked[:], func(names []string) bool { return slices.Contains(names, name) })
}

func (o *Object) staticHooks() (hooks []abi.SimHook) {
	hasGlibc := o.library != extent{}
	for _, s := range o.symbols {
		kind := kindOfHook(s.name)
		if kind < 0 || kind == abi.SimHookSpinLock && !hasGlibc {
			continue
		}
		if length := o.movableAt(s.from); length > 0 {
			hooks = append(hooks, abi.SimHook{Kind: uint64(kind), Value: s.from, First: uint64(length)})
		}
	}
	return hooks
}

// movableAt returns the length of an instruction if it also works at another address, and otherwise 0.
func (o *Object) movableAt(address uint64) int {
	const endbr64, longest, mode = "\xf3\x0f\x1e\xfa", 15, 64
	code := o.codeAt(address, longest)
	if code == nil {
		return 0
	}
	if strings.HasPrefix(string(code), endbr64) { // the decoder lacks it
		return len(endbr64)
	}
	instruction, err := x86asm.Decode(code, mode)
	if err != nil || instruction.Op == 0 || instruction.PCRel != 0 {
		return 0
	}
	return instruction.Len
}

// codeAt returns nil if the file lacks these bytes.
func (o *Object) codeAt(address, length uint64) []byte {
	i := slices.IndexFunc(o.segments, func(s elf.ProgHeader) bool { return address-s.Vaddr < s.Filesz })
	if i < 0 {
		return nil
	}
	code := make([]byte, length)
	if _, err := o.content.ReadAt(code, int64(address-o.segments[i].Vaddr+o.segments[i].Off)); err != nil {
		return nil
	}
	return code
}

// EarlierCalls counts the earlier calls of the same callee in the function of a frame outside Go. Unlike its offset, that outlasts
// most edits of the function. It is 0 for an indirect call.
func (t *Table) EarlierCalls(f Frame) (count int) {
	start := f.address%(1<<originShift) - f.Offset
	code := t.objects[f.address>>originShift].codeAt(start, f.Offset)
	calleeAt := func(at int) (offset int64, isCall bool) {
		distance, isCall := amd64.distance(code[at:])
		return int64(at) + distance, isCall
	}
	last := len(code) - sizeOfCALL
	if last < 0 {
		return 0
	}
	callee, isDirect := calleeAt(last)
	for at := range last {
		if other, isCall := calleeAt(at); isDirect && isCall && other == callee {
			count++
		}
	}
	return count
}

// AddressOf returns the address that the file gives to the start of a range of its bytes, or false if no code begins in that range.
func (o *Object) AddressOf(offset, size uint64) (uint64, bool) {
	for _, s := range o.segments {
		if s.Off-offset < size {
			return s.Vaddr - s.Off + offset, true
		}
	}
	return 0, false
}

// ofLibrary matches the functions of standard libraries that lie among those of a program.
var ofLibrary = regexp.MustCompile(`^(<?(std|core|alloc|__gnu_cxx|__cxxabiv1)::|__(gthread|cxa|assert|libc)_|(abort|_start)$)`)

// FrameOfC describes a return address outside Go. It returns false if no file has a function there.
func (t *Table) FrameOfC(address uint64) (f Frame, rule abi.SimRule, ok bool) {
	number, pc := (address-1)>>originShift, (address-1)%(1<<originShift)
	if number >= uint64(len(t.objects)) || t.find(address-1) >= 0 {
		return f, rule, false
	}
	o := t.objects[number]
	var function symbol
	if i, ok := slices.BinarySearchFunc(o.descriptions, pc, description.compare); ok {
		d := o.descriptions[i]
		function, rule = symbol{d.extent, fmt.Sprintf("%#x", d.from)}, d.ruleAt(pc)
	}
	if i, ok := slices.BinarySearchFunc(o.symbols, pc, symbol.compare); ok {
		function = o.symbols[i]
	}
	name := plainName(function.name)
	rule.IsLibrary = o.library.compare(pc) == 0 || ofLibrary.MatchString(name)
	f = Frame{Function: PackageC + "." + name, File: o.name, Offset: pc + 1 - function.from, address: address}
	if rule.IsLibrary { // the readers of stacks then treat it like the runtime of Go
		f.Function, f.File = "runtime."+f.Function, "runtime/"+f.File
	}
	return f, rule, name != ""
}

// decoration matches what compilers add to a name, and the signs that have a meaning in the stacks of Go.
var decoration = regexp.MustCompile(`^_cgo_[0-9a-f]+_C2?func_|\(anonymous namespace\)::|\[abi:\w+\]|[.@].*|[()\[\]/[:cntrl:]]`)

func plainName(name string) string {
	const longest = abi.SimMaxFrameText / 4
	name = demangle.Filter(name, demangle.NoParams, demangle.NoTemplateParams, demangle.NoEnclosingParams, demangle.NoClones)
	name = strings.ReplaceAll(decoration.ReplaceAllString(name, ""), " ", "_")
	return strings.ToValidUTF8(name[:min(len(name), longest)], "")
}

// IsC reports whether a frame is outside Go.
func (f Frame) IsC() bool { return f.Offset != 0 }

// Position returns the line, or for C the offset: "+0x1a".
func (f Frame) Position() string {
	if f.IsC() {
		return fmt.Sprintf("%+#x", f.Offset)
	}
	return fmt.Sprint(f.Line)
}
