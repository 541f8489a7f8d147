// Package methods finds a method of gRPC by its name.
package methods

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// NameOf returns a name like "kv.Store/Get".
func NameOf(m protoreflect.MethodDescriptor) string {
	return string(m.Parent().FullName()) + "/" + string(m.Name())
}

// All returns the methods, sorted by their names.
func All(files *protoregistry.Files) (all []protoreflect.MethodDescriptor) {
	for file := range files.RangeFiles {
		for s := range file.Services().Len() {
			methods := file.Services().Get(s).Methods()
			for m := range methods.Len() {
				all = append(all, methods.Get(m))
			}
		}
	}
	slices.SortFunc(all, func(a, b protoreflect.MethodDescriptor) int { return strings.Compare(NameOf(a), NameOf(b)) })
	return all
}

// Named returns the methods whose names end with a name. It can have a dot in place of the slash.
func Named(all []protoreflect.MethodDescriptor, name string) []protoreflect.MethodDescriptor {
	end := "." + strings.ReplaceAll(strings.TrimPrefix(name, "/"), "/", ".")
	if at := slices.IndexFunc(all, func(m protoreflect.MethodDescriptor) bool { return "."+string(m.FullName()) == end }); at >= 0 {
		return all[at : at+1]
	}
	return slices.DeleteFunc(slices.Clone(all), func(m protoreflect.MethodDescriptor) bool { return !strings.HasSuffix(string(m.FullName()), end) })
}
