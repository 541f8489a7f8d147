package overlay

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// addARM64 connects the library with the guest's kernel on arm64. It edits the shared texts, which are written for amd64.
func (l *library) addARM64() {
	const kernel, names = "runtime/simkernel.go", "runtime/simnames.go"
	l.files["runtime/simarm64.go"] = textOf("arm64.go") + l.callTables()
	l.addGate("SVC", "CALL_GATE", textOf("gate_arm64.s"))
	for _, name := range gated {
		l.files[name] = callGate + l.files[name]
	}
	// On Linux, the second result is the register that still has the second argument.
	l.addSyscalls("a2")
	l.addHashOfAMD64()
	l.insert(
		change{"runtime/rt0_linux_arm64.s", "TEXT _rt0_arm64_linux(SB)", "JMP runtime·simStart(SB)"},
		change{"runtime/proc.go", "cpu.Initialize(env)", "simProcessorARM64()"},
		change{"runtime/timestub.go", "func time_now() ", "return simTime()"},
		change{"runtime/signal_unix.go", "func sigFetchG(", "if gp := simAtGate(); gp != nil { return gp }"},
	)
	l.replace(
		// A plain load could overtake the exchange of Turn before it, and the host would sleep until its timeout.
		change{kernel, "h.HostSleeps != 0", "atomic.Load(&h.HostSleeps) != 0"},
		// A call is BL: an opcode of 6 bits, and a signed distance in instructions.
		change{names, "callOpcode, callSize = 0xe8, 5", "callOpcode, callSize = 0b100101, 4"},
		change{names, "f.datap.etext; pc++", "f.datap.etext; pc += callSize"},
		change{names, "*(*byte)(unsafe.Pointer(pc)) != callOpcode", "*(*uint32)(unsafe.Pointer(pc))>>26 != callOpcode"},
		change{names, "callSize + uintptr(*(*int32)(unsafe.Pointer(pc + 1)))", "callSize*uintptr(*(*int32)(unsafe.Pointer(pc))<<6>>6)"},
	)
}

// addHashOfAMD64 leads the hash functions of maps to those of hash_arm64.go.txt.
func (l *library) addHashOfAMD64() {
	const word, bytes = "JMP ·simHashWord<ABIInternal>(SB)", "JMP ·simHashBytes<ABIInternal>(SB)"
	file := "runtime/asm_arm64.s"
	jumps := []change{
		{file, "TEXT runtime·memhash32<", "MOVWU (R0), R0; " + word},
		{file, "TEXT runtime·memhash64<", "MOVD (R0), R0; " + word},
		{file, "TEXT runtime·memhash<", bytes},
		{file, "TEXT runtime·strhash<", "JMP ·simHashString<ABIInternal>(SB)"},
	}
	if !strings.Contains(l.read(file), jumps[0].anchor) { // from Go 1.27 on
		file = "internal/runtime/maps/memhash_arm64.s"
		jumps = []change{{file, "TEXT ·memHash32AES<", "MOVWU R0, R0; " + word}, {file, "TEXT ·memHash64AES<", word}, {file, "TEXT ·memHashAES<", bytes}}
	}
	l.insert(jumps...)
	l.files[file] += textOf("hash_arm64.s")
	pkg := path.Dir(file)
	l.files[pkg+"/simhash.go"] = strings.Replace(textOf("hash_arm64.go"), "package runtime", "package "+path.Base(pkg), 1)
}

// addDetectorOfARM64 lets the race detector make system calls, and gives it a stack.
func (l *library) addDetectorOfARM64() {
	l.files[gated[0]] += textOf("race_arm64.s")
	l.insert(
		change{gated[0], "TEXT runtime·simTrap(SB)", "JMP simTrapOfC<>(SB)\nTEXT simTrapOfGo<>(SB),NOSPLIT|NOFRAME,$0"},
		// Without cgo, the thread has no storage of its own. There is only one thread, so a variable does the job.
		change{"runtime/tls_arm64.s", "TEXT runtime·save_g(SB)", "MOVD g, runtime·simSavedG(SB)"},
	)
	l.replace(
		change{gated[0], "simArguments(SB), R1\n", "simArguments(SB), R1\n\tJMP\tsimOtherStack<>(SB)\n"},
		change{raceThunk, "#define load_g ", "#define load_g MOVD $runtime·simSavedG(SB), R11; MOVD (R11), g\n#define load_g_of_thread "},
		change{"runtime/simrace.go", " && uint64(simRegisters[12]-simSystemStack) < simSystemStackSize", ""}, // simTrapOfC has checked that
	)
	// Go gives an address in the detector as the place of an atomic access, which has no name. Take the return address, as on amd64.
	l.files[raceThunk] = strings.ReplaceAll(l.read(raceThunk), "MOVD\tR9, R2\t// pc", "MOVD\t0(RSP), R2")
}

// callGate puts the return address into R17, because many callers have no frame and keep their own in R30.
// The word is ADR .+8, R17. The assembler turns ADR 2(PC) into a distance of 0.
const callGate = "#define CALL_GATE WORD $0x10000051; JMP runtime·simGate(SB)\n"

// callTables returns the source of the tables that translate the numbers of system calls.
func (l *library) callTables() string {
	const (
		firstShared = 424 // from this number on, all architectures agree
		noCall      = firstShared - 1
	)
	var toAMD64, toARM64 [firstShared]uint16
	for i := range firstShared {
		toAMD64[i], toARM64[i] = noCall, noCall
	}
	onAMD64 := l.callNumbers("amd64")
	for name, number := range l.callNumbers("arm64") {
		if other, ok := onAMD64[name]; ok && number < firstShared {
			toAMD64[number], toARM64[other] = uint16(other), uint16(number)
		}
	}
	return fmt.Sprintf("\nvar simToAMD64 = %#v\n\nvar simToARM64 = %#v\n", toAMD64, toARM64)
}

var callNumber = regexp.MustCompile(`SYS_(\w+) += (\d+)`)

// callNumbers returns the numbers of the system calls by their names. The lists of package syscall lack the newer calls.
func (l *library) callNumbers(architecture string) map[string]int {
	file := "cmd/vendor/golang.org/x/sys/unix/zsysnum_linux_" + architecture + ".go"
	numbers := make(map[string]int)
	for _, match := range callNumber.FindAllStringSubmatch(l.read(file), -1) {
		numbers[match[1]], _ = strconv.Atoi(match[2]) // it has only digits
	}
	if _, ok := numbers["NEWFSTATAT"]; !ok { // some versions have another name for it on arm64
		l.err = cmp.Or(l.err, errors.New(file+" lacks SYS_NEWFSTATAT"))
	}
	return numbers
}
