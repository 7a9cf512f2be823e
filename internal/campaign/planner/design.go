package planner

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
)

// deriveDesign derives the kind of store from what its subject declares and promises.
func (w *Space) deriveDesign() catalogue.Design {
	d := catalogue.Design{Nodes: w.Spec.Nodes}
	deployed := &w.deployed
	if deployed.Expect == nil { // An invalid spec fails the first run.
		return d
	}

	promises := func(c checkers.Claim) bool { return deployed.Expect(c).Holds }
	d.SessionTokens = harness.HasSessionTokens(deployed.System)
	d.Eventual = !promises(checkers.Linearizable) && !promises(checkers.FreshReads) && !promises(checkers.Counted) &&
		!w.Workload().NeedsTxn

	// A primary with asynchronous replicas makes the same promises, and its subject need not name the leader. The runs for
	// elections are therefore omitted only if something else suggests that all nodes are equal.
	_, led := deployed.System.(harness.Led)
	multiMaster := promises(checkers.Available) || d.SessionTokens || w.declaresTypes()
	d.Leaderless = d.Eventual && promises(checkers.Converges) && multiMaster && !led && deployed.W == 0
	return d
}

func (w *Space) declaresTypes() bool {
	setting, _ := w.Spec.Subject.Setting(w.Spec.Setting) // The space has resolved it.
	return setting.Types != nil
}
