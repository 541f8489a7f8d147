package build

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// listing has all packages of a program, each before those that import it. A build reads it once, in selectInputs.
// A package that the go command compiles again for tests is there twice, with one path.
type listing []listedPackage

// listedPackage is a result of go list.
type listedPackage struct {
	Dependency
	Standard, DepOnly                                    bool
	Error                                                *struct{}
	IgnoredGoFiles                                       []string
	EmbedPatterns, TestEmbedPatterns, XTestEmbedPatterns []string
	// These are ImportPath and Imports before withoutTestName.
	id        string
	importIDs []string
}

const listedFields = "ImportPath,Dir,Module,GoFiles,CgoFiles,EmbedFiles,Imports," +
	"Standard,DepOnly,Error,IgnoredGoFiles,EmbedPatterns,TestEmbedPatterns,XTestEmbedPatterns"

// readListing asks the go command, with further flags of go list and the packages.
func (b *builder) readListing(more ...string) (listing, error) {
	s := b.source
	args := []string{"list", "-deps", fmt.Sprint("-test=", s.Test), "-tags=" + strings.Join(s.Tags, ","), "-json=" + listedFields}
	text, err := b.run(append(args, more...)...)
	if err != nil {
		return nil, err
	}
	var all listing
	for packages := json.NewDecoder(strings.NewReader(text)); packages.More(); {
		var p listedPackage
		if err := packages.Decode(&p); err != nil {
			return nil, err
		}
		p.id, p.importIDs = p.ImportPath, slices.Clone(p.Imports)
		p.ImportPath = withoutTestName(p.ImportPath)
		for i, imported := range p.Imports {
			p.Imports[i] = withoutTestName(imported)
		}
		all = append(all, p)
	}
	return all, nil
}

// withoutTestName turns "a/b [a.test]", a package that is compiled again for the tests of a, into "a/b".
func withoutTestName(importPath string) string {
	path, _, _ := strings.Cut(importPath, " ")
	return path
}

// isComplete reports whether the go command could read all packages.
func (l listing) isComplete() bool {
	return len(l) > 0 && !slices.ContainsFunc(l, func(p listedPackage) bool { return p.Error != nil })
}

// isUnlisted reports whether a package is in vendor/, but not in its modules.txt. The go command accepts that up to "go 1.22".
func (p listedPackage) isUnlisted() bool {
	return !p.Standard && p.DepOnly && p.Module.Path == ""
}

// dependencies returns none for an incomplete listing, because the compiler says better what is wrong.
func (l listing) dependencies() (all []Dependency) {
	if !l.isComplete() {
		return nil
	}
	for _, p := range l {
		if p.Module.Path != "" || p.isUnlisted() {
			all = append(all, p.Dependency)
		}
	}
	return all
}

// folders returns the folder of each package, by its import path.
func (l listing) folders() map[string]string {
	folders := make(map[string]string)
	for _, p := range l {
		folders[p.ImportPath] = p.Dir
	}
	return folders
}

// fingerprint is equal for equal code in any folder. It covers only the versions of modules and the local Go files.
// So it may select a binary that the go command then checks, but it cannot show that one is up to date.
func (l listing) fingerprint() []byte {
	hash := sha256.New()
	for _, p := range l {
		if p.Standard { // a Group has these in another order
			continue
		}
		version := p.Module.release()
		fmt.Fprintln(hash, p.ImportPath, version)
		if version != "" {
			continue
		}
		for _, name := range p.GoFiles {
			text, _ := os.ReadFile(filepath.Join(p.Dir, name)) // the generated main file of tests is in another folder
			hash.Write(text)
		}
	}
	return hash.Sum(nil)
}
