package clusterfile

import (
	"os"
	"path/filepath"
	"strings"

	"raftsim/internal/servers/grpcclient"
	"raftsim/internal/servers/requests"
	"raftsim/scenarios"
	"raftsim/sim"
)

// Types says where the types of gRPC come from, and what the requests need of them.
type Types struct {
	Wanted grpcclient.Wanted
	path   string
	line   int
	uses   []use // of each of Wanted.Calls
}

// use is where the file has a request.
type use struct {
	key  string
	line int
}

var (
	grpcKeys = new(keySet)

	keyTypes = declare(grpcKeys, "types", aTextOrList(), about{
		doc: "Required with `grpc`. The definitions of your services and messages. Give the import paths of generated Go packages " +
			"that the server's module can import, or `.proto` files, like `[\"api/kv.proto\"]`. File paths are relative to the folder " +
			"of `cluster.toml`. You do not need `protoc`, and the server need not support reflection.",
		example: `"example.com/db/api"`,
	})
	keyProtoPath = declare(grpcKeys, "proto_path", aTextOrList(), about{
		doc:     "Only with `grpc`. The folders in which raftsim looks for the files that your `.proto` files import.",
		example: `["."]`, otherwise: "the folder of each file",
	})
)

func (f *File) readTypes(t table) *Types {
	types, folder := &Types{path: f.Path, line: t.lineOf(keyTypes.name)}, filepath.Dir(f.Path)
	inFolder := func(key, name string) string {
		if !filepath.IsAbs(name) {
			name = filepath.Join(folder, name)
		}
		if _, err := os.Stat(name); err != nil && !t.withoutSource {
			t.fail(key, "%s does not exist: a path begins at the folder of this file", name)
		}
		name, _ = filepath.Abs(name) // Stat has found the current folder
		return name
	}
	w := &types.Wanted
	for _, name := range keyProtoPath.read(t) {
		w.Folders = append(w.Folders, inFolder(keyProtoPath.name, name))
	}
	for _, name := range keyTypes.read(t) {
		switch {
		case strings.HasSuffix(name, ".proto"):
			w.Protos = append(w.Protos, inFolder(keyTypes.name, name))
		case name == "" || name[0] == '-' || strings.ContainsAny(name, "@ "):
			keyTypes.fail(t, "%q must be a Go package or a .proto file", name)
		default:
			w.Packages = append(w.Packages, name)
		}
	}
	if len(w.Protos)+len(w.Packages) == 0 {
		keyTypes.fail(t, `gRPC needs the generated Go package or the .proto files of the server, like types = ["./api"] or ["api/kv.proto"]`)
	}
	return types
}

func (types *Types) use(t table, key string, call requests.Call, r requests.Request) {
	isRead := (key == "get" || key == "read") && r.Result != requests.Nothing
	wanted := grpcclient.Call{Method: call.Method, Body: call.Body, IsText: isRead && !r.Base64}
	for _, path := range []string{r.Field, r.Version} {
		wanted.Paths = append(wanted.Paths, requests.PartsOf(path))
	}
	types.Wanted.Calls, types.uses = append(types.Wanted.Calls, wanted), append(types.uses, use{key: t.path + key, line: t.lineOf(key)})
}

// usePath adds a field of the answer to the last request.
func (types *Types) usePath(path string) {
	if calls := types.Wanted.Calls; len(calls) > 0 {
		last := &calls[len(calls)-1]
		last.Paths = append(last.Paths, requests.PartsOf(path))
	}
}

// Locate returns an error of grpcclient.Describe with its line.
func (types *Types) Locate(err error) error {
	at := use{key: keyTypes.name, line: types.line}
	if m, isMistake := err.(*grpcclient.Mistake); isMistake {
		at = types.uses[m.Call]
	}
	return &scenarios.FileError{File: types.path, Line: at.line, Problem: sim.Printable(at.key + ": " + strings.Join(strings.Fields(err.Error()), " "))}
}
