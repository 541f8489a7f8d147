package programs

import (
	"os"
	"strings"
	"testing"

	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/clusterfile"
)

// Another hash would tell replays and stores that a user has changed the file.
func TestReleasedFilesKeepTheHashOfTheirConfiguration(t *testing.T) {
	const samples, examples = "../../cli/enginecmd/testdata/", "../../../scenarios/hosted/examples/"
	for seedFile, clusterFile := range map[string]string{
		samples + "6f751d4e/small.seed":                samples + "6f751d4e/cluster.toml",
		samples + "a7cda2a8/lost.seed":                 samples + "a7cda2a8/cluster.toml",
		examples + "postgres/asynchronous-commit.seed": examples + "postgres/cluster.toml",
	} {
		text, err := os.ReadFile(seedFile)
		if err != nil {
			t.Fatal(err)
		}
		cluster, err := os.ReadFile(clusterFile)
		if err != nil {
			t.Fatal(err)
		}
		f, err := clusterfile.ParseWithoutSource(clusterFile, cluster, Faults())
		if err != nil {
			t.Fatal(err)
		}
		_, flags := TakeFlag(seedflags.Read(string(text)), FlagCluster)
		arguments, flags := TakeFlag(flags, FlagServerArg)
		choices, err := f.ParseChoices(flags)
		if err != nil || f.Choose(choices) != nil {
			t.Fatal("wrong flags", flags)
		}
		hash := (&Set{File: f, ServerArgs: arguments}).Configuration()[:8]
		if !strings.Contains(string(text), "+"+hash+`"`) {
			t.Errorf("%s lacks the hash %s", seedFile, hash)
		}
	}
}
