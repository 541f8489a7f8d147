package main

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/seedflags"
	"raftsim/internal/servers/cluster"
	"raftsim/scenarios"
	"raftsim/sim"
)

// choicesFor returns the flags of the command, over those that a seed file remembers.
func (s subject) choicesFor(file *cluster.File, seedFile string) (cluster.Choices, error) {
	data, piped := s.piped[seedFile]
	if !piped {
		data, _ = os.ReadFile(seedFile) // the command reports a file that it cannot read
	}
	text, _ := scenarios.DecodeText(seedFile, data)
	remembered := make(cluster.Choices)
	for _, flag := range seedflags.Read(text) {
		one, err := file.ParseChoices([]string{flag})
		if err != nil {
			line := 1 + slices.IndexFunc(strings.Split(text, "\n"), func(line string) bool {
				return slices.Equal(seedflags.Read("-- case.toml --\n"+line), []string{flag})
			})
			return nil, &scenarios.FileError{File: seedFile, Line: line, Problem: sim.Printable(err.Error())}
		}
		maps.Copy(remembered, one)
	}
	return s.choices.Over(remembered), nil
}

// mostPiped is the number of bytes of a pipe in which its flags must be.
const mostPiped = 16 << 20

// readPipes reads the seed files that are pipes, because the build needs their flags. A pipe can be read only once, so the
// command gets a new one with the same content. Call the second result after the command.
func (s *subject) readPipes(command []string) (changed []string, done func(), err error) {
	var opened []*os.File
	done = func() {
		for _, f := range opened {
			f.Close()
		}
	}
	changed, s.piped = slices.Clone(command), make(map[string][]byte)
	for i, name := range command {
		if s.cluster == "" || !slices.Contains(s.seedFiles, name) || hasValue(command[max(i-1, 0)]) {
			continue
		} else if info, err := os.Stat(name); err != nil || info.Mode().IsRegular() {
			continue
		}
		pipe, err := os.Open(name)
		if err != nil {
			return nil, done, err
		}
		opened = append(opened, pipe)
		head, err := io.ReadAll(io.LimitReader(pipe, mostPiped))
		if err != nil {
			return nil, done, err
		}
		from, to, err := os.Pipe()
		if err != nil {
			return nil, done, err
		}
		go func() {
			defer to.Close()
			_, _ = io.Copy(to, io.MultiReader(bytes.NewReader(head), pipe)) // the command reports a file that is cut
		}()
		opened, changed[i] = append(opened, from), fmt.Sprint("/dev/fd/", from.Fd())
		s.piped[changed[i]] = head
	}
	s.seedFiles = seedFilesOf(changed)
	return changed, done, nil
}

// choose changes a file as the command and its seed files say. See splitByFlags.
func (s subject) choose(file *cluster.File) error {
	if len(s.seedFiles) == 0 {
		return file.Choose(s.choices)
	}
	choices, err := s.choicesFor(file, s.seedFiles[0])
	if err != nil {
		return err
	}
	if err = file.Choose(choices); err != nil && len(choices) > len(s.choices) {
		err = fmt.Errorf("with the flags that %s remembers: %w", s.seedFiles[0], err)
	}
	return err
}

// splitByFlags returns the command, or one replay for each group of seed files that remember the same flags.
func (s subject) splitByFlags(command []string) (commands [][]string, err error) {
	if s.cluster == "" || len(s.seedFiles) < 2 || command[0] != "replay" {
		return [][]string{command}, nil
	}
	file, err := cluster.Load(s.cluster)
	if err != nil {
		return nil, err
	}
	others := []string{command[0]}
	for i, argument := range command[1:] {
		if hasValue(command[i]) || seedFilesOf([]string{command[0], argument}) == nil {
			others = append(others, argument)
		}
	}
	var groups []cluster.Choices
	for _, name := range s.seedFiles {
		choices, err := s.choicesFor(file, name)
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(groups, func(other cluster.Choices) bool { return maps.Equal(other, choices) })
		if at < 0 {
			at, groups, commands = len(groups), append(groups, choices), append(commands, slices.Clone(others))
		}
		commands[at] = append(commands[at], name)
	}
	if len(commands) == 1 {
		return [][]string{command}, nil
	} else if hasFlag(command, "--format") || hasFlag(command, "--explicit") || s.cover.profile != "" || s.debugAt != "" {
		return nil, fmt.Errorf("%s and %s remember different flags, such as the version of the server: for --format, --explicit, --cover or --debug, replay them one by one",
			commands[0][len(others)], commands[1][len(others)])
	}
	return commands, nil
}

// worseCode returns the exit code of a replay of several files.
func worseCode(a, b int) int {
	order := []int{cli.ExitPass, cli.ExitInconclusive, cli.ExitViolation, cli.ExitNotDeterministic, cli.ExitUsage, cli.ExitInternal, cli.ExitInterrupted}
	return order[max(slices.Index(order, a), slices.Index(order, b))]
}

func hasFlag(command []string, flag string) bool {
	return slices.ContainsFunc(command, func(word string) bool { return word == flag || strings.HasPrefix(word, flag+"=") })
}

// writesTo reports whether the value of a flag is a file that the command writes.
func writesTo(flag string) bool { return flag == "-o" || flag == "--out" || flag == "--explicit" }

// hasValue reports whether the next word is the value of a flag, in a command that reads seed files. A file may have the
// same name, as in bisect --good main.
func hasValue(flag string) bool {
	return writesTo(flag) || slices.Contains([]string{
		"--bad", "--catalogue", "--fewest", "--format", "--good", "--hang", "--package", "--points", "--rule", "--runs", "--search", "--seed", "--set", "--stop-at", "--workers",
	}, flag)
}

// seedFilesOf returns the files that a command may read as seed files.
func seedFilesOf(command []string) (names []string) {
	if len(command) == 0 || !takesSeedFile(command[0]) && command[0] != "bisect" {
		return nil
	}
	for i, argument := range command[1:] {
		info, err := os.Stat(argument)
		switch {
		case err != nil || hasValue(command[i]):
		case info.Mode().IsRegular() || info.Mode()&fs.ModeNamedPipe != 0:
			names = append(names, argument)
		case info.IsDir() && command[0] == "replay":
			_ = filepath.WalkDir(argument+string(filepath.Separator), func(name string, d fs.DirEntry, err error) error {
				if err == nil && !d.IsDir() && strings.EqualFold(filepath.Ext(name), ".seed") {
					names = append(names, name)
				}
				return nil
			})
		}
	}
	return names
}

func takesSeedFile(command string) bool {
	return slices.Contains([]string{"replay", "shrink", "explain", "likelihood", "view", "export"}, command)
}
