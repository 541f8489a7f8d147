package origin

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"github.com/cespare/xxhash/v2"

	"raftsim/internal/engine/program"
	"raftsim/sim"
)

// Native has what else decides the runs of programs with cgo, and of binaries. It is zero for pure Go.
type Native struct {
	Compiler  string `json:"c_compiler,omitempty"`
	Libc      string `json:"libc,omitempty"`
	Files     string `json:"files,omitempty"`     // a hash of the binaries and their files
	Processor string `json:"processor,omitempty"` // of the machine that makes the runs
}

// NativeOf describes the programs of a system.
func NativeOf(programs ...*program.Executable) (n Native) {
	var hashes []byte
	for _, e := range programs {
		if e.HasC() {
			n.Compiler, n.Libc, n.Processor = asPart(e.C.Compiler), asPart(e.C.Libc), processor()
		}
		if e.Binary != "" {
			hashes = append(hashes, e.Hash...)
		}
	}
	if hashes != nil {
		n.Files = fmt.Sprintf("%016x", xxhash.Sum64(hashes))
	}
	return n
}

// Differences names the fields that differ.
func (n Native) Differences(other Native) (names []string) {
	for i, f := range n.fields() {
		if *f.value != *other.fields()[i].value {
			names = append(names, f.name)
		}
	}
	return names
}

type field struct {
	word  string // begins its part of the line
	name  string
	value *string
}

func (n *Native) fields() []field {
	return []field{
		{word: "compiler", name: "the C compiler", value: &n.Compiler},
		{word: "libc", name: "the C library", value: &n.Libc},
		{word: "files", name: "the files of the binaries", value: &n.Files},
		{word: "processor", name: "the processor", value: &n.Processor},
	}
}

func (n *Native) set(word, value string) {
	for _, f := range n.fields() {
		if f.word == word {
			*f.value = value
		}
	}
}

// asPart returns a text that Parse reads back unchanged.
func asPart(text string) string {
	return sim.Printable(strings.Join(strings.Fields(strings.ReplaceAll(text, ",", " ")), " "))
}

// onThisMachine replaces the processor of the machine that has made a bundle.
func (o Origin) onThisMachine() Origin {
	if o.Processor != "" {
		o.Processor = processor()
	}
	return o
}

// processor has numbers too, because virtual machines give many models one name.
func processor() string {
	text, _ := os.ReadFile("/proc/cpuinfo") // an origin has only what is known
	first, _, _ := strings.Cut(string(text), "\n\n")
	values := map[string]string{}
	for line := range strings.Lines(first) {
		key, value, _ := strings.Cut(line, ":")
		values[strings.TrimSpace(key)] = asPart(value)
	}
	return fmt.Sprintf("%s (family %s model %s)", cmp.Or(values["model name"], unknown), values["cpu family"], values["model"])
}
