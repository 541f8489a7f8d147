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

// headerFlags returns those flags for the go command, and whether one is random.
func (c cToolchain) headerFlags(packages []cPackage) (flags []string, isRandom bool) {
	for _, p := range packages {
		if p.Standard || len(p.CgoFiles) == 0 {
			continue
		}
		sum := sha256.New()
		if _, isComplete := c.writeHeaders(sum, p); !isComplete { // compile it again
			fmt.Fprint(sum, rand.Text())
			isRandom = true
		}
		name, _, _ := strings.Cut(p.ImportPath, " ") // as in "db [db.test]"
		flags = append(flags, fmt.Sprintf("-gcflags=%s=-env=RAFTSIM_HEADERS=%x", name, sum.Sum(nil)))
	}
	return flags, isRandom
}

// withHeaderFlags adds them to the arguments of a build. A random flag must not change the program, which would have it
// in two places: in the build ID, and in the build information, which quotes the last -gcflags.
func (c cToolchain) withHeaderFlags(args []string, packages []cPackage) []string {
	flags, isRandom := c.headerFlags(packages)
	if isRandom {
		linker := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-ldflags=") })
		flags = append(flags, args[linker]+" -buildid=", "-gcflags=no.such/package=")
	}
	return slices.Insert(args, len(args)-1, flags...) // before the package
}

var (
	// preprocessorFlag matches the flags that can choose a header, and cannot run code.
	preprocessorFlag = regexp.MustCompile(`^-(([IDU]|isystem|iquote|idirafter|include|isysroot|-sysroot=)[^@-].*|(O|m|-?std|fopenmp|fvisibility)[\w=+.-]*|f[\w-]+)$`)
	// neutralFlag matches flags that choose no file.
	neutralFlag = regexp.MustCompile(`^-(W[^,]*|w|g[\w-]*|pthread|pipe|pedantic.*)$`)
	// assemblerInput matches the directives with which the assembler reads a file.
	assemblerInput = regexp.MustCompile(`(?i)incbin|\.include\b`)
	flagsWithValue = []string{"-I", "-D", "-U", "-isystem", "-iquote", "-idirafter", "-include", "-isysroot"}
	makeWord       = regexp.MustCompile(`(\\ |\S)+`)
	makeEscapes    = strings.NewReplacer(`\ `, " ", `\#`, "#", "$$", "$")
	cgoDirective   = regexp.MustCompile(`(?m)^[ \t]*#cgo\s.*`)
)

// writeHeaders writes the content of each file that the preprocessor reads for a package.
// It returns their names, and whether the compiler surely reads no others.
func (c cToolchain) writeHeaders(w io.Writer, p cPackage) (names []string, isComplete bool) {
	scratch, err := os.MkdirTemp("", "raftsim-headers")
	if err != nil {
		return nil, false
	}
	defer os.RemoveAll(scratch)
	rules, isComplete := c.makeRules(scratch, p)
	seen := map[string]bool{}
	for _, word := range append(makeWord.FindAllString(rules, -1), p.SFiles...) { // a .s file has no rule
		name := makeEscapes.Replace(word)
		if !filepath.IsAbs(name) {
			name = p.Dir + "/" + name // Join would be wrong for ".." after a link
		}
		if seen[name] {
			continue
		}
		seen[name] = true
		content, err := os.ReadFile(name) // a target is not a file
		_, _ = w.Write(content)
		isComplete = isComplete && !assemblerInput.Match(content)
		if err == nil && !strings.HasPrefix(name, scratch) {
			names = append(names, name)
		}
	}
	return names, isComplete
}

// makeRules asks the preprocessor which files it reads. It leaves errors to the build.
func (c cToolchain) makeRules(scratch string, p cPackage) (rules string, isComplete bool) {
	preambles, err := writePreambles(scratch, p)
	c.dir = p.Dir
	configured, isComplete := c.configuredHeaders(p)
	isComplete = isComplete && err == nil && len(p.MFiles)+len(p.FFiles) == 0
	ask := func(tool, setting string, flags, files []string) {
		common, knowsCommon := preprocessorFlags(slices.Concat(p.CgoCPPFLAGS, configured))
		own, knowsOwn := preprocessorFlags(flags)
		args := slices.Concat([]string{"-M", "-MG", "-w", "-fPIC", "-pthread", "-I.", "-I" + scratch},
			wordsOf(c.CPPFlags), common, wordsOf(setting), own)
		more, err := c.run(tool, "", slices.Concat(args, files)...)
		rules += "\n" + more
		knowsFlags := knowsCommon && knowsOwn && !slices.ContainsFunc(args, assemblerInput.MatchString)
		isComplete = isComplete && err == nil && knowsFlags
	}
	ask(c.CC, c.CFlags, p.CgoCFLAGS, slices.Concat(preambles, p.CFiles, p.SFiles))
	if len(p.CXXFiles) > 0 {
		ask(c.CXX, c.CXXFlags, p.CgoCXXFLAGS, p.CXXFiles)
	}
	return rules, isComplete
}

// configuredHeaders asks pkg-config for the flags of the compiler. It passes no options on.
func (c cToolchain) configuredHeaders(p cPackage) (flags []string, isComplete bool) {
	names := slices.DeleteFunc(slices.Clone(p.CgoPkgConfig), func(name string) bool { return strings.HasPrefix(name, "-") })
	if len(names) == 0 {
		return nil, true
	}
	text, err := c.run(c.PkgConfig, "", append([]string{"--cflags", "--"}, names...)...)
	return wordsOf(text), err == nil && len(names) == len(p.CgoPkgConfig)
}

// preprocessorFlags is like libraryFlags. It also reports whether it has left out only flags that choose no file.
func preprocessorFlags(flags []string) (kept []string, knowsAll bool) {
	knowsAll = true
	for i := 0; i < len(flags); i++ {
		flag := flags[i]
		if slices.Contains(flagsWithValue, flag) && i+1 < len(flags) {
			i++
			flag += flags[i]
		}
		if preprocessorFlag.MatchString(flag) {
			kept = append(kept, flag)
		} else if !neutralFlag.MatchString(flag) {
			knowsAll = false
		}
	}
	return kept, knowsAll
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
