//go:build unix

package origin

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestIgnoredFiles(t *testing.T) {
	home := t.TempDir()
	const script = `git init -q; echo '*' >.gitignore
		git init -q top; cd top; printf '%s\n' '*.env' secrets/ named >.gitignore
		mkdir -p mine/secrets mine/new mine/dist; git init -q mine/nested; git init -q mine/secrets/nested; cd mine
		echo key >nested/.gitignore; echo local >>../.git/info/exclude
		touch a.go .env forced.env new/b.env new/c local named secrets/d secrets/nested/e nested/key nested/f ../above.env
		git add -f forced.env; ln -s ../above.env link; ln -s secrets folder; ln -s a.go link.env`
	shell := exec.Command("sh", "-ec", script)
	shell.Dir = home
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	project := filepath.Join(home, "top", "mine")
	ignored := Ignored{Except: []string{filepath.Join(project, "named")}}
	for want, names := range map[bool]string{
		true:  ".env new/b.env local secrets secrets/d secrets/nested/e nested/key link folder/d link.env",
		false: ". a.go forced.env new/c named nested/f",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := ignored.LeavesOut(project, filepath.Join(project, name)); got != want {
				t.Errorf("%s is left out: %v", name, got)
			}
		}
	}
	if _, err := ignored.LeftOut(); err != nil {
		t.Error(err)
	}

	if err := os.WriteFile(filepath.Join(home, "top", ".git", "index"), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	var unknown Ignored
	unknown.Has(project, filepath.Join(project, ".env"))
	if _, err := unknown.LeftOut(); err == nil {
		t.Error("a repository that git cannot read counts as one that ignores nothing")
	}
}
