package watch

import "raftsim/checker"

// This file notes the exemptions of checker.Exemption that a run uses. There are two kinds:
//
//   - Some switch rules off. A run uses them as soon as their condition holds.
//   - Some excuse a demand after the faults. A run uses them only if the demand is not met. Package progress has those.

// Exemptions returns the exemptions that the run has used.
func (w *Watcher) Exemptions() checker.Exemptions {
	if w == nil {
		return 0
	}
	return w.Cluster.Exemptions()
}

// exemptByOptions notes the rules that the options of the run switch off. Package progress has the
// others.
func (w *Watcher) exemptByOptions(decodeDisks bool) {
	c := &w.Config
	w.Exempt(checker.ExemptLossyLinks, c.LossyLinks)
	w.Exempt(checker.ExemptWorkTakesTime, c.Costs)
	w.Exempt(checker.ExemptShortTimeout, !w.timeoutOutlastsHeartbeats() || c.Raft.LeaseReads && !w.leasesOutlastHeartbeats())
	w.Exempt(checker.ExemptUndecodedDisks, !decodeDisks)
}
