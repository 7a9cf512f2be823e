package checkers

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/txn"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// Watch returns a function that receives the events of a run as they are recorded, and reports whether
// one of the claims is broken. It returns an error if none of the claims can be checked online.
func (o JudgeOptions) Watch(claims []Claim) (func(*history.Event) bool, error) {
	switch m := openmodel.Builtin(o.Linearizable.Model); {
	case (m == ModelRegister || m == ModelCASRegister) && slices.Contains(claims, Linearizable):
		return watchWith(NewOnline(o.Linearizable)), nil
	case slices.ContainsFunc(claims, IsLevel):
		return watchWith(txn.NewOnline(claims, o.Values)), nil
	}
	return nil, fmt.Errorf("during a run, only isolation levels can be checked, and %s for registers, "+
		"data structures and custom models", Linearizable)
}

// reviewWork bounds the search of one key during a run. A time limit would make the run depend on the
// machine's speed.
const reviewWork = 10_000

// Review replaces [JudgeOptions.Watch] for data structures, watches and custom models, and returns nil for
// other models. The function reports whether the history so far is not linearizable, or breaks a claim
// about watches or revisions, regardless of later operations.
func (o JudgeOptions) Review(claims []Claim) func(*history.History) bool {
	m := o.Linearizable.Model
	if openmodel.Builtin(m) == ModelWatch {
		return reviewFeed(claims)
	}
	if !slices.Contains(claims, Linearizable) ||
		!slices.Contains(verdict.Structures(), m) && openmodel.Named(m) == nil {
		return nil
	}
	check := o.checker(Linearizable)
	return func(h *history.History) bool {
		return check(Input{History: h}, Budget{Work: reviewWork}).Verdict == Broken
	}
}

type onlineJudge[What any] interface {
	See(*history.Event)
	Broken() (What, bool)
}

func watchWith[What any](j onlineJudge[What]) func(*history.Event) bool {
	return func(e *history.Event) bool {
		j.See(e)
		_, broken := j.Broken()
		return broken
	}
}
