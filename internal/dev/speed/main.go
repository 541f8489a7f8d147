//go:build linux

// Command speed times each feature of raftsim on a small input and on a tenfold one. Run it in the root of the repository:
//
//	go run ./internal/dev/speed [--seed N] [--simrun FILE] [PATTERN]
//
// PATTERN is a regular expression that selects cells by names like "view/real servers". The command prints the tables of
// docs/evidence/figures.md, and on stderr each cell when it is measured. A cell has the CPU seconds of both inputs, with all
// child processes, and in brackets the peak MB of the largest process. Builds do not count.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
)

func main() {
	seed := flag.Uint64("seed", 7, "the `seed` of all inputs")
	simrun := flag.String("simrun", "", "time this `file`, and not a build of ./cmd/simrun")
	flag.Parse()
	log.SetFlags(0)
	if err := run(*seed, *simrun, flag.Args()); err != nil {
		log.Print("speed: ", err)
		os.Exit(2)
	}
}

func run(seed uint64, simrun string, patterns []string) error {
	selected, err := regexp.Compile(strings.Join(patterns, "|"))
	if err != nil {
		return err
	}
	if _, err := os.Stat("cmd/simrun"); err != nil {
		return fmt.Errorf("run the command in the root of the repository: %w", err)
	}
	b := &bench{seed: seed, selected: selected, done: make(map[string]bool)}
	if b.root, err = os.Getwd(); err != nil {
		return err
	}
	if b.work, err = os.MkdirTemp("", "raftsim-speed-"); err != nil {
		return err
	}
	defer os.RemoveAll(b.work)
	install := `go build -C "$ROOT" -o "$PWD/simrun" ./cmd/simrun`
	if simrun != "" {
		b.env = []string{"SIMRUN=" + simrun}
		install = `ln -s "$(cd "$ROOT" && realpath -e "$SIMRUN")" simrun`
	}
	if err := b.once(b.work, install, 0); err != nil {
		return err
	}
	all, err := b.tables()
	if err != nil {
		return err
	} else if all == "" {
		return fmt.Errorf("%q selects nothing: name a feature or a system, like view/core", selected)
	}
	_, err = io.WriteString(os.Stdout, all)
	return err
}

type bench struct {
	root, work string
	env        []string
	seed       uint64
	selected   *regexp.Regexp
	done       map[string]bool // the scripts that once has run
}

// tables measures the selected cells. It leaves out rows and tables that have none.
func (b *bench) tables() (string, error) {
	matrix, list := table{head: []string{"feature"}}, table{head: []string{"feature", "small input", "cost"}}
	for _, s := range systems {
		matrix.head = append(matrix.head, s.name)
	}
	for _, f := range features {
		cells := make([]string, len(systems))
		for i, s := range systems {
			var err error
			if cells[i], err = b.cell(f.name+"/"+s.name, s.job(f)); err != nil {
				return "", err
			}
		}
		matrix.add([]string{f.name}, cells...)
	}
	for _, o := range others {
		cell, err := b.cell(o.name, o.job)
		if err != nil {
			return "", err
		}
		list.add([]string{o.name, fmt.Sprint(o.size, " ", o.unit)}, cell)
	}
	return strings.TrimSuffix(matrix.String()+list.String(), "\n"), nil
}

type table struct {
	head []string
	rows string
}

func (t *table) add(names []string, cells ...string) {
	if strings.Join(cells, "") != "" {
		t.rows += "|" + strings.Join(append(names, cells...), "|") + "|\n"
	}
}

func (t *table) String() string {
	if t.rows == "" {
		return ""
	}
	return "|" + strings.Join(t.head, "|") + "|\n" + strings.Repeat("|---", len(t.head)) + "|\n" + t.rows + "\n"
}

// cell measures a job with both inputs. It returns "" if the job is not selected, or has no command.
func (b *bench) cell(name string, j job) (string, error) {
	if j.command == "" || !b.selected.MatchString(name) {
		return "", nil
	}
	var costs [3]cost // the first one is for the builds
	for i, size := range [...]int{j.size, j.size, 10 * j.size} {
		var err error
		if costs[i], err = b.measure(j, size); err != nil {
			return "", fmt.Errorf("%s: %w", name, err)
		}
	}
	small, large := costs[1], costs[2]
	cell := fmt.Sprintf("%.2f/%.2f (%d/%d)", small.seconds, large.seconds, small.megabytes, large.megabytes)
	log.Printf("%-45s %s", name, cell)
	return cell, nil
}

func (b *bench) measure(j job, size int) (cost, error) {
	folder := filepath.Join(b.work, "in", j.folder)
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return cost{}, err
	}
	if err := b.once(folder, j.setup, 0); err != nil {
		return cost{}, err
	}
	if err := b.once(folder, j.input, size); err != nil {
		return cost{}, err
	}
	if j.history != nil {
		if err := writeHistory(filepath.Join(folder, "history"), j.history, size, b.seed); err != nil {
			return cost{}, err
		}
	}
	return b.shell(folder, "rm -rf out; "+j.command, size, j.exit)
}

// once runs a script, unless it has run with this folder and size.
func (b *bench) once(folder, script string, size int) error {
	key := fmt.Sprint(folder, script, size)
	if b.done[key] {
		return nil
	}
	b.done[key] = true
	_, err := b.shell(folder, script, size, 0)
	return err
}

type cost struct {
	seconds   float64
	megabytes int64
}

// shell runs a script that must end with an exit code. It has simrun in its PATH, and the variables N, SEED, LAST and ROOT.
// SEED to LAST are N seeds.
func (b *bench) shell(folder, script string, size, exit int) (cost, error) {
	output, err := os.Create(filepath.Join(b.work, "output"))
	if err != nil {
		return cost{}, err
	}
	defer output.Close()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.Stdout, cmd.Stderr = folder, output, output
	cmd.Env = append(cmd.Environ(), "PATH="+b.work+":"+os.Getenv("PATH"), "ROOT="+b.root,
		fmt.Sprint("N=", size), fmt.Sprint("SEED=", b.seed), fmt.Sprint("LAST=", b.seed+uint64(size)-1))
	cmd.Env = append(cmd.Env, b.env...)
	if err := cmd.Run(); cmd.ProcessState == nil {
		return cost{}, err
	}
	state := cmd.ProcessState
	if state.ExitCode() != exit {
		end, _ := exec.Command("tail", output.Name()).Output() // the exit code is the error
		return cost{}, fmt.Errorf("with N=%d, this has the exit code %d, not %d: %s\n%s", size, state.ExitCode(), exit, script, end)
	}
	const bytesOfKiB, bytesOfMB = 1 << 10, 1e6
	peak := int64(state.SysUsage().(*syscall.Rusage).Maxrss) * bytesOfKiB
	return cost{seconds: (state.UserTime() + state.SystemTime()).Seconds(), megabytes: peak / bytesOfMB}, nil
}
