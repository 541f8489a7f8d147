// This program reads a question of grpcclient.Describe from its input, and prints the answer.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

type question struct {
	Descriptors     [][]byte
	Protos, Folders []string
	Calls           []call
}

type answer struct {
	Types   []byte
	Error   string
	Mistake *mistake
}

type file = descriptorpb.FileDescriptorProto

func main() {
	var q question
	if err := json.NewDecoder(os.Stdin).Decode(&q); err != nil {
		log.Fatal(err)
	}
	a, err := describe(q)
	if err != nil {
		a.Error = err.Error()
	}
	if err := json.NewEncoder(os.Stdout).Encode(a); err != nil {
		log.Fatal(err)
	}
}

func describe(q question) (a answer, err error) {
	all, err := compile(q.Protos, q.Folders)
	if err != nil {
		return a, fmt.Errorf("%w; proto_path lists the folders in which imports begin", err)
	}
	for _, raw := range q.Descriptors {
		f := new(file)
		if err := proto.Unmarshal(raw, f); err != nil {
			return a, fmt.Errorf("a descriptor in the generated code cannot be read: %w", err)
		}
		all = append(all, f)
	}
	set := link(all)
	files, err := protodesc.NewFiles(set)
	if err != nil {
		return a, err
	}
	if a.Mistake = check(files, q.Calls); a.Mistake == nil {
		a.Types, err = proto.MarshalOptions{Deterministic: true}.Marshal(set)
	}
	return a, err
}

// compile returns some .proto files, and all that they import. A file outside the folders adds its own one.
func compile(protos, folders []string) (all []*file, err error) {
	var names []string
	for _, path := range protos {
		has := func(folder string) bool { return strings.HasPrefix(path, folder+string(filepath.Separator)) }
		if !slices.ContainsFunc(folders, has) {
			folders = append(folders, filepath.Dir(path))
		}
		names = append(names, path[len(folders[slices.IndexFunc(folders, has)])+1:])
	}
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(&protocompile.SourceResolver{ImportPaths: folders})}
	compiled, err := compiler.Compile(context.Background(), names...)
	if err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	var add func(protoreflect.FileDescriptor)
	add = func(f protoreflect.FileDescriptor) {
		if seen[f.Path()] {
			return
		}
		seen[f.Path()], all = true, append(all, protodesc.ToFileDescriptorProto(f))
		for i := range f.Imports().Len() {
			add(f.Imports().Get(i))
		}
	}
	for _, f := range compiled {
		add(f)
	}
	return all, nil
}

// link returns the files with services, and those whose types they need. It finds the imports by those types, because generated
// code often knows a file by another name than its importers do.
func link(all []*file) *descriptorpb.FileDescriptorSet {
	homes, needs := map[string]*file{}, map[*file][]string{}
	for i, f := range all {
		f.Name = proto.String(fmt.Sprint(i, "/", f.GetName()))
		f.Dependency, f.PublicDependency, f.WeakDependency, f.Extension, f.SourceCodeInfo = nil, nil, nil, nil, nil
		declare := func(name string) {
			if homes[name] == nil {
				homes[name] = f
			}
		}
		prefix := strings.TrimSuffix("."+f.GetPackage(), ".")
		needs[f] = walk(prefix, f.MessageType, f.EnumType, declare)
		for _, s := range f.Service {
			declare(prefix + "." + s.GetName())
			for _, m := range s.Method {
				needs[f] = append(needs[f], m.GetInputType(), m.GetOutputType())
			}
		}
	}
	set := new(descriptorpb.FileDescriptorSet)
	var add func(*file)
	add = func(f *file) {
		if slices.Contains(set.File, f) {
			return
		}
		set.File = append(set.File, f)
		f.Dependency = nil
		for _, name := range needs[f] {
			if home := homes[name]; home != nil && home != f && !slices.Contains(f.Dependency, home.GetName()) {
				f.Dependency = append(f.Dependency, home.GetName())
				add(home)
			}
		}
	}
	for _, f := range all {
		if len(f.Service) > 0 && homes[strings.TrimSuffix("."+f.GetPackage(), ".")+"."+f.Service[0].GetName()] == f {
			add(f)
		}
	}
	if !slices.Contains(set.File, homes[".google.protobuf.Any"]) {
		return set
	}
	for _, f := range all { // an Any can hold a type of each file
		before := set.File
		add(f)
		if _, err := protodesc.NewFiles(set); err != nil { // generated code can have a type twice
			set.File = before
		}
	}
	return set
}

// walk declares messages and enums with those inside them, and returns the types of their fields.
func walk(prefix string, messages []*descriptorpb.DescriptorProto, enums []*descriptorpb.EnumDescriptorProto, declare func(string)) (needs []string) {
	for _, e := range enums {
		declare(prefix + "." + e.GetName())
	}
	for _, m := range messages {
		name := prefix + "." + m.GetName()
		declare(name)
		m.Extension = nil
		for _, field := range m.Field {
			needs = append(needs, field.GetTypeName())
		}
		needs = append(needs, walk(name, m.NestedType, m.EnumType, declare)...)
	}
	return needs
}
