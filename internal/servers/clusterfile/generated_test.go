package clusterfile_test

import (
	"bytes"
	"flag"
	"os"
	"testing"

	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
)

var rewrite = flag.Bool("rewrite", false, "write the page and the schema in docs/reference anew")

// The tests of tools/schemacheck give the stored schema to a validator.
func TestGeneratedFilesAreCurrent(t *testing.T) {
	for name, want := range map[string][]byte{
		"cluster-keys.md":      clusterfile.Reference(),
		clusterfile.SchemaName: clusterfile.Schema(nemesis.FaultNames()),
	} {
		path := "../../../docs/reference/" + name
		if *rewrite {
			err := os.WriteFile(path, want, 0o644)
			if err != nil {
				t.Fatal(err)
			}
		}
		got, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(got, want) {
			t.Errorf("%s differs from the declarations of the keys: run this test with -rewrite", path)
		}
	}
}
