package coverage

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
)

// Result says which blocks some process has reached. It leaves out generated files.
type Result struct {
	functions []function
	sources   map[string]string // the file on this machine, for function.file; "" if it is generated
}

// Merge returns the result of programs, which may share packages.
func Merge(programs []*Program) (*Result, error) {
	r, known := &Result{sources: make(map[string]string)}, make(map[string][]block)
	for _, p := range programs {
		functions, err := p.functions()
		if err != nil {
			return nil, err
		}
		for _, f := range functions {
			if _, ok := r.sources[f.file]; !ok {
				r.sources[f.file] = p.unlessGenerated(filepath.Join(p.folders[f.pkg], path.Base(f.file)))
			}
			if r.sources[f.file] == "" || len(f.blocks) == 0 {
				continue
			}
			key := fmt.Sprint(f.file, f.blocks[0].line, f.blocks[0].column, len(f.blocks))
			if known[key] == nil {
				known[key], r.functions = f.blocks, append(r.functions, f)
			}
			for i, b := range f.blocks {
				known[key][i].reached = known[key][i].reached || b.reached
			}
		}
	}
	return r, nil
}

func (p *Program) unlessGenerated(name string) string {
	if p.Generated[name] || p.Generated == nil && isGenerated(name) {
		return ""
	}
	return name
}

func isGenerated(name string) bool {
	f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly|parser.ParseComments)
	return err == nil && ast.IsGenerated(f)
}

// Detach sets Generated, so that reports need no source. It also replaces each secret folder by the import path of its package.
func (p *Program) Detach(isSecret func(folder string) bool) {
	p.Generated = map[string]bool{}
	for pkg, folder := range p.folders {
		if isSecret(folder) {
			p.folders[pkg] = pkg
		}
		files, _ := os.ReadDir(folder) // the compiler has just read it
		for _, f := range files {
			if path.Ext(f.Name()) == ".go" && isGenerated(filepath.Join(folder, f.Name())) {
				p.Generated[filepath.Join(p.folders[pkg], f.Name())] = true
			}
		}
	}
}

// Profile returns a profile for `go tool cover`. It has whole paths, because no go.mod of the user may have the version.
func (r *Result) Profile() []byte {
	out := bytes.NewBufferString("mode: set\n")
	for _, f := range r.functions {
		for _, b := range f.blocks {
			count := 0
			if b.reached {
				count = 1
			}
			fmt.Fprintf(out, "%s:%d.%d,%d.%d %d %d\n", r.sources[f.file], b.line, b.column, b.endLine, b.endColumn, b.statements, count)
		}
	}
	return out.Bytes()
}

// gap counts the statements of a part of the source.
type gap struct{ missed, all int }

// WriteGaps writes the parts with the most statements that no run has reached.
func (r *Result) WriteGaps(w io.Writer) {
	var total gap
	packages, files, entered, unentered := map[string]gap{}, map[string]gap{}, map[string]gap{}, map[string]gap{}
	for _, f := range r.functions {
		var own gap
		for _, b := range f.blocks {
			if own.all += b.statements; !b.reached {
				own.missed += b.statements
			}
		}
		add := func(g gap) gap { return gap{g.missed + own.missed, g.all + own.all} }
		total, packages[f.pkg], files[f.file] = add(total), add(packages[f.pkg]), add(files[f.file])
		if name := fmt.Sprintf("%s:%d %s", f.file, f.blocks[0].line, f.name); own.missed == own.all {
			unentered[name] = own
		} else {
			entered[name] = own
		}
	}
	fmt.Fprintf(w, "coverage: the runs reached %d of %d statements (%d %%), without generated files\n", total.all-total.missed, total.all, 100*(total.all-total.missed)/max(total.all, 1))
	writeLargest(w, "packages", packages, 15)
	writeLargest(w, "files", files, 20)
	writeLargest(w, "functions that no run entered", unentered, 30)
	writeLargest(w, "other functions", entered, 15)
}

func writeLargest(w io.Writer, title string, gaps map[string]gap, most int) {
	maps.DeleteFunc(gaps, func(_ string, g gap) bool { return g.missed == 0 })
	names := slices.SortedFunc(maps.Keys(gaps), func(a, b string) int { return cmp.Or(gaps[b].missed-gaps[a].missed, cmp.Compare(a, b)) })
	if len(names) > 0 {
		fmt.Fprintf(w, "\nnot reached      of  %s\n", title)
	}
	for _, name := range names[:min(most, len(names))] {
		fmt.Fprintf(w, "%11d %7d  %s\n", gaps[name].missed, gaps[name].all, name)
	}
	if len(names) > most {
		fmt.Fprintf(w, "%21sand %d more\n", "", len(names)-most)
	}
}
