package progress

import "fmt"

// formerVoterLeads names a leader that is not a voter of its own configuration, as a cause of a
// standstill. It returns "" if there is no such leader.
func (j *Judge) formerVoterLeads() string {
	leader := j.Run.Leader()
	if leader == 0 {
		return ""
	}
	n := j.servers[leader-1]
	if conf := n.Host.Configuration(); conf.IsVoter(n.ID) {
		return ""
	}
	return fmt.Sprintf("; n%d leads, but no longer votes", n.ID)
}
