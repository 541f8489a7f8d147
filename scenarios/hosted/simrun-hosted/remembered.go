package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/seedflags"
	"raftsim/scenarios"
	"raftsim/scenarios/hosted/internal/cluster"
)

// choose applies the flags of the command to a file, over those that its seed files remember.
func (s subject) choose(file *cluster.File) error {
	choices, first := s.choices, ""
	for _, name := range s.seedFiles {
		data, _ := os.ReadFile(name) // the command reports a file that it cannot read
		text, _ := scenarios.DecodeText(name, data)
		remembered, err := file.ParseChoices(seedflags.Read(text))
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		all := s.choices.Over(remembered)
		if first != "" && !slices.Equal(all.Flags(), choices.Flags()) {
			return fmt.Errorf("%s and %s remember different flags, such as the version of the server: give them to separate commands", first, name)
		}
		choices, first = all, name
	}
	err := file.Choose(choices)
	if err != nil && len(choices) > len(s.choices) {
		err = fmt.Errorf("with the flags that %s remembers: %w", first, err)
	}
	return err
}

// seedFilesOf returns the files that a command may read as seed files. It leaves out pipes, which can be read only once.
func seedFilesOf(command []string) (names []string) {
	if len(command) == 0 || !takesSeedFile(command[0]) && command[0] != "bisect" {
		return nil
	}
	for i, argument := range command[1:] {
		info, err := os.Stat(argument)
		switch {
		case err != nil || slices.Contains([]string{"-o", "--out", "--explicit"}, command[i]):
		case info.Mode().IsRegular() && strings.EqualFold(filepath.Ext(argument), ".seed"), info.Mode().IsRegular() && len(names) == 0:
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
