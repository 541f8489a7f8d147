package evidence

func (v *Verdict) judgeMembers(c *Counts) {
	if c.WithOperator > 0 && c.Replaced == 0 {
		v.add(c.WithOperator >= enoughRuns, Gap{Name: "no-replacement", Text: "the operator never replaced a member", Help: "run the scenario calm with --story, to see the answers to its requests"})
	}
	if never, _ := c.Operated.names(); len(never) > 0 && c.Runs >= enoughRuns {
		v.missing(Gap{Name: "operator-unanswered", Text: "the operator never succeeded with " + list(never), Help: "run the scenario calm with --story, to see the answers to its requests"})
	}
}
