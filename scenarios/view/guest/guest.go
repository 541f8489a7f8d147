package guest

import (
	"encoding/json"
	"fmt"

	"raftsim/scenarios"
	"raftsim/scenarios/record"
	"raftsim/sim"
)

// Guest answers the requests of a page.
type Guest struct {
	catalogue *scenarios.Catalogue
	runner    *scenarios.Runner
	send      func(message string)

	// The run with which later ones are compared, the last run, and the one that goes on.
	first, last, running course
}

// New returns a guest that knows the scenarios of a catalogue. It calls send with each message for
// the page.
func New(cat *scenarios.Catalogue, send func(message string)) *Guest {
	return &Guest{catalogue: cat, runner: scenarios.NewRunner(cat), send: send}
}

// Request is what the page asks for. Menu asks for the scenarios. Otherwise a run is made: of a seed
// file, of a calm cluster with so many servers, or of a scenario and a seed.
type Request struct {
	ID       int    `json:"id"`
	Menu     bool   `json:"menu"`
	File     string `json:"file"`
	Name     string `json:"name"` // of the file, for errors
	Servers  int    `json:"servers"`
	Scenario string `json:"scenario"`
	Seed     string `json:"seed"`
	// Set changes options, as --set does. Changes are lines of a seed file that are added to the
	// case. In them, "#?" is a number that is still free, and the value "calm" deletes a line.
	Set     []string `json:"set"`
	Changes []string `json:"changes"`
	// Compare looks for the first difference from the last run that did not have this field.
	Compare bool `json:"compare"`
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
	c, err := g.caseOf(q)
	if err != nil {
		return err
	}
	v, err := g.catalogue.Vocabulary(c.Scenario)
	if err != nil {
		return err
	}
	rec, res, err := g.run(q, c)
	if err != nil {
		return err
	}
	if q.File != "" {
		file, err := g.catalogue.ParseSeedFile(q.Name, []byte(q.File))
		if err != nil {
			return err
		}
		Focus(rec, file)
	}
	done := summary(rec)
	if err := done.addCase(c, v, res); err != nil {
		return err
	}
	if q.Brief {
		g.tell(q.ID, "done", done)
		return nil
	}
	if course := g.running; q.Compare {
		done.Differs, done.New, g.last = course.firstDifference(g.first), course.firstDifference(g.last), course
	} else {
		g.first, g.last = course, course
	}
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
func (g *Guest) run(q *Request, c *scenarios.Case) (*record.Record, *scenarios.Result, error) {
	if q.Brief {
		res, err := g.runner.Run(c, scenarios.RunOptions{})
		if err != nil {
			return nil, nil, err
		}
		return withoutEvents(g.catalogue, c, res), res, nil
	}
	r, limit := newReel(q.ID, g.send), passingLimit
	if q.Fails {
		limit = failingLimit
	}
	g.running = nil
	rec, res, err := g.runner.Record(c, &record.Writer{Limit: limit, Stream: func(e *record.Event) {
		r.add(e)
		g.running.add(e)
	}}, nil)
	if err != nil {
		return nil, nil, err
	}
	if rec.Dropped == 0 || len(rec.Findings) == 0 { // the page has got all events
		r.finish()
		rec.Dropped = 0
		return rec, res, nil
	}
	g.tell(q.ID, "again", true)
	if !q.Fails {
		q.Fails = true
		return g.run(q, c)
	}
	newReel(q.ID, g.send).replay(rec)
	return rec, res, nil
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
