package clusterfile

import (
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/engine/build"
)

const threeKinds = `version = 1
[[server]]
name = "a"
package = "example.com/db"
upgrade = { version = "v1.3.0" }
#a
[[server]]
name = "b"
package = "example.com/db"
[[server]]
name = "proxy"
package = "./proxy"
#proxy
[[client]]
package = "./client"
[settings]
cache_size = { min = 1, max = 9 }
[workload]
model = "kv"
operations = { get = 1, put = 1 }
`

func chosen(t *testing.T, flags string, replace ...string) (*File, error) {
	f := mustParse(t, strings.NewReplacer(replace...).Replace(threeKinds))
	c, err := f.ParseChoices(strings.Fields(flags))
	if err == nil {
		err = f.Choose(c)
	}
	return f, err
}

func TestChosenBuilds(t *testing.T) {
	for _, c := range []struct{ flags, proxy, want string }{
		{"", "", "a: a:v1.3.0 b: proxy: client:"},
		{"--server-version=default", "", "a: a:v1.3.0 b: proxy: client:"},
		{"--server-version=1.0.0", "", "a:v1.0.0 b:v1.0.0 proxy: client:"},
		{"--upgrade-version=v1.1.0 --server-dir=db", "", "a:db a:v1.1.0 b:db b:v1.1.0 proxy: client:"},
		{"--server-version=main", `module = "example.com/lib"`, "a: a:v1.3.0 b: proxy:main client:"},
	} {
		f, err := chosen(t, c.flags, "#proxy", c.proxy)
		var got []string
		for _, r := range f.Roles {
			for _, b := range r.Builds {
				got = append(got, r.Name+":"+b.Version+b.Checkout)
			}
		}
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, %v; want %s", c.flags, got, err, c.want)
		}
	}
}

func TestACheckoutKeepsTheVersionOfItsCase(t *testing.T) {
	const both = "--server-dir=old --server-version=v1.0.0"
	for _, c := range []struct{ earlier, given, want string }{
		{"", "--server-dir=new", "new as v1.2.0"},
		{"--server-version=v1.0.0", "--server-dir=new", "new as v1.0.0"},
		{"--server-version=v1.0.0", "--server-dir=new --server-version=v1.1.0", "new as v1.1.0"},
		{"--server-version=v1.0.0", "--server-dir=new --server-version=default", "new as "},
		{"--server-dir=old", "--server-dir=new", "new as "},
		{both, "", "old as v1.0.0"},
		{both, "--server-dir=new", "new as v1.0.0"},
		{both, "--server-dir=default", "v1.0.0 as "},
		{both, "--server-version=v1.1.0", "v1.1.0 as "},
	} {
		f := mustParse(t, strings.Replace(threeKinds, "#a", `version = "v1.2.0"`, 1))
		earlier, _ := f.ParseChoices(strings.Fields(c.earlier))
		given, _ := f.ParseChoices(strings.Fields(c.given))
		err := f.Choose(given.Over(t.Context(), earlier, f))
		if b := f.Servers[0].Builds[0]; err != nil || b.Version+b.Checkout+" as "+b.CountsAs != c.want {
			t.Errorf("%+v: got %+v, %v", c, b, err)
		}
	}
}

func TestOtherChoices(t *testing.T) {
	f, err := chosen(t, "--setting=Cache-Size=a=b --faults=Kill,rot,kill --disk-model=ext4")
	got := fmt.Sprint(f.Settings[0].Value(3), f.Survives, f.Disk != 0, f.Flags(), err)
	if want := "a=b[kill rot] true [--disk-model=ext4 --faults=kill,rot,kill --setting=cache_size=a=b] <nil>"; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
	for flags, want := range map[string]string{
		"--setting=size=1":                     `no setting "size"; it has cache_size`,
		"--setting=cache_size":                 "must be NAME=VALUE",
		"--setting=cache_size=\x1b":            "a seed file cannot keep",
		"--setting=cache_size=\xff":            "a seed file cannot keep",
		"--faults=kil":                         `--faults: "kil" is unknown: the faults are`,
		"--only-operations=put,gett":           `--only-operations: "gett" must be one of the operations`,
		"--disk-model=xfs":                     "must be posix, ext4 or ext4-then-posix",
		"--server-version=-x":                  "must be a version",
		"--server-version=main --server-dir=x": "must be a full version",
		"--cluster=x":                          "--cluster is not a flag that changes",
	} {
		if _, err := chosen(t, flags); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", flags, err, want)
		}
	}
	if _, err := chosen(t, "--server-version=v1.0.0", "example.com/db", "./db", `upgrade = { version = "v1.3.0" }`, ""); err == nil || !strings.Contains(err.Error(), ":2: the folder ./db has no versions") {
		t.Errorf("got %v", err)
	}
}

func TestIdleChoices(t *testing.T) {
	for flags, want := range map[string]int{
		"": 0, "--server-version=v1.0.0 --faults=all": 0, "--faults=kill": 0, "--faults=upgrade": 0, "--server-version=v1.0.0": 0, "--upgrade-version=v1.1.0": 0,
		"--server-version=v1.0.0 --faults=kill,upgrade": 1, "--upgrade-version=v1.1.0 --faults=kill": 1,
	} {
		if f, err := chosen(t, flags); err != nil || len(f.Idle()) != want {
			t.Errorf("%s: got %q, %v", flags, f.Idle(), err)
		}
	}
}

func TestTextsByVersion(t *testing.T) {
	const text = "${before v3.6.0 --old=${number}}${since v3.6.0 --new}${since v3.5.10 ${before v3.7.0 +}}"
	for version, want := range map[string]string{"v3.5.2": "--old=2", "v3.5.12": "--old=2+", "v3.6.0-rc.1": "--new+", "v3.10.0": "--new", "": "--new"} {
		if got, err := (Place{Proc: 2, Release: build.ReleaseOf(version)}).Expand(text); got != want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", version, got, err, want)
		}
	}
	for _, wrong := range []string{"${since 3.6 x}", "${since v3.6.0}", "${before v1.0.0 ${nmae}}"} {
		if _, err := (Place{}).Expand(wrong); err == nil {
			t.Errorf("%s is accepted", wrong)
		}
	}
}

func TestUpgradeToAFolderNamesTheInheritedVersion(t *testing.T) {
	text := strings.Replace(threeKinds, `upgrade = { version = "v1.3.0" }`, "version = 'v1.0.0'\nupgrade = { package = './db' }", 1)
	const want = `:6: server.upgrade.package: a folder has no versions, but the upgrade inherits version = "v1.0.0": add version = ""`
	if _, err := Parse(FileName, []byte(text), testFaults); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
	mustParse(t, strings.Replace(text, "'./db'", "'./db', version = ''", 1))
}

func TestPlaceholderForAServerThatNoRunHas(t *testing.T) {
	for keys, want := range map[string]int{
		"args = ['${on n3 a}', '$${on n7 a}']":              0,
		"args = ['${on n5 a}']\ncount = [1, 3]":             0,
		"args = ['${on n4 a}', '${on n4 b}']":               1,
		"env = { A = '${first ${except n7 a}}${on n8 b}' }": 2,
	} {
		if f, err := chosen(t, "", "#a", keys); err != nil || len(f.Idle()) != want {
			t.Errorf("%s: got %q, %v", keys, f.Idle(), err)
		}
	}
}
