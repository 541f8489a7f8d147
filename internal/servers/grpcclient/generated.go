package grpcclient

// Generated code has the descriptor of its .proto file as a literal. Reading that needs no build, and works for gogo/protobuf too.

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"raftsim/internal/engine/build"
)

var descriptorName = regexp.MustCompile(`^(file_\w+_rawDesc|fileDescriptor\w*)$`)

// descriptorsOf returns those of a package and of all that it imports. Those of the package come first.
func descriptorsOf(ctx context.Context, source build.Source) (all [][]byte, err error) {
	packages, err := build.Dependencies(ctx, source)
	if err != nil {
		return nil, err
	}
	for i := range packages {
		p := packages[len(packages)-1-i]
		for _, name := range p.GoFiles {
			if !strings.HasSuffix(name, ".pb.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			all = append(all, descriptorsIn(file)...)
		}
		if len(all) == 0 {
			return nil, fmt.Errorf("the package %s has no generated file like kv.pb.go: name the package that has one, or a .proto file", source.Package)
		}
	}
	return all, nil
}

func descriptorsIn(file *ast.File) (all [][]byte) {
	for _, d := range file.Decls {
		for node := range ast.Preorder(d) {
			if _, isFunction := node.(*ast.FuncDecl); isFunction {
				break
			}
			if v, ok := node.(*ast.ValueSpec); ok && len(v.Values) == 1 && descriptorName.MatchString(v.Names[0].Name) {
				all = append(all, unzipped(bytesOf(v.Values[0])))
			}
		}
	}
	return all
}

// bytesOf joins the numbers and strings of an expression.
func bytesOf(e ast.Expr) (all []byte) {
	for node := range ast.Preorder(e) {
		if literal, ok := node.(*ast.BasicLit); !ok {
			continue
		} else if number, err := strconv.ParseUint(literal.Value, 0, 8); err == nil {
			all = append(all, byte(number))
		} else if text, err := strconv.Unquote(literal.Value); err == nil {
			all = append(all, text...)
		}
	}
	return all
}

func unzipped(content []byte) []byte {
	if r, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
		content, _ = io.ReadAll(r) // describe refuses a descriptor that is cut off
	}
	return content
}
