package grid

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
	"raftsim/internal/cli/enginecmd"
)

func TestBundleGivesTheSameRun(t *testing.T) {
	buildsServers(t)
	store, err := filepath.Abs("testdata/store")
	check(t, err)
	types, err := os.ReadFile(store + "/store.proto")
	check(t, err)
	for _, name := range []string{"grpc", "steps", "operator"} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			text := strings.ReplaceAll(cell{bug: noBug, setup: named(name)}.file(store), store+"/store.proto", "store.proto")
			check(t, os.WriteFile("cluster.toml", []byte(text), 0o644))
			check(t, os.WriteFile("store.proto", types, 0o644))
			run := func(line string) (digest string) {
				var out strings.Builder
				if code := enginecmd.Main(strings.Fields(line), &out, &out); code != cli.ExitPass {
					t.Fatalf("%s: exit code %d\n%s", line, code, &out)
				}
				return regexp.MustCompile(`"digest": ?"\w+"`).FindString(out.String())
			}
			want := run("run calm --format json --cluster .")
			run("bundle -o b --cluster .")
			check(t, os.Remove("cluster.toml"))
			check(t, os.Remove("store.proto"))
			t.Setenv("PATH", "")
			if got := run("run calm --format json --bundle b"); got != want || want == "" {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}
