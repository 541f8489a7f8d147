package pagetest

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"raftsim/internal/run/seedflags"
	"raftsim/internal/servers/programs"
)

// Other tests run the code of the page: the starter of docs/servers/real-servers.md, and an example of package simclient.
func TestListingsOfTheClient(t *testing.T) {
	compareListings(t, "docs/servers/write-a-client.md", 2, "internal/cli/enginecmd/start/sim/client/main.go.txt", "scenarios/hosted/simclient/example_test.go")
}

func TestListingsOfTheSeeds(t *testing.T) {
	compareListings(t, "README.md", 2, "docs/counter/scenario.go", "docs/counter/seeds_test.go")
	compareListings(t, "docs/raft/seeds.md", 2, "docs/counter/seeds_test.go", "testdata/library/seeds_test.go")
}

func TestListingOfTheLibrary(t *testing.T) {
	compareListings(t, "docs/"+libraryPage, 1, "testdata/library/main.go")
}

// compareListings demands that a page has so many listings of Go, and that the first ones are parts of these files.
func compareListings(t *testing.T, name string, count int, files ...string) {
	t.Helper()
	root, p := load(t, name)
	if len(p.listings["go"]) != count {
		t.Fatalf("the page has %d listings of Go, and this test knows %d", len(p.listings["go"]), count)
	}
	for i, file := range files {
		source, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatal(err)
		}
		if listing := p.listings["go"][i]; !strings.Contains(withoutTabs(string(source)), withoutTabs(listing)) {
			t.Errorf("%s does not have this listing of the page:\n%s", file, listing)
		}
	}
}

// withoutTabs lets a page show the middle of a function without its indentation.
func withoutTabs(code string) string { return strings.ReplaceAll(code, "\t", "") }

// Users copy from pages and from the files beside them. An older version would give them an older simulator.
func TestFilesToCopyHaveTheNewestBehaviour(t *testing.T) {
	key, found := regexp.MustCompile(`(?m)^\s*(?:run\.)?behaviour\s*=\s*(\d+)`), 0
	root := os.DirFS("../../..")
	for _, top := range []string{"README.md", "docs", "testdata/library", "internal/cli/enginecmd/start", "internal/cli/enginecmd/python"} {
		err := fs.WalkDir(root, top, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			text, err := fs.ReadFile(root, name)
			for _, m := range key.FindAllStringSubmatch(string(text), -1) {
				if found++; m[1] != strconv.Itoa(seedflags.NewestBehaviour) {
					t.Errorf("%s has the behaviour %s, and the newest is %d", name, m[1], seedflags.NewestBehaviour)
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if found == 0 {
		t.Error("no page shows the key")
	}
}

// The first listing is a whole cluster.toml, and the second adds settings to it.
func TestListingsOfTheClusterFile(t *testing.T) {
	_, p := load(t, "docs/servers/cluster-toml.md")
	whole, settings := p.listings["toml"][0], p.listings["toml"][1]
	for _, content := range []string{whole, whole + settings} {
		file := filepath.Join(t.TempDir(), "cluster.toml")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := programs.LoadFile(file); err != nil {
			t.Errorf("%v\n%s", err, content)
		}
	}
}
