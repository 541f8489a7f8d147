package enginecmd

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"raftsim/cmd/simrun/cli"
)

const licensedTest = `package mine

import ("flag"; "os"; "testing")

var token = flag.String("token", "", "")

func TestLicensed(t *testing.T) {
	licence := os.Getenv("LICENSE")
	t.Logf("reads are linearizable with %q", os.Args)
	for _, b := range []byte(licence + "\n") {
		os.Stdout.Write([]byte{b})
	}
	t.Run(licence, func(*testing.T) {})
	t.Run("skips "+licence, func(t *testing.T) { t.Skip("no") })
	for _, word := range flag.Args() {
		t.Run(word, func(t *testing.T) { t.Skip(word) })
		os.WriteFile("/data/"+word, nil, 0o644)
	}
	os.WriteFile("/data/"+licence, []byte(*token), 0o644)
	if len(licence) == 11 && os.Getenv("MODE") == "typed" {
		t.Errorf("it has %s and %q", licence, *token)
	}
}

func TestBusy(t *testing.T) {
	t.Run("with "+os.Getenv("PHRASE"), func(*testing.T) { for {} })
	t.Run("later", func(t *testing.T) { t.Error("after it") })
}
`

// awkwardSecret needs an escape in each format. Each spelling still has its middle.
const awkwardSecret, middleOfSecret = `/a"<b>&'\zqxjvkwy+é$`, "zqxjvkwy"

// clusterFolder is the value of a variable. The test has chosen that name, so only the contents of files must lack it.
const clusterFolder = "made-up-folder"

// scanFiles fails if a file below the current folder has one of some texts, in its name or its content.
func scanFiles(t *testing.T, printed string, texts ...string) {
	t.Helper()
	must(0, os.WriteFile("printed.txt", []byte(printed), 0o644))
	must(0, filepath.WalkDir(".", func(name string, entry fs.DirEntry, err error) error {
		content := strings.TrimPrefix(name, clusterFolder)
		if err == nil && entry.Type().IsRegular() {
			content += unpacked(textOf(name))
		}
		for _, text := range texts {
			if at := strings.Index(content, text); at >= 0 {
				t.Errorf("%s has the value: %q", name, content[max(0, at-80):at+len(text)])
			}
		}
		return err
	}))
}

// gzipInBase64 matches the data of a page.
var gzipInBase64 = regexp.MustCompile(`H4sI[A-Za-z0-9+/]+=*`)

// unpacked returns a text, and all that it has in compressed form.
func unpacked(text string) string {
	parts := []io.Reader{strings.NewReader(text)}
	for _, data := range gzipInBase64.FindAllString(text, -1) {
		parts = append(parts, base64.NewDecoder(base64.StdEncoding, strings.NewReader(data)))
	}
	for _, part := range parts {
		if zipped, err := gzip.NewReader(part); err == nil {
			text += string(must(io.ReadAll(zipped)))
		}
	}
	return text
}

// lacksVariable expects one line that names the variable and its place.
func lacksVariable(t *testing.T, command, place, name string) {
	t.Helper()
	must(0, os.Unsetenv(name))
	if out := simrun(t, cli.ExitUsage, command, place, `"`+name+`"`, "not set"); strings.Count(out, "\n") != 1 {
		t.Errorf("not one line:\n%s", out)
	}
}

func TestValuesOfTheEnvironmentStayOutOfFilesAndCommands(t *testing.T) {
	buildsServers(t)
	t.Setenv("OTHER", awkwardSecret)
	t.Run("Go tests", valuesStayOutOfTheFilesOfTests)
	t.Run("real servers", valuesStayOutOfTheFilesOfServers)
}

func valuesStayOutOfTheFilesOfTests(t *testing.T) {
	enterModule(t, map[string]string{"a_test.go": licensedTest})
	t.Setenv("CONSISTENCY", "linearizable")
	t.Setenv("DB", "customers")
	t.Setenv("UNCARRIED", "TestLicensed")
	const secret = "made-up-key"
	t.Setenv("LICENSE", secret)
	var printed string
	for _, flags := range []string{"LICENSE --store store", "LICENSE -json", "LICENSE --format junit", "LICENSE=" + secret + " --format json"} {
		printed += simrun(t, cli.ExitViolation, "test -count 2 -v --skip=x"+secret+" --env MODE=typed --env "+flags+" --env READS=linearizable --run TestLicensed -args -token="+awkwardSecret+" customers")
	}
	const file = "simrun-out/mine-TEST-failed-1.seed"
	if text := textOf(file); !strings.Contains(text, "it has ${env:LICENSE} and") || strings.Contains(text, "UNCARRIED") {
		t.Errorf("wrong placeholders:\n%s", text)
	}
	if files := must(filepath.Glob("simrun-out/*-1-2.seed")); len(files) > 0 {
		t.Errorf("the same command has left further files: %q", files)
	}
	t.Setenv("PHRASE", "made-up phrase")
	printed += interrupted(t, "test --out slow --put-last 300ms -count 2 --workers 1 --env PHRASE --run TestBusy", "seeds now run", "TestBusy/with_${env:PHRASE} takes", "TestBusy/later")
	printed += simrun(t, cli.ExitViolation, "replay "+must(filepath.Glob("slow/*.seed"))[0], "after it")
	t.Setenv("PART", secret[:10])
	printed += simrun(t, cli.ExitViolation, "test -count 1 --run TestLicensed --out others --env MODE=typed --env LICENSE="+secret[:10]+"! --env OTHER=a-"+secret)
	printed += simrun(t, cli.ExitViolation, "replay "+must(filepath.Glob("others/*.seed"))[0], "this is the same run")
	printed += simrun(t, cli.ExitViolation, "replay "+file, "this is the same run")
	printed += simrun(t, cli.ExitViolation, "replay --explicit lines.seed --env LICENSE="+secret+" "+file, "--env=LICENSE replay")
	printed += simrun(t, cli.ExitViolation, "report store -v")
	for _, command := range []string{"explain", "shrink --time 0", "view --out page.html", "export --record -o a.record", "export --folder report"} {
		printed += simrun(t, cli.ExitPass, command+" "+file)
	}
	scanFiles(t, printed, secret[:10], middleOfSecret, "customers", "_phrase")

	lacksVariable(t, "replay "+file, file+":", "LICENSE")
	t.Setenv("LICENSE", "another-key")
	simrun(t, cli.ExitViolation, "replay "+file, "reproduced")
	t.Setenv("LICENSE", "short")
	simrun(t, cli.ExitInconclusive, "replay "+file, "cannot tell", "have not changed")
}

