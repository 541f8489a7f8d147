package enginecmd

import (
	"os"
	"os/exec"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/dev/testlevel"
	"raftsim/internal/servers/programs"
)

func needsPython(t *testing.T) {
	if _, _, err := findPython(); err != nil {
		testlevel.Lacks(t, err.Error())
	}
}

func enterPythonSample(t *testing.T) {
	buildsServers(t)
	needsPython(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitPass, "init cluster --client python")
	edit("cluster.toml", "count = 3", "count = 1")
}

func TestInitWritesPythonForABinary(t *testing.T) {
	needsPython(t)
	t.Chdir(t.TempDir())
	simrun(t, cli.ExitUsage, "init cluster --client rust", "must be go or python")
	simrun(t, cli.ExitPass, "init cluster --client python --binary /bin/sh", "the client sim/client.py")
	if file := must(programs.LoadFile(".")); file.Clients[0].Builds[0].Binary == "" || isFile("sim/go.mod") {
		t.Error(textOf("cluster.toml"))
	}
	must(0, os.Remove("cluster.toml"))
	simrun(t, cli.ExitUsage, "init cluster --client python --binary /bin/sh", "sim/client.py exists")
}

func TestPythonClientFindsLostWrites(t *testing.T) {
	enterPythonSample(t)
	simrun(t, cli.ExitPass, "--cluster . run calm --twice")
	edit("sim/client.py", `f"put `, `f"get `)
	simrun(t, cli.ExitViolation, "--cluster . run calm", "LIN/")
}

func TestMistakeOfPythonClientIsNotAFinding(t *testing.T) {
	enterPythonSample(t)
	edit("cluster.toml", `"/app/sim/client.py"`, `"/etc/main.py"`) // with files, all cases share one image
	file := textOf("cluster.toml")
	for body, want := range map[string]string{
		"def f(op): typo":                                          "c1 has an exception in get at /etc/main.py:2: NameError",
		"def f(op): json.loads('')":                                "/etc/main.py:2: JSONDecodeError",
		"def f(op): return {1}":                                    "c1 answers get at /etc/main.py:2 with a wrong value",
		"import subprocess; subprocess.run('ls')":                  "FileNotFoundError",
		"def f(op)":                                                `File "/etc/main.py", line 2`,
		"def f(op): threading.Event().wait()":                      "c1 has not returned from get",
		"def f(op): threading.Thread(target=lambda: typo).start()": "in a thread at /etc/main.py:2: NameError",
		"def f(op):\n try: typo\n except Exception: raise simclient.Unknown(1)":  "/etc/main.py:3: NameError",
		"simclient.run({}, unknown=(Exception,))":                                "would hide the bugs",
		"simclient.run({'get': lambda op: '', 'put': id}, judge=lambda h: typo)": `File "/etc/main.py", line 2`,
	} {
		script := "import json, simclient, threading\n" + body + "\nsimclient.run({'get': f, 'put': f}, unknown=(OSError,))"
		must(0, os.WriteFile("cluster.toml", []byte(file), 0o644))
		edit("cluster.toml", "\nbinary =", "\nenv = { PYTHONPATH = '/app/sim' }\nfiles = { '/etc/main.py' = '''"+script+"''' }\nbinary =")
		simrun(t, cli.ExitUsage, "--cluster . run calm", "c1", want)
	}
}

func TestPythonClientMakesBulkWritesAcrossATimeJump(t *testing.T) {
	enterPythonSample(t)
	must(0, os.WriteFile("bulk.seed", []byte(`-- case.toml --
version = 1
scenario = "calm"
seed = 1
base = "calm"
cluster.nodes = 1
workload.clients = 1
workload.application = "native"
run.window = "4s"
run.behaviour = 3
-- overrides --
bulk #0 = at 1s 40 writes over 2s
time-jump #0 = at 2s by 5m
`), 0o644))
	simrun(t, cli.ExitPass, "--cluster . replay bulk.seed")
	edit("sim/client.py", `    ask(op, f"put `, `    ask(op, f"{'get' if op.key > 'w1020' else 'put'} `)
	simrun(t, cli.ExitViolation, "--cluster . replay bulk.seed", "LIN/")
}

func TestInitKeepsTheLibraryPathOfTheShell(t *testing.T) {
	needsPython(t)
	folder := t.TempDir()
	t.Chdir(folder)
	const build = `echo 'int f(){return 0;}' | gcc -shared -xc -o libf.so - && echo 'int f(); int main(){return f();}' | gcc -xc -o server - -L. -lf`
	must(exec.Command("sh", "-c", build).Output())
	simrun(t, cli.ExitUsage, "init cluster --binary ./server", "in your shell")
	t.Setenv("LD_LIBRARY_PATH", "/private:"+folder+":/unused")
	simrun(t, cli.ExitPass, "init cluster --binary ./server")
	if file := must(programs.LoadFile(".")); file.Roles[0].Builds[0].LibraryPath != folder {
		t.Error(textOf("cluster.toml"))
	}
}
