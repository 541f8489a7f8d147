// Package grpcclient adds gRPC to the client of package requests. The libraries for that belong neither into this module nor into
// that of a server. So the folder _program has the files of a module of its own, which the go command builds on the user's machine.
//
// That module has two programs. The client runs in the simulator. The other one, describe, runs before any build of a server:
// it checks the requests against the types, and gives the client those that it needs.
package grpcclient

import (
	"bytes"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"raftsim/internal/engine/build"
	"raftsim/internal/run/tether"
	"raftsim/internal/servers/requests"
	"raftsim/sim"
)

// TypesPath is the file on the machine of a client that has the result of Describe.
const TypesPath = "/etc/types.protoset"

//go:embed _program
var program embed.FS

// Source returns the files of the module by their paths. Its main package is the client.
func Source() map[string]string {
	all := requests.Source()
	for from, to := range map[string]string{
		"go.mod.txt": "go.mod", "go.sum.txt": "go.sum", "client.go": "main.go", "describe.go": "describe/main.go", "check.go": "describe/check.go",
		"methods.go": "methods/methods.go",
	} {
		text, _ := program.ReadFile("_program/" + from) // embedded files give no error
		all[to] = string(text)
	}
	return all
}

// Wanted is what Describe reads and checks.
type Wanted struct {
	Packages []string // generated Go code, as the module of the server names it
	Protos   []string
	Folders  []string // in which the imports of Protos are
	Calls    []Call
}

// Call is a sample of a request.
type Call struct {
	Method, Body string
	Paths        [][]string // of fields of its answer
	IsText       bool       // the first of them is compared as it is, so it must not have bytes
	IsWatch      bool       // they begin at one message of a stream
}

// Mistake is a request that does not fit the types.
type Mistake struct {
	Call    int // the position in Wanted.Calls
	Problem string
	Word    string   // the unknown name, or ""
	Known   []string // the names that could be there
}

func (m *Mistake) Error() string {
	const mostNamed = 12
	if nearest := sim.Nearest(m.Word, m.Known); nearest != "" {
		return fmt.Sprintf("%s: did you mean %s?", m.Problem, nearest)
	} else if len(m.Known) > mostNamed {
		return fmt.Sprintf("%s: there are %s, ...", m.Problem, strings.Join(m.Known[:mostNamed], ", "))
	} else if len(m.Known) > 0 {
		return fmt.Sprintf("%s: there are %s", m.Problem, strings.Join(m.Known, ", "))
	}
	return m.Problem
}

// Describe returns the types that the calls need, as a FileDescriptorSet. If a call does not fit them, the error is a *Mistake.
func Describe(ctx context.Context, w Wanted, server build.Source) ([]byte, error) {
	question := struct {
		Wanted
		Descriptors [][]byte
	}{Wanted: w}
	for _, name := range w.Packages {
		server.Package = name
		descriptors, err := descriptorsOf(ctx, server)
		if err != nil {
			return nil, err
		}
		question.Descriptors = slices.Concat(question.Descriptors, descriptors)
	}
	dir, err := build.WriteModule(Source())
	if err != nil {
		return nil, err
	}
	input, _ := json.Marshal(question) // the type allows no error
	var said bytes.Buffer
	c := exec.CommandContext(ctx, "go", "run", "-trimpath", "./describe")
	c.Dir, c.Stdin, c.Stderr = dir, bytes.NewReader(input), &said
	c.Env = append(c.Environ(), "GOWORK=off", "GOFLAGS=-buildvcs=false", "CGO_ENABLED=0", "GOOS=", "GOARCH=")
	output, err := tether.Output(c)
	var answer struct {
		Types   []byte
		Error   string
		Mistake *Mistake
	}
	switch {
	case err != nil || json.Unmarshal(output, &answer) != nil:
		return nil, fmt.Errorf("the program that reads the types does not run (%w): %s", err, &said)
	case answer.Mistake != nil:
		return nil, answer.Mistake
	case answer.Error != "":
		return nil, errors.New(answer.Error)
	}
	return answer.Types, nil
}
