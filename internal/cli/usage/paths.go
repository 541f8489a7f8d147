package usage

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/run/realfile"
	"raftsim/internal/run/variables"
)

// SeedFolder is the usual folder for new seed files.
const SeedFolder = variables.OwnFolder

// StemBeside returns the start of the name for a file that a command makes from a seed file: its path without ".seed". A store
// takes no such file, so the name for one of its cases is in SeedFolder, which StemBeside then creates.
func StemBeside(seedFile string) (string, error) {
	stem := strings.TrimSuffix(seedFile, ".seed")
	if realfile.StoreOf(filepath.Dir(seedFile)) == "" {
		return stem, nil
	}
	if err := realfile.CheckOutsideStores(SeedFolder); err != nil {
		return "", err
	}
	return filepath.Join(SeedFolder, filepath.Base(stem)), os.MkdirAll(SeedFolder, 0o755)
}

// CheckOutsideStores refuses a file or a folder that would change a store.
func CheckOutsideStores(flag, path string) error {
	if err := realfile.CheckOutsideStores(path); err != nil {
		return fmt.Errorf("%s %w", flag, err)
	}
	return nil
}

// CheckFolder refuses a folder that cannot be made or written to. It removes every folder and file
// that it creates for this test.
func CheckFolder(flag, path string) error {
	if path == "" {
		return fmt.Errorf("%s: must be the name of a folder", flag)
	}
	if err := CheckOutsideStores(flag, path); err != nil {
		return err
	}
	there := filepath.Clean(path)
	for {
		info, err := os.Stat(there)
		if err == nil {
			if !info.IsDir() {
				return fmt.Errorf("%s %s: %s exists and is not a folder", flag, path, there)
			}
			break
		}
		parent := filepath.Dir(there)
		if parent == there {
			return fmt.Errorf("%s %s: %w", flag, path, err)
		}
		there = parent
	}
	probe, err := os.MkdirTemp(there, ".simrun-probe-*")
	if err != nil {
		return fmt.Errorf("%s %s: nothing can be written there: %w", flag, path, errors.Unwrap(err))
	}
	return os.Remove(probe)
}

// CheckTarget refuses a file whose folder is not there, or belongs to a store.
func CheckTarget(flag, path string) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return fmt.Errorf("%s %s: it is a folder", flag, path)
	}
	if info, err := os.Stat(filepath.Dir(path)); err != nil || !info.IsDir() {
		return fmt.Errorf("%s %s: folder %s does not exist", flag, path, filepath.Dir(path))
	}
	return CheckOutsideStores(flag, path)
}

// CheckWritable refuses a file whose folder takes no new file. A long search must not end with
// that.
func CheckWritable(flag, path string) error {
	if err := CheckTarget(flag, path); err != nil {
		return err
	}
	trial, err := os.CreateTemp(filepath.Dir(path), ".simrun-*")
	if err != nil {
		return fmt.Errorf("%s %s: the folder takes no new file: %w", flag, path, errors.Unwrap(err))
	}
	_ = trial.Close()
	return os.Remove(trial.Name())
}
