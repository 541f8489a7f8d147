package evidence

func (v *Verdict) judgeMembers(c *Counts) {
	help := "run the scenario calm with --story, to see the responses to its requests"
	if c.OperatorError.Text != "" {
		help += ". A frequent error: " + c.OperatorError.Text
	}
	const mostPerConfirmed = 3 // a paused server can seem to wait for others
	if c.Unconfirmed > mostPerConfirmed*c.Replaced {
		v.add(c.WithOperator >= enoughRuns, Gap{
			Name: "no-replacement",
			Text: "remove or add succeeds before any other server takes part, so it may do nothing",
			Help: "check their paths, or add the request find to [operator]",
		})
	} else if c.WithOperator > 0 && c.Replaced == 0 {
		v.add(c.WithOperator >= enoughRuns, Gap{Name: "no-replacement", Text: "the operator never replaced a member", Help: help})
	}
	if never, _ := c.Operated.names(); len(never) > 0 && c.Runs >= enoughRuns {
		v.missing(Gap{Name: "operator-unanswered", Text: "the operator never succeeded with " + list(never), Help: help})
	}
}
