package grpcclient

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"go/parser"
	"go/token"
	"os/exec"
	"testing"

	"raftsim/internal/dev/testlevel"
	"raftsim/internal/engine/build"
)

func TestDescriptorsOfEachGenerator(t *testing.T) {
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	fmt.Fprint(w, "gogo")
	w.Close()
	source := fmt.Sprintf(`package p
const file_a_proto_rawDesc = "" + "n\x65" + "w"
var file_b_proto_rawDesc = string([]byte{0x6f, 0x6c, 100})
var fileDescriptor_77a6 = %#v
var other = "no"
func f() { var fileDescriptor = "no" }`, zipped.Bytes())
	file, err := parser.ParseFile(token.NewFileSet(), "", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprintf("%s", descriptorsIn(file)); got != "[new old gogo]" {
		t.Errorf("got %s", got)
	}
}

// The go command leaves the folder of that module out of ./..., so no other check sees it.
func TestProgramsPassVet(t *testing.T) {
	testlevel.Costly(t, "builds grpc-go")
	testlevel.Repeats(t, "TestRepliesOfGRPC") // it compiles and runs the client; vet needs a second build of grpc-go
	dir, err := build.WriteModule(Source())
	if err != nil {
		t.Fatal(err)
	}
	vet := exec.Command("go", "vet", "-trimpath", "./...")
	vet.Dir, vet.Env = dir, append(vet.Environ(), "GOWORK=off", "CGO_ENABLED=0")
	if out, err := vet.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
