package probe

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/tools/campaign"
	"raftsim/scenarios"
)

// runs returns the function that makes a run and writes its result into an answer.
func runs(job *Job) (func(run uint64, a *Answer), error) {
	cat, err := scenarios.NewCatalogue(scenarios.Builtin()...)
	if err != nil {
		return nil, err
	}
	runner := scenarios.NewRunner(cat)
	options := scenarios.RunOptions{}
	if job.Clients {
		options.Watch = clientsOnly
	}
	return func(run uint64, a *Answer) {
		c, err := caseOf(cat, job, run)
		var res *scenarios.Result
		if err == nil {
			res, err = campaign.GuardedBy(runner, c, options, 0)
		}
		if err != nil {
			a.Failed, a.Refused = strings.Join(strings.Fields(err.Error()), " "), !campaign.Internal(err)
			runner = scenarios.NewRunner(cat) // a failed run may have left it in an invalid state
			return
		}
		if job.Clients {
			res.Accept(func(v checker.Violation) bool { return !seenByClients(v) })
		}
		a.Digest, a.Rule, a.Undecided = res.Digest, res.Signature, res.Undecided
		if v, ok := res.Primary(); ok {
			a.Detail = v.Detail
		}
		for i, v := range res.Violations {
			if !slices.ContainsFunc(res.Violations[:i], func(o checker.Violation) bool { return o.Signature() == v.Signature() }) {
				a.Findings = append(a.Findings, v.Identity())
			}
			if rule := v.Signature(); rule != a.Rule && !slices.Contains(a.Others, rule) {
				a.Others = append(a.Others, rule)
			}
		}
	}, nil
}

// caseOf returns the case of a run.
func caseOf(cat *scenarios.Catalogue, job *Job, run uint64) (*scenarios.Case, error) {
	if len(job.Files) == 0 {
		return cat.Case(job.Seed(run))
	}
	if run >= uint64(len(job.Files)) {
		return nil, fmt.Errorf("run %d has no seed file: the job has %d", run, len(job.Files))
	}
	f, err := campaign.Read(cat, job.Files[run])
	if err != nil {
		return nil, err
	}
	return f.Case, nil
}
