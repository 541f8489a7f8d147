package workload

// restart is the worst end of a server between two operations. It tells a loss at a kill from one at a power loss.
type restart uint8

const (
	noRestart restart = iota
	afterRestart
	afterPowerLoss
)

// String returns the end of a mark.
func (r restart) String() string {
	return [...]string{"without a restart", "after a restart", "after a power loss"}[r]
}

// serverEnd is the end of a server's process.
type serverEnd struct {
	restart restart
	after   int64 // the position of the last beginning or end of an operation
}

// ServerEnds tells the judges that the process of a server has ended.
func (w *Workload) ServerEnds(powerLost bool) {
	end := serverEnd{restart: afterRestart, after: w.events}
	if powerLost {
		end.restart = afterPowerLoss
	}
	w.ends = append(w.ends, end)
}

// restartBetween looks from the call of one operation to the answer of another. If from is nil, it looks from the beginning.
func (w *Workload) restartBetween(from, to *operation) (worst restart) {
	for _, end := range w.ends {
		if (from == nil || from.call <= end.after) && end.after < to.ret {
			worst = max(worst, end.restart)
		}
	}
	return worst
}
