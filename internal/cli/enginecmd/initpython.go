package enginecmd

import (
	"cmp"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/subject"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/tools/campaign"
)

var (
	//go:embed python/client.py
	pythonClient []byte
	//go:embed python/queueclient.py
	pythonQueueClient []byte
	// pythonLibrary is a copy from the module simclient. A test keeps it current.
	//
	//go:embed python/simclient.py.txt
	pythonLibrary []byte
)

const pythonTable = `# Add the folder of your driver to include, like "/usr/lib/python3/dist-packages/kazoo".
[[client]]
binary = %q
include = [%q, "sim/client.py", "sim/simclient.py"]
args = ["-B", "-u", "/app/sim/client.py"]
count = 3`

// initSampleWithPython writes the sample server, and a client in Python.
func initSampleWithPython(cmd *cobra.Command, folder string) error {
	module := filepath.Join(folder, "sim")
	content, _ := start.ReadFile("start/cluster.toml.txt")
	if err := mustBeNew(module); err != nil {
		return err
	}
	if err := writePython(folder, content); err != nil {
		return err
	}
	if err := copyStart("start/sim/server", filepath.Join(module, "server")); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(module, "go.mod"), []byte("module sim\n\ngo "+versionOfSim+"\n"), 0o666); err != nil {
		return err
	}
	return announceSample(cmd, folder)
}

// writeOwnWithPython is writeOwn with a client in Python.
func writeOwnWithPython(cmd *cobra.Command, folder, server string, content []byte) error {
	if err := writePython(folder, content); err != nil {
		return err
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(), `wrote %s with the server %s, and the client %s
In both files, change the lines that say CHANGE. Then try a run without faults:

  %s --cluster %s run calm
`, filepath.Join(folder, clusterfile.FileName), server, filepath.Join(folder, "sim", "client.py"),
		cmd.Root().Annotations[subject.Program], campaign.Quoted(folder))
	return err
}

// writePython writes the client, and a cluster.toml in which it replaces the client of a template.
func writePython(folder string, template []byte) error {
	interpreter, standardLibrary, err := findPython()
	if err != nil {
		return err
	}
	text, program := withTable(string(template), "[[client]]", fmt.Sprintf(pythonTable, interpreter, standardLibrary)), pythonClient
	if strings.Contains(text, queueModel) {
		program = pythonQueueClient
	}
	file, sim := filepath.Join(folder, clusterfile.FileName), filepath.Join(folder, "sim")
	client, library := filepath.Join(sim, "client.py"), filepath.Join(sim, "simclient.py")
	if err := cmp.Or(mustBeNew(file), mustBeNew(client), mustBeNew(library)); err != nil {
		return err
	}
	if err := os.MkdirAll(sim, 0o777); err != nil {
		return err
	}
	for name, content := range map[string][]byte{file: []byte(text), client: program, library: pythonLibrary} {
		if err := os.WriteFile(name, content, 0o666); err != nil {
			return err
		}
	}
	return writeSchema(folder)
}

// findPython prefers the interpreter of the system, because other machines have it at the same path.
func findPython() (interpreter, standardLibrary string, err error) {
	const script = `import json, os, sys
assert sys.version_info >= (3, 9)
print(os.path.realpath(sys.executable))
print(os.path.dirname(os.__file__))`
	for _, name := range []string{"/usr/bin/python3", "python3"} {
		var output []byte
		output, err = exec.Command(name, "-I", "-S", "-B", "-c", script).Output()
		if err == nil {
			interpreter, standardLibrary, _ = strings.Cut(strings.TrimSpace(string(output)), "\n")
			return interpreter, standardLibrary, nil
		}
	}
	return "", "", fmt.Errorf("--client python needs python3 on the PATH, in version 3.9 or later: %w", err)
}