// talkativeStart makes the starter's server write all its secrets, and end with them in its first life.
const talkativeStart = `licence, zone := flag.String("licence", "", ""), flag.String("zone", "", "")
	flag.Parse()
	told := fmt.Sprintf("%q %s %x", os.Args, os.Environ(), *licence)
	log.Print(told)
	check(os.WriteFile("/data/server.log", []byte("00:00:00 "+told+"\n"), 0o644))
	check(os.WriteFile("/data/"+*zone, nil, 0o644))
	if socket, err := net.Listen("unix", "/data/"+*zone+".sock"); err == nil {
		_, _ = net.Dial("unix", socket.Addr().String())
	}
	_, _ = net.Dial("tcp", *zone+":80")
	if len(*licence) == 22 && len(*zone) == 9 && len(os.Getenv("PIN")) == 12 {
		time.AfterFunc(50*time.Millisecond, func() { panic("expired: " + *licence + " " + os.Getenv("PIN")) })
	}`

func valuesStayOutOfTheFilesOfServers(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("PIN", "made-up-4711")
	t.Setenv("ZONE", "customers")
	t.Setenv("FOLDER", clusterFolder)
	simrun(t, cli.ExitPass, "init cluster "+clusterFolder)
	edit(clusterFolder+"/sim/server/main.go", "flag.Parse()", talkativeStart)
	edit(clusterFolder+"/sim/server/main.go", `"sync"`, `"sync"; "time"`)
	edit(clusterFolder+"/cluster.toml", `# env = { LOG_LEVEL = "info" }`, `env = { PIN = "${env:PIN}" }`)
	edit(clusterFolder+"/cluster.toml", `"-data=/data"`, `"-data=/data", "-zone=${setting zone}"`)
	edit(clusterFolder+"/cluster.toml", "[settings]", "[settings]\nzone = { values = ['a'] }")
	flags := "--cluster " + clusterFolder + " --server-arg=-licence=$" + awkwardSecret + " --setting zone=customers "
	printed := simrun(t, cli.ExitViolation, flags+"run calm --seed 1 --save one.seed --format junit", "expired: $${env:OTHER} ${env:PIN}")
	printed += simrun(t, cli.ExitViolation, flags+"campaign calm --seeds 1 --workers 1 --shrink 0 --experiments off --out cases --store store --format json")
	printed += simrun(t, cli.ExitViolation, "replay one.seed", "this is the same run")
	for _, format := range []string{"text -v", "markdown", "html", "json", "junit"} {
		printed += simrun(t, cli.ExitViolation, "report store --format "+format)
	}
	for _, command := range []string{"explain", "view --out page.html", "export --record -o a.record", "export --go -o one_test.go", "export --folder report"} {
		printed += simrun(t, cli.ExitPass, command+" one.seed")
	}
	scanFiles(t, printed, "made-up", "customers", middleOfSecret, hex.EncodeToString([]byte(middleOfSecret)))

	t.Setenv("ZONE", "made-up-elsewhere")
	simrun(t, cli.ExitInconclusive, "replay --search 1 one.seed", "cannot tell", "have not changed")
	lacksVariable(t, "replay one.seed", "one.seed:", "OTHER")
	lacksVariable(t, "--cluster "+clusterFolder+" run calm", "cluster.toml:12:", "PIN")
	simrun(t, cli.ExitPass, "--cluster "+clusterFolder+" list")
	must(0, os.Unsetenv("FOLDER"))
	simrun(t, cli.ExitUsage, "replay one.seed", "${FOLDER}/cluster.toml", "--cluster")
}

func TestErrorsOfBuildsLackTheCredentialsOfAProxy(t *testing.T) {
	proxy := httptest.NewServer(http.NotFoundHandler())
	defer proxy.Close()
	enterModule(t, map[string]string{
		"a_test.go": "package mine\nimport _ \"example.com/missing\"\n",
		"go.sum":    "example.com/missing v1.0.0 h1:AAAA\nexample.com/missing v1.0.0/go.mod h1:AAAA\n",
	})
	edit("go.mod", "module mine", "module mine\nrequire example.com/missing v1.0.0")
	t.Setenv("GOPROXY", strings.Replace(proxy.URL, "://", "://token:password@", 1))
	t.Setenv("GOSUMDB", "off")
	if out := simrun(t, cli.ExitUsage, "test -json", proxy.URL); strings.Contains(out, "token") {
		t.Error(out)
	}
}
