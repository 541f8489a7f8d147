package guest

import (
	"encoding/json"
	"fmt"
	"maps"

	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Guest answers the requests of a page.
type Guest struct {
	catalogue *scenarios.Catalogue
	runner    *scenarios.Runner
	send      func(message string)

	courses map[int]course // of the runs that the page may still show, by the IDs of their requests
	running course
}

// New returns a guest that knows the scenarios of a catalogue. It calls send with each message for
// the page.
func New(cat *scenarios.Catalogue, send func(message string)) *Guest {
	return &Guest{catalogue: cat, runner: scenarios.NewRunner(cat), send: send, courses: make(map[int]course)}
}

// Request is what the page asks for. Menu asks for the scenarios. Otherwise a run is made: of a seed
// file, of a calm cluster with so many servers, or of a scenario and a seed.
type Request struct {
	ID       int      `json:"id"`
	Menu     bool     `json:"menu"`
	File     string   `json:"file"`
	Name     string   `json:"name"` // of the file
	Servers  int      `json:"servers"`
	Scenario string   `json:"scenario"`
	Seed     string   `json:"seed"`
	Set      []string `json:"set"` // changes options, as --set does
	Changes  []Change `json:"changes"`
	// First and Last are the IDs of the runs that the page shows: the one without changes, and the newest one. A run with
	// changes is compared with both.
	First int `json:"first"`
	Last  int `json:"last"`
	// Check asks only whether the case is valid. It makes no run.
	Check bool `json:"check"`
	// Brief asks for the result alone, without a picture. The run takes much less time.
	Brief bool `json:"brief"`
	// Fails says that the run probably breaks a rule. Without it, a long run that does so is made again.
	Fails bool `json:"fails"`
}

// Menu is what the page can run without a file.
type Menu struct {
	Scenarios []Choice `json:"scenarios"`
	Stories   []Choice `json:"stories"`
}

// Choice is a scenario.
type Choice struct {
	Name string `json:"name"`
	Doc  string `json:"doc"`
	Text string `json:"text"` // of a built-in story
}

// Answer answers one request, which is the JSON of a Request.
func (g *Guest) Answer(request string) {
	var q Request
	err := json.Unmarshal([]byte(request), &q)
	if err == nil {
		err = g.answer(&q)
	}
	if err != nil {
		g.tell(q.ID, "error", sim.Printable(err.Error()))
	}
}

func (g *Guest) answer(q *Request) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the simulator panicked: %v", p)
		}
	}()
	if q.Menu {
		g.tell(q.ID, "menu", g.menu())
		return nil
	}
	c, replaced, err := g.caseOf(q)
	if err != nil {
		return err
	}
	if q.Check {
		g.tell(q.ID, "valid", true)
		return nil
	}
	v, err := g.catalogue.Vocabulary(c.Scenario)
	if err != nil {
		return err
	}
	rec, err := g.run(q, c)
	if err != nil {
		return err
	}
	file := &scenarios.SeedFile{Expect: scenarios.Expect{Verdict: scenarios.Unstated}}
	if q.File != "" {
		if file, err = g.catalogue.ParseSeedFile(q.Name, []byte(q.File)); err != nil {
			return err
		}
		Focus(rec, file)
		rec.Searched = campaign.IsSearched(q.Name) && len(q.Changes)+len(q.Set) == 0
	}
	if q.Brief {
		g.tell(q.ID, "done", summary(rec))
		return nil
	}
	if len(q.Changes)+len(q.Set) == 0 && IsRecorded(rec, file.Expect) {
		rec.Case = q.File
	} else if err := NameFinding(g.catalogue, rec); err != nil {
		return err
	}
	done := summary(rec)
	done.addLines(c, v)
	done.Replaced = replaced
	if len(q.Changes) > 0 {
		done.Differs, done.New = g.running.firstDifference(g.courses[q.First]), g.running.firstDifference(g.courses[q.Last])
	}
	maps.DeleteFunc(g.courses, func(id int, _ course) bool { return id != q.First && id != q.Last })
	g.courses[q.ID] = g.running
	g.conclude(q.ID, rec, done)
	return nil
}

// The memory of the events of a run in a browser. Only the explanation of a violation needs the events
// after they were sent, so a run that is expected to pass keeps few.
const (
	passingLimit = 1 << 20
	failingLimit = 192 << 20
)

// run makes the run of a request, and sends its portions while it goes on.
func (g *Guest) run(q *Request, c *scenarios.Case) (*record.Record, error) {
	if q.Brief {
		res, err := g.runner.Run(c, scenarios.RunOptions{})
		if err != nil {
			return nil, err
		}
		return WithoutEvents(g.catalogue, c, res), nil
	}
	r, limit := newReel(q.ID, g.send), passingLimit
	if q.Fails {
		limit = failingLimit
	}
	g.running = nil
	rec, _, err := g.runner.Record(c, &record.Writer{Limit: limit, Stream: func(e *record.Event) {
		r.add(e)
		g.running.add(e)
	}}, nil)
	if err != nil {
		return nil, err
	}
	if rec.Dropped == 0 || len(rec.Findings) == 0 { // the page has got all events
		r.finish()
		rec.Dropped = 0
		return rec, nil
	}
	g.tell(q.ID, "again", true)
	if !q.Fails {
		q.Fails = true
		return g.run(q, c)
	}
	newReel(q.ID, g.send).replay(rec)
	return rec, nil
}

// tell sends one message. Its content is a struct of this package or a plain value: it always has a JSON
// form.
func (g *Guest) tell(id int, what string, content any) {
	text, err := json.Marshal(map[string]any{"id": id, what: content})
	if err != nil {
		panic(err)
	}
	g.send(string(text))
}

func (g *Guest) menu() Menu {
	m := Menu{Scenarios: []Choice{}, Stories: []Choice{}}
	for _, s := range g.catalogue.Scenarios() {
		choice := Choice{Name: s.Name, Doc: s.Doc}
		if !s.Story {
			m.Scenarios = append(m.Scenarios, choice)
			continue
		}
		if story, err := scenarios.ReadStory(s.Name); err == nil {
			choice.Text = story.Text
		}
		m.Stories = append(m.Stories, choice)
	}
	return m
}
