package view

import (
	"bytes"
	"compress/gzip"
	"embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"

	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// Page says what a page shows first.
type Page struct {
	Title   string        `json:"title"`
	Request guest.Request `json:"request"`
	File    string        `json:"file"` // the name under which the page saves the seed file of the run; "" for its title
	// Digest of the run outside the page, to compare with; "" for none.
	Digest string `json:"digest"`
	// Difference says how that run differs from the one that its seed file records; "" if it does not.
	Difference string `json:"difference"`
	// Playground: the page is for people who try things out, and begins with a few sentences.
	Playground bool `json:"playground"`
	// Record is the run. A page without a program contains it, and plays it. A page with a program makes
	// the run of Request itself, and only names the broken rule until then.
	Record *record.Record `json:"-"`
	// Missing says why a page without a program cannot run a changed case.
	Missing string `json:"missing"`

	played *packer // has the messages of Record, which then may lack its events; nil if HTML must play it
}

// Of returns the page that plays a record. missing says why it cannot run a changed case.
func Of(rec *record.Record, missing string) *Page {
	title := rec.Scenario + " seed " + scenarios.FormatSeed(rec.Seed)
	return &Page{Title: title, Digest: scenarios.FormatDigest(rec.Digest), Record: rec, Missing: missing}
}

// OfFile returns the page that plays a saved record.
func OfFile(path string) (*Page, error) {
	played := newPacker()
	rec, err := guest.PlayFile(path, played.add)
	if err != nil {
		return nil, err
	}
	p := Of(rec, "the page plays a saved record")
	p.played = played
	return p, nil
}

//go:embed page
var files embed.FS

// The scripts of the page, in their order.
var scripts = []string{
	"draw.js", "run.js", "ring.js", "logs.js", "servers.js", "diagram.js", "overview.js", "latency.js", "list.js", "cause.js",
	"simulator.js", "address.js", "header.js", "details.js", "whatif.js", "controls.js", "main.js",
}

// firstLines begin each page.
const firstLines = "<!doctype html>\n<html lang=\"en\">\n<!-- A page of simrun view."

// IsPage reports whether the content of a file is a page of this package.
func IsPage(content []byte) bool { return bytes.HasPrefix(content, []byte(firstLines)) }

// HTML returns the page with a program. Without a program, the page plays its Record.
func (p *Page) HTML(program *Program) ([]byte, error) {
	first := struct {
		*Page
		Broken *guest.Broken `json:"broken"`
	}{Page: p}
	if p.Record != nil && len(p.Record.Findings) > 0 {
		broken := guest.BrokenBy(p.Record, &p.Record.Findings[0])
		first.Broken = &broken
	}
	var saved []byte
	if program == nil {
		if p.Record == nil {
			return nil, errors.New("a page needs a program or a record")
		}
		played := p.played
		if played == nil {
			played = newPacker()
			guest.Play(p.Record, played.add)
		}
		program, saved = new(Program), played.finish()
	}
	start, err := json.Marshal(first) // it escapes <, so no text can end the script element
	if err != nil {
		return nil, err
	}
	read := func(name string) string {
		text, e := files.ReadFile("page/" + name)
		if e != nil {
			err = e
		}
		return string(text)
	}
	var script strings.Builder
	for _, name := range scripts {
		// All files share one script element, and one "use strict".
		script.WriteString(read(name) + "\n")
	}
	worker := string(program.Loader) + "\n" + read("worker.js")
	if strings.Contains(worker, "</script") {
		return nil, errors.New("wasm_exec.js of this Go version cannot be part of a page")
	}
	text := strings.NewReplacer(
		"{{TITLE}}", escaped(p.Title), "{{STYLE}}", read("style.css"), "{{START}}", string(start), "{{RECORD}}", base64.StdEncoding.EncodeToString(saved),
		"{{SIMULATOR}}", base64.StdEncoding.EncodeToString(program.Packed), "{{WORKER}}", worker, "{{SCRIPT}}", script.String(),
	).Replace(read("page.html"))
	return []byte(text), err
}

// packer collects the messages that show a record, one in each line, and compresses them with gzip. Its buffer takes everything,
// so it has no errors.
type packer struct {
	packed bytes.Buffer
	gzip   *gzip.Writer
	line   []byte
}

func newPacker() *packer {
	p := new(packer)
	p.gzip = gzip.NewWriter(&p.packed)
	return p
}

func (p *packer) add(message string) {
	p.line = append(append(p.line[:0], message...), '\n')
	p.gzip.Write(p.line)
}

func (p *packer) finish() []byte {
	p.gzip.Close()
	return p.packed.Bytes()
}

// escaped returns a text as HTML. Package html would add its table of entities to the program in each page.
func escaped(text string) string {
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&#34;", "'", "&#39;").Replace(text)
}
