package build

// This file builds with cgo. That can take minutes, so it first links an empty C program with the same libraries.

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/engine/cpuid"
	"raftsim/internal/engine/overlay"
	"raftsim/internal/engine/program"
	"raftsim/internal/run/tether"
)

// CgoTags returns the tags that a build with cgo adds. A static C library cannot look up hosts and users, so Go does that.
func CgoTags() []string { return []string{"cgo", "netgo", "osusergo"} }

// HasC reports whether a program runs code that is not Go. With only the tag cgo, it builds the program to find out.
func (s Source) HasC(ctx context.Context) bool {
	if s.Cgo || s.Binary != "" {
		return true
	}
	if !slices.Contains(s.Tags, "cgo") {
		return false
	}
	built, err := Program(ctx, s)
	return err != nil || built.HasC()
}

// CheckLinkerFlags refuses flags that the go command would split.
func CheckLinkerFlags(flags []string) error {
	for _, flag := range flags {
		if flag == "" || strings.ContainsAny(flag, " \t\r\n\x00'\"") {
			return fmt.Errorf("%q must be one flag without spaces or quotes, like -lz", flag)
		}
	}
	return nil
}

// cgoLinkerFlags puts the user's libraries first, because they may need those of the overlay.
func (s Source) cgoLinkerFlags() string {
	const external = "-extldflags="
	return strings.Replace(overlay.CgoLinkerFlags, external, external+strings.Join(s.LinkerFlags, " ")+" ", 1)
}

// compileWithC is compileWithoutC for a build with cgo.
func (b *builder) compileWithC(args []string, output string) (program.CTools, error) {
	c, err := b.cToolchain()
	if err != nil {
		return program.CTools{}, err
	}
	tools, err := c.versions()
	if err != nil {
		return tools, err
	}
	packages, err := b.cPackages()
	if err != nil {
		return tools, err
	}
	if err := c.checkLibraries(packages); err != nil {
		return tools, err
	}
	args = c.withHeaderFlags(args, packages)
	b.compilesTests = b.source.Test
	if _, err := b.run(args...); err != nil {
		return tools, b.explain(explainUndefined(err), nil)
	}
	return tools, cpuid.Hide(output)
}

// cPackage is what go list says about the C code of a package.
type cPackage struct {
	ImportPath, Dir                     string
	Standard                            bool
	Error                               *struct{}
	CgoFiles, CFiles, CXXFiles, SFiles  []string
	MFiles, FFiles                      []string
	Module                              struct{ Dir string }
	CgoCPPFLAGS, CgoCFLAGS, CgoCXXFLAGS []string
	CgoLDFLAGS, CgoPkgConfig            []string
}

// cPackages leaves out packages with errors, because the compiler says better what is wrong.
func (b *builder) cPackages() (all []cPackage, err error) {
	const fields = "-json=ImportPath,Dir,Standard,Error,CgoFiles,CFiles,CXXFiles,SFiles,MFiles,FFiles,Module," +
		"CgoCPPFLAGS,CgoCFLAGS,CgoCXXFLAGS,CgoLDFLAGS,CgoPkgConfig"
	s := b.source
	text, _ := b.run("list", "-e", "-deps", fmt.Sprint("-test=", s.Test), "-tags="+strings.Join(s.Tags, ","), fields, cmp.Or(s.Package, "."))
	for packages := json.NewDecoder(strings.NewReader(text)); packages.More(); {
		var p cPackage
		if err := packages.Decode(&p); err != nil {
			return nil, err
		}
		if p.Error == nil {
			all = append(all, p)
		}
	}
	return all, nil
}

// These match the messages of the GNU and LLVM linkers.
var (
	undefinedSymbol = regexp.MustCompile(`undefined (reference to|symbol:) .*`)
	missingLibrary  = regexp.MustCompile(`(?:cannot find|unable to find library) -l(?::lib)?([^\s:]+)`)
)

func explainUndefined(failure error) error {
	if first := undefinedSymbol.FindString(failure.Error()); first != "" {
		return fmt.Errorf(`%s: a static link needs the libraries that your libraries use too; name them like `+
			`linker_flags = ["-lz"] in cluster.toml, or --linker-flags=-lz for the command test`, first)
	}
	return failure
}

// cToolchain has the commands and flags that the go command uses for C.
type cToolchain struct {
	builder   *builder
	CC, CXX   string
	PkgConfig string `json:"PKG_CONFIG"`
	Flags     string `json:"CGO_LDFLAGS"`
	CPPFlags  string `json:"CGO_CPPFLAGS"`
	CFlags    string `json:"CGO_CFLAGS"`
	CXXFlags  string `json:"CGO_CXXFLAGS"`
	dir       string // where the tools run, if not in the folder of the build
}

func (b *builder) cToolchain() (cToolchain, error) {
	c := cToolchain{builder: b}
	err := b.runJSON(&c, "env", "-json", "CC", "CXX", "PKG_CONFIG", "CGO_LDFLAGS", "CGO_CPPFLAGS", "CGO_CFLAGS", "CGO_CXXFLAGS")
	return c, err
}

var settingWord = regexp.MustCompile(`"[^"]*"|'[^']*'|\S+`)

// wordsOf splits a setting as the go command does.
func wordsOf(setting string) []string {
	words := settingWord.FindAllString(setting, -1)
	for i, word := range words {
		words[i] = strings.Trim(word, `"'`)
	}
	return words
}

