package checkers

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/txn"
	"github.com/assay-chaos/assay/harness/history"
)

// Watch returns a function that takes the events of a run as they are recorded, and reports whether
// one of the claims has been found broken. It fails if none of them can be judged in that way.
func (o JudgeOptions) Watch(claims []Claim) (func(*history.Event) bool, error) {
	switch m := o.Linearizable.Model; {
	case (m == ModelRegister || m == ModelCASRegister) && slices.Contains(claims, Linearizable):
		return watchWith(NewOnline(o.Linearizable)), nil
	case slices.ContainsFunc(claims, IsLevel):
		return watchWith(txn.NewOnline(claims, o.Values)), nil
	}
	return nil, fmt.Errorf("only %s of a %s or %s can be judged while the run goes on, and isolation levels of transactions", Linearizable, ModelRegister, ModelCASRegister)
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
