package watch

import "fmt"

// formerVoterLeads names a leader that is not a voter of its own configuration, as a cause of a
// standstill. It returns "" if there is no such leader.
func (w *Watcher) formerVoterLeads() string {
	leader := w.run.Leader()
	if leader == 0 {
		return ""
	}
	n := w.servers[leader-1]
	if conf := n.host.Configuration(); conf.IsVoter(n.id) {
		return ""
	}
	return fmt.Sprintf("; n%d leads, but no longer votes", n.id)
}
