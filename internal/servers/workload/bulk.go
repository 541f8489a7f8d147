package workload

import (
	"cmp"

	"raftsim/internal/check/evidence"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/history"
	"raftsim/internal/servers/messages"
	"raftsim/sim"
)

// bulkCheck connects the bulk clients with the other ones.
type bulkCheck struct {
	idleCheck
	writers *bulk.Writers
}

func newBulkCheck(base idleCheck, earlier []check) check {
	run, c := base.runState, &base.config
	own, like := checkOf[*ownCheck](earlier), run.clientOf(run.Plan.BulkProgram())
	host := bulk.Host{
		Run: c.Run, Timeout: c.Timeout, Settling: c.Settling, Recovery: c.Recovery, Outages: &run.outages,
		Serves: run.Serves, Gone: run.gone, LacksMajority: run.lacksMajority, Faults: run.faults,
		Sends: run.sendsOf, Listens: run.listens, Note: run.note,

		Servers:       func() []sim.ProcID { return like.servers },
		HasOwnChecker: func() bool { return own.judging != noJudge },
		IsFinal:       func() bool { return run.final },
		ClientsOwe:    func() bool { return run.owing() != nil },
		Leader: func() (sim.ProcID, int) {
			l := c.Nemesis.Leaders()
			return l.Newest, l.Changes
		},
	}
	return &bulkCheck{idleCheck: base, writers: bulk.New(run.Log, run.judges, c.Bulk, host)}
}

func (ch *bulkCheck) end(_ *client, o *history.Operation, _ *messages.Message) { ch.writers.Ended(o) }

func (ch *bulkCheck) overdue(when string) { ch.cutOff = cmp.Or(ch.cutOff, ch.writers.Overdue(when)) }

func (ch *bulkCheck) judge(j *verdicts) { ch.writers.Judge(&j.Verdict) }

func (ch *bulkCheck) addEvidence(c *evidence.Counts) { ch.writers.AddEvidence(c) }

func (ch *bulkCheck) hadWork(*evidence.Counts) bool { return ch.writers.HadWork() }