// run returns all output of a tool.
func (c cToolchain) run(tool, input string, args ...string) (string, error) {
	words := append(wordsOf(tool), args...)
	command := exec.CommandContext(c.builder.ctx, words[0], words[1:]...)
	command.Dir, command.Stdin = cmp.Or(c.dir, c.builder.dir), strings.NewReader(input)
	command.Env = slices.Concat(command.Environ(), c.builder.env, []string{"LC_ALL=C"})
	output, err := tether.CombinedOutput(command)
	return strings.TrimSpace(string(output)), err
}

// missing returns the error for a tool or library, unless an interrupt has made its check fail.
func (c cToolchain) missing(what, install string) error {
	return cmp.Or(c.builder.ctx.Err(), fmt.Errorf("the build needs %s: install %s", what, install))
}

const staticLibc = "the package libc6-dev on Debian, or glibc-static on Fedora"

var glibcVersion = regexp.MustCompile(`(?m)^glibc\s+(\d+)\s+(\d+)`)

func (c cToolchain) versions() (tools program.CTools, err error) {
	version, err := c.run(c.CC, "", "--version")
	if err != nil {
		return tools, c.missing("the C compiler "+c.CC, "the package gcc, or set CC")
	}
	tools.Compiler, _, _ = strings.Cut(cmp.Or(version, c.CC), "\n")
	macros, err := c.run(c.CC, "#include <features.h>\nglibc __GLIBC__ __GLIBC_MINOR__\n", "-E", "-P", "-xc", "-")
	if err != nil {
		return tools, c.missing("the headers of the C library", staticLibc)
	}
	tools.Libc = "unknown"
	if numbers := glibcVersion.FindStringSubmatch(macros); numbers != nil {
		tools.Libc = "GNU " + numbers[1] + "." + numbers[2]
	}
	archive, _ := c.run(c.CC, "", "-print-file-name=libc.a") // checkLibraries reports a missing one
	if content, err := os.ReadFile(archive); err == nil {
		tools.Libc += fmt.Sprintf(" (%.4x)", sha256.Sum256(content)) // distributions patch it, and keep its version
	}
	return tools, nil
}

// checkLibraries names the static libraries that the linker does not find. It leaves other errors to the build.
func (c cToolchain) checkLibraries(packages []cPackage) error {
	flags, err := c.linkerFlags(packages)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "raftsim-link")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	flags = append([]string{"-static", "-o", filepath.Join(scratch, "empty"), "-xc", "-", "-xnone"}, flags...)
	said, _ := c.run(c.CC, "int main(void) { return 0; }\n", flags...)
	var files, toInstall []string
	for _, match := range missingLibrary.FindAllStringSubmatch(said, -1) {
		name := strings.TrimSuffix(match[1], ".a")
		if name == "c" {
			return c.missing("the static C library libc.a", staticLibc)
		}
		if file := "lib" + name + ".a"; !slices.Contains(files, file) {
			files = append(files, file)
			toInstall = append(toInstall, debianPackage(name))
		}
	}
	if files == nil {
		return nil
	}
	return c.missing("the static library "+strings.Join(files, " and "),
		"it (on Debian, try "+strings.Join(slices.Compact(toInstall), " and ")+"), or name its folder with the linker flag -L")
}

// debianPackage returns the likely package of a library.
func debianPackage(library string) string {
	irregular := map[string]string{"z": "zlib1g-dev", "zlib": "zlib1g-dev", "crypto": "libssl-dev", "openssl": "libssl-dev", "stdc++": "g++"}
	return cmp.Or(irregular[library], "lib"+strings.TrimPrefix(library, "lib")+"-dev")
}

// linkerFlags returns the flags of all packages and of the user. It checks the further tools that packages need.
func (c cToolchain) linkerFlags(packages []cPackage) ([]string, error) {
	s, flags := c.builder.source, wordsOf(c.Flags)
	for _, p := range packages {
		if len(p.CXXFiles) > 0 {
			if _, err := c.run(c.CXX, "", "--version"); err != nil {
				return nil, c.missing("the C++ compiler "+c.CXX, "the package g++, or set CXX")
			}
		}
		configured, err := c.configuredFlags(p.CgoPkgConfig)
		if err != nil {
			return nil, err
		}
		flags = slices.Concat(flags, libraryFlags(p.CgoLDFLAGS), libraryFlags(configured))
	}
	return append(flags, s.LinkerFlags...), nil
}

// libraryFlags keeps only -l and -L. Other flags can run code, and the go command has not yet checked those of a package.
func libraryFlags(flags []string) (kept []string) {
	for i, flag := range flags {
		if (flag == "-l" || flag == "-L") && i+1 < len(flags) {
			flag += flags[i+1]
		}
		if strings.HasPrefix(flag, "-l") || strings.HasPrefix(flag, "-L") {
			kept = append(kept, flag)
		}
	}
	return kept
}

// configuredFlags asks pkg-config about the words of a line #cgo pkg-config.
func (c cToolchain) configuredFlags(names []string) (flags []string, err error) {
	for _, name := range names {
		if strings.HasPrefix(name, "-") { // it can change each answer, so only the build can tell
			return nil, nil
		}
		if _, err := c.run(c.PkgConfig, "", "--version"); err != nil {
			return nil, c.missing("the tool "+c.PkgConfig, "the package pkg-config")
		}
		libraries, err := c.run(c.PkgConfig, "", "--libs", name)
		if err != nil {
			return nil, c.missing(name+".pc for pkg-config", "it (on Debian, try "+debianPackage(name)+"), or set PKG_CONFIG_PATH")
		}
		flags = append(flags, wordsOf(libraries)...)
	}
	return flags, nil
}
