// Package testcache tells go test what a result depends on, so that it does not print "ok (cached)" for runs that it has never made.
package testcache

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// Watch makes go test run a test again when one of these files changes.
func Watch(names ...string) error {
	here, err := os.Getwd()
	if err != nil {
		return err
	}
	for _, name := range names {
		name = through(here, name, name)
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
			_, _ = os.ReadFile(name) // it may be the empty file with which package build turns the cache off
		}
	}
	return nil
}

// through returns a name for a file that begins with a folder, even if it then goes up. The go command watches the files that a test
// looks at, but only if their names begin with the folder of its module. If no way leads to the file, the name ends with otherwise.
func through(folder, file, otherwise string) string {
	real, err := filepath.EvalSymlinks(folder)
	if err != nil {
		real = folder
	}
	way, err := filepath.Rel(real, file)
	if err != nil {
		way = otherwise
	}
	return folder + string(filepath.Separator) + way
}

// packageFolder is the working directory before a test can change it.
var packageFolder, _ = os.Getwd()

// Disable keeps the result of this test program out of the cache. go test does not cache a test that has opened a file whose time of
// change lies ahead.
func Disable() error { return disable() }

var disable = sync.OnceValue(func() error {
	log := flag.Lookup("test.testlogfile")
	if log == nil || log.Value.String() == "" { // go test caches nothing without that log
		return nil
	}
	if err := openFutureFile(filepath.Dir(log.Value.String())); err != nil {
		return fmt.Errorf("the seed is random, but go test may cache the result; give -count=1: %w", err)
	}
	return nil
})

// openFutureFile uses the go command's own folder, which that command deletes, unless it is on another drive.
func openFutureFile(folder string) error {
	const base = ".raftsim-random-seed"
	name := through(packageFolder, filepath.Join(folder, base), base)
	if err := os.WriteFile(name, nil, 0o644); err != nil {
		return err
	}
	return os.Chtimes(name, time.Time{}, time.Now().AddDate(1, 0, 0))
}

// FollowRapid disables the cache if pgregory.net/rapid draws a random seed, as it does by default.
func FollowRapid() error {
	// rapid reads its variables before go test begins to watch. A result for a fixed seed would then also answer for a random one.
	for _, name := range [...]string{"RAPID_SEED", "RAPID_CHECKS"} {
		_ = os.Getenv(name)
	}
	if seed := flag.Lookup("rapid.seed"); seed != nil && seed.Value.String() == "0" {
		return Disable()
	}
	return nil
}
