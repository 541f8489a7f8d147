package view_test

import (
	"testing"

	"raftsim/internal/dev/browsertest"
)

// overlaps is a script that lists the texts of the diagram and of the overview that cover each other. Each letter of a
// text with several places counts alone. The box of a text has empty room above and below its letters.
const overlaps = `[...document.querySelectorAll("svg.diagram > g:first-of-type, #marks")].flatMap((picture) => {
	const boxes = [...picture.querySelectorAll("text")].flatMap((text) => {
		const size = parseFloat(getComputedStyle(text).fontSize);
		const box = ({ x, width }, y, words) => ({ left: x, right: x + width, top: y - 0.6 * size, bottom: y, words });
		if (text.x.baseVal.length < 2) return [box(text.getBBox(), text.y.baseVal[0].value, text.textContent)];
		return [...text.textContent].map((letter, i) => box(text.getExtentOfChar(i), text.y.baseVal[i].value, letter));
	});
	if (boxes.length < 5) return ["a picture has no texts"];
	return boxes.flatMap((a, i) => boxes.slice(0, i).filter((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
		.map((b) => a.words + " covers " + b.words));
}).join("; ")`

// onLanes is a script that lists the words and letters of the diagram that cover the lane of a server.
const onLanes = `[...document.querySelectorAll(".diagram :is(.operation-text, .life-text, .letter)")].filter((text) =>
	[...text.y.baseVal].some(({ value }) => [...panes[0].diagram.lanes.values()].some((lane) => lane.server && Math.abs(value - 3 - lane.y) < 9)))
	.map((text) => text.textContent + " covers a lane").join("; ")`

func TestLabelsDoNotOverlap(t *testing.T) {
	for _, name := range []string{"etcd-shrunk", "etcd-unshrunk", "answer"} {
		t.Run(name, func(t *testing.T) {
			rec := saved(t, name)
			c := play(t, rec)
			check := func(when string) {
				c.Run("draw()")
				if got := c.Run(overlaps) + c.Run(onLanes); got != "" {
					t.Errorf("%s: %s", when, got)
				}
			}
			check("at first")
			if got, want := c.Run(`document.querySelectorAll(".operation-text.contradicts").length`), c.Run("original.contradicting.length"); got != want {
				t.Errorf("%s of %s operations of the violation have their words", got, want)
			}
			c.Click(browsertest.MiddleOf("#cause"))
			check("at the cause")
			c.Run("goTo(original.elections.at(-1).at)")
			check("at an election")
		})
	}
}

func TestTwoServersBelieveThatTheyLead(t *testing.T) {
	c := play(t, saved(t, "etcd-shrunk"))
	c.Shows("#verdict", "The checker names responses of n")
	c.Run("goTo(9e9)")
	c.Shows(".caption", "n2 leads, and n3 believes that it leads.")
	if got := c.Run(`document.querySelectorAll("#marks .several").length`); got != "1" {
		t.Error("the overview does not mark that time")
	}
	c.Run("goTo(11e9)")
	c.Shows(".caption", "n2 leads.")
}
