package showcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/layout"
	"raftsim/internal/cli/target"
	"raftsim/internal/run/abandon"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/campaign"
	"raftsim/internal/tools/shrink"
	"raftsim/internal/tools/view"
	"raftsim/internal/tools/view/guest"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
)

// Pager writes the pages of one command.
type Pager struct {
	app     *app
	program *view.Program // this command for browsers; nil: pages play records
	missing string        // the reason if program is nil
	hang    time.Duration
}

// NewPager finds or compiles this command for browsers. If that fails, it says so on stderr.
func NewPager(con *console.Console, t *target.Target, hang time.Duration) *Pager {
	a := &app{Console: con, Target: t}
	p := &Pager{app: a, hang: hang}
	if a.NeedsCall() {
		p.missing = "this system does not run in a browser"
		return p
	}
	var err error
	if p.program, err = a.viewProgram(); err != nil {
		p.missing = err.Error()
		a.Complain(fmt.Errorf(`the page only plays the run, without "what if?": %w`, err))
	}
	return p
}

// PageOf returns the page that shows a case, and the digest of its run. text is the seed file of the
// case, and name the name of that file or of the scenario.
func (p *Pager) PageOf(c *scenarios.Case, text []byte, name string) (html []byte, digest string, err error) {
	rec, expect, err := p.recordOf(c, text, name)
	if err != nil {
		return nil, "", err
	}
	saved := filepath.Base(name)
	if filepath.Ext(name) != ".seed" {
		saved = c.Scenario + "-seed-" + scenarios.FormatSeed(c.Seed) + ".seed"
	}
	if !guest.IsRecorded(rec, expect) && len(rec.Findings) > 0 && shrink.Reseeds(p.app.Catalogue(), c.Scenario) {
		if err := p.countSimilar(c, rec, saved); err != nil {
			return nil, "", err
		}
	}
	page := view.Of(rec, p.missing)
	page.File, page.Difference = saved, guest.Difference(rec, expect)
	p.app.noteDifference(name, page.Difference)
	if p.program != nil {
		page.Request = guest.Request{File: string(text), Name: filepath.Base(name)}
	}
	html, err = page.HTML(p.program)
	return html, page.Digest, err
}

// recordOf is focusedRecord for a page. A page with a program makes the run itself, so a run that passes needs no events here,
// which cost several times as much as the run. One that fails needs only the place of its violation.
func (p *Pager) recordOf(c *scenarios.Case, text []byte, name string) (*record.Record, scenarios.Expect, error) {
	cat := p.app.Catalogue()
	file, err := cat.ParseSeedFile(name, text)
	if err == nil && p.program != nil && file.Expect.Verdict != scenarios.Violation {
		res, err := campaign.Guarded(cat, c, scenarios.RunOptions{}, p.app.HangFor(file, p.hang))
		if err != nil {
			return nil, file.Expect, err
		} else if len(res.Violations) == 0 {
			return guest.WithoutEvents(cat, c, res), file.Expect, nil
		}
	}
	events := new(record.Writer)
	if p.program != nil {
		events.Without = record.AllDetails
	}
	return p.app.focusedRecord(c, text, name, p.hang, events)
}

// countSimilar gives the record of a new failure the seed file that a campaign would write. With real servers and Go tests, only
// its similar runs can confirm a fix.
func (p *Pager) countSimilar(c *scenarios.Case, rec *record.Record, name string) error {
	defer p.app.Busy(console.FirstSilence, "making similar runs")()
	res, err := campaign.Record(p.app.Catalogue(), c, p.hang)
	if err != nil || res.Digest != rec.Digest { // programs that do not repeat their runs keep the file of the record
		return err
	}
	res.Accept(func(v checker.Violation) bool { return v.Identity() != rec.Findings[0].Identity() })
	ctx := context.Background()
	written := campaign.Written{Case: c, Result: res}.Lasting(ctx, p.app.Catalogue(), p.hang).Counted(ctx, p.app.Catalogue(), campaign.FewSimilar, p.hang)
	text, err := written.Text(p.app.Catalogue(), name, p.app.Hints(c.Scenario))
	rec.Case = string(scenarios.LogNotesIn(rec.Case).Into(text))
	return err
}

// checkPage refuses to replace a file that is not a page.
func checkPage(path string, force bool) error {
	if old, err := os.ReadFile(path); err == nil && !force && !view.IsPage(old) {
		return fmt.Errorf("%s: it exists, and is not a page of this command: --force replaces it", path)
	}
	return nil
}

// WritePages writes a page beside the seed file of each finding, or of its smallest case. It returns
// the names of the pages by those of the seed files that findings have first. It leaves out the pages
// that the end of ctx prevents.
func (p *Pager) WritePages(ctx context.Context, kept []campaign.Kept) (map[string]string, error) {
	pages := make(map[string]string)
	var failed error
	defer p.app.Busy(console.FirstSilence, "writing the pages of "+layout.Counted(uint64(len(kept)), "finding"))()
	for _, k := range kept {
		source := cmp.Or(k.Small, k.File)
		if source == "" || ctx.Err() != nil {
			continue
		}
		path := strings.TrimSuffix(source, ".seed") + ".html"
		html, err := abandon.After(ctx, func() ([]byte, error) { return p.pageOfFile(source, path) })
		if err != nil && ctx.Err() != nil {
			continue
		}
		if err == nil {
			err = campaign.WriteFile(path, html, true)
		}
		if err == nil {
			pages[k.File] = path
		}
		failed = errors.Join(failed, err)
	}
	return pages, failed
}

// pageOfFile returns the page of a seed file, if it may replace the file at path.
func (p *Pager) pageOfFile(source, path string) ([]byte, error) {
	file, err := campaign.Read(p.app.Catalogue(), source)
	if err != nil {
		return nil, err
	}
	text, err := recordfile.ReadSeedFile(source)
	if err != nil {
		return nil, err
	}
	if err := checkPage(path, false); err != nil {
		return nil, err
	}
	html, _, err := p.PageOf(file.Case, text, source)
	return html, err
}
