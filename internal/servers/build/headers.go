package build

// The cache of the go command knows only the files in a package's folder. So each package with C gets a compiler flag
// with a hash of all that it includes. Libraries need none, because each build links again.

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// headerFlags returns those flags for the go command.
func (c cToolchain) headerFlags(packages []cPackage) (flags []string) {
	for _, p := range packages {
		if p.Standard || len(p.CgoFiles) == 0 {
			continue
		}
		sum := sha256.New()
		if c.writeHeaders(sum, p) != nil { // compile it again; the compiler says better what is wrong
			fmt.Fprint(sum, rand.Text())
		}
		name, _, _ := strings.Cut(p.ImportPath, " ") // as in "db [db.test]"
		flags = append(flags, fmt.Sprintf("-gcflags=%s=-env=RAFTSIM_HEADERS=%x", name, sum.Sum(nil)))
	}
	return flags
}

var (
	// preprocessorFlag matches the flags that can choose a header, and cannot run code.
	preprocessorFlag = regexp.MustCompile(`^-(([IDU]|isystem|iquote|idirafter|include|isysroot|-sysroot=)[^@-].*|(O|m|-?std|fopenmp)[\w=+.-]*)$`)
	flagsWithValue   = []string{"-I", "-D", "-U", "-isystem", "-iquote", "-idirafter", "-include", "-isysroot"}
	makeWord         = regexp.MustCompile(`(\\ |\S)+`)
	makeEscapes      = strings.NewReplacer(`\ `, " ", `\#`, "#", "$$", "$")
	cgoDirective     = regexp.MustCompile(`(?m)^[ \t]*#cgo\s.*`)
)

// writeHeaders writes the content of each file that the preprocessor reads for a package.
func (c cToolchain) writeHeaders(w io.Writer, p cPackage) error {
	scratch, err := os.MkdirTemp("", "raftsim-headers")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	preambles, err := writePreambles(scratch, p)
	if err != nil {
		return err
	}
	c.dir = p.Dir
	common := slices.Concat([]string{"-M", "-MG", "-w", "-pthread", "-I.", "-I" + scratch},
		wordsOf(c.CPPFlags), preprocessorFlags(p.CgoCPPFLAGS), c.configuredHeaders(p))
	rules, err := c.run(c.CC, "", slices.Concat(common, wordsOf(c.CFlags), preprocessorFlags(p.CgoCFLAGS), preambles, p.CFiles, p.SFiles)...)
	if err == nil && len(p.CXXFiles) > 0 {
		var more string
		more, err = c.run(c.CXX, "", slices.Concat(common, wordsOf(c.CXXFlags), preprocessorFlags(p.CgoCXXFLAGS), p.CXXFiles)...)
		rules += "\n" + more
	}
	seen := map[string]bool{}
	for _, word := range makeWord.FindAllString(rules, -1) {
		name := makeEscapes.Replace(word)
		if !filepath.IsAbs(name) {
			name = p.Dir + "/" + name // Join would be wrong for ".." after a link
		}
		if !seen[name] {
			seen[name] = true
			content, _ := os.ReadFile(name) // a target is no file
			_, _ = w.Write(content)
		}
	}
	return err
}

// configuredHeaders asks pkg-config for the flags of the preprocessor.
func (c cToolchain) configuredHeaders(p cPackage) []string {
	names := slices.DeleteFunc(slices.Clone(p.CgoPkgConfig), func(name string) bool { return strings.HasPrefix(name, "-") })
	if len(names) == 0 {
		return nil
	}
	flags, _ := c.run(c.PkgConfig, "", append([]string{"--cflags", "--"}, names...)...) // the build reports an error
	return preprocessorFlags(wordsOf(flags))
}

// preprocessorFlags is like libraryFlags.
func preprocessorFlags(flags []string) (kept []string) {
	for i, flag := range flags {
		if slices.Contains(flagsWithValue, flag) && i+1 < len(flags) {
			flag += flags[i+1]
		}
		if preprocessorFlag.MatchString(flag) {
			kept = append(kept, flag)
		}
	}
	return kept
}

// writePreambles makes a C file for each Go file with C, and the header that cgo gives to the other C files.
func writePreambles(dir string, p cPackage) (names []string, err error) {
	var exported []byte
	for i, name := range p.CgoFiles {
		source, err := os.ReadFile(filepath.Join(p.Dir, name))
		if err != nil {
			return nil, err
		}
		preamble := preambleOf(source)
		if strings.Contains(string(source), "\n//export ") {
			exported = append(exported, preamble...)
		}
		names = append(names, filepath.Join(dir, fmt.Sprint("_preamble", i, ".c")))
		if err := os.WriteFile(names[i], preamble, 0o600); err != nil {
			return nil, err
		}
	}
	return names, os.WriteFile(filepath.Join(dir, "_cgo_export.h"), exported, 0o600)
}

// preambleOf returns the C code before import "C".
func preambleOf(source []byte) (code []byte) {
	file, _ := parser.ParseFile(token.NewFileSet(), "", source, parser.ImportsOnly|parser.ParseComments) // the build reports an error
	var ofGroup *ast.CommentGroup
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.GenDecl:
			ofGroup = node.Doc
		case *ast.ImportSpec:
			if node.Path.Value == `"C"` {
				code = append(code, cmp.Or(node.Doc, ofGroup).Text()...)
			}
		}
	}
	return cgoDirective.ReplaceAll(code, nil)
}
