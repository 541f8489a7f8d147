package evidence

import "fmt"

// SetupItems returns the counts of the setups for people: "elect completed 30 of 32 times".
func (c *Counts) SetupItems() (items []string) {
	for _, begun := range c.SetupsBegun {
		items = append(items, fmt.Sprintf("%s completed %d of %s", begun.Name, c.SetupsCompleted.Of(begun.Name), Counted(begun.Count, "time")))
	}
	if c.Followed > 0 {
		items = append(items, Counted(c.Followed, "value")+" followed for take-holders")
	}
	return items
}

func (v *Verdict) judgeSetups(c *Counts) {
	if never, _ := c.SetupsCompleted.names(); len(never) > 0 && c.WithFaults > 0 {
		help := "they need the right leads and timeout, and clients that ask the leader"
		if c.NoFailover > 0 {
			help = "they need a failover"
		} else if c.WithoutLeads > 0 {
			help = "set leads, or leads = false if the servers have no leader"
		}
		v.Off = append(v.Off, Gap{
			Name: "setup-incomplete", Text: "setups that were never completed: " + list(never),
			Help: help,
		})
	}
}
