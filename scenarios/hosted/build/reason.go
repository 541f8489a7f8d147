package build

import (
	"fmt"
	"os"
	"strings"
)

// checkDirectory refuses what cannot be the folder of a program.
func checkDirectory(directory string) error {
	info, err := os.Stat(directory)
	switch {
	case os.IsNotExist(err):
		return fmt.Errorf("the folder %s does not exist; name the folder of a main package", directory)
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s is a file; name the folder of a main package", directory)
	}
	return nil
}

// reasons are what the go command says about programs that WebAssembly cannot run, and why.
var reasons = []struct{ said, why string }{
	{"no Go files in", "it has no Go files; name the folder of a main package"},
	{"build constraints exclude all Go files", "a package has only files for other systems or for cgo, which WebAssembly does not have"},
	{"Mmap", "it maps files into memory, which WebAssembly cannot do; use a store that reads and writes its file"},
	{"undefined: syscall.", "it calls the operating system in a way that WebAssembly does not have"},
	{"undefined: unix.", "it calls the operating system in a way that WebAssembly does not have"},
}

// reasonOf returns why the go command refused a program for WebAssembly.
func reasonOf(output string) string {
	for _, r := range reasons {
		if strings.Contains(output, r.said) {
			return r.why
		}
	}
	return "the Go compiler refuses it for GOOS=wasip1"
}
