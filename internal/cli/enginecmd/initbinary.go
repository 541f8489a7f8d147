package enginecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/engine/image"
)

const includeLine = `
# include = ["/usr/share/myserver"] # further files that it reads, such as a JDK; raftsim collects its libraries`

// initBinary writes a file for a finished program.
func initBinary(cmd *cobra.Command, folder, binary string, write ownWriter) error {
	further := includeLine
	found, err := image.Collect(image.Source{Binary: binary})
	if folders := os.Getenv("LD_LIBRARY_PATH"); err != nil && folders != "" {
		folders = neededFolders(binary, folders)
		found, err = image.Collect(image.Source{Binary: binary, LibraryPath: folders})
		further += fmt.Sprintf("\nenv = { LD_LIBRARY_PATH = %q }", folders)
	}
	if err != nil {
		return err
	}
	if isOnPath := !strings.Contains(binary, "/") && !found.UsesDir(); !isOnPath && !filepath.IsAbs(binary) {
		from, _ := filepath.Abs(folder) // Collect has found the working directory
		to, _ := filepath.Abs(binary)
		if binary, err = filepath.Rel(from, to); err != nil {
			return err
		}
		if filepath.IsLocal(binary) {
			binary = "./" + binary
		}
	}
	const leads = `# leads = { log = "became leader" } # so that faults aim at the leader`
	return write(cmd, folder, binary, fmt.Appendf(nil, ownFile, "binary", binary, further, leads))
}

// neededFolders returns a library path without the folders that a binary can do without, so that no other part of the
// user's environment goes into the file.
func neededFolders(binary, libraryPath string) string {
	folders := filepath.SplitList(libraryPath)
	for i := len(folders) - 1; i >= 0; i-- {
		fewer := slices.Concat(folders[:i], folders[i+1:])
		if _, err := image.Collect(image.Source{Binary: binary, LibraryPath: strings.Join(fewer, ":")}); err == nil {
			folders = fewer
		}
	}
	return strings.Join(folders, ":")
}
