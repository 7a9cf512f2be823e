package cli

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// fitClaims replaces the default claim, linearizable, where it is not what a history of another
// tool was recorded to test. Claims that the user or a run named stay as they are.
func (k *check) fitClaims(name string, h *history.History) error {
	if k.of != nil || openmodel.Custom(k.opts.Model) {
		return nil
	}
	if k.opts.Model == "" && !k.every && slices.Contains(k.claims, checkers.EventuallyCounted) {
		k.opts.Model = checkers.ModelPNCounter
	}
	if slices.Contains(verdict.EventualCounters(), k.opts.Model) {
		if !k.listed {
			k.claims = []checkers.Claim{checkers.EventuallyCounted}
		}
		if err := checkers.Suits(h, k.opts); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return nil
	}
	if k.listed || !slices.Equal(k.claims, []checkers.Claim{checkers.Linearizable}) {
		return nil
	}
	in, options := checkers.Input{History: h}, checkers.JudgeOptions{Linearizable: k.opts}
	switch {
	case k.opts.Model == checkers.ModelLog && slices.Contains(options.Judgeable(in), checkers.ConsistentLog):
		if k.claims = []checkers.Claim{checkers.ConsistentLog}; k.witness != "" {
			k.claims = append(k.claims, checkers.Linearizable) // which has one
		}
	case k.opts.Model == etcdreport.Model && slices.Contains(options.Judgeable(in), checkers.WatchComplete):
		k.claims = slices.Concat(k.claims, checkers.WatchClaims())
	case k.unnamed && slices.Contains(verdict.Containers(), k.opts.Model):
		// A failed removal takes no part in a linearization, but may show that an element is lost.
		failedEmpty := func(o history.Op) bool { return o.Outcome == history.Fail && o.FoundEmpty() }
		lost := []checkers.Claim{checkers.NoLostElements}
		if slices.ContainsFunc(h.Ops, failedEmpty) && checkers.Overall(checkers.Check(in, lost, k.budget, options)) == checkers.Broken {
			k.claims = append(k.claims, lost...)
			k.flags = slices.Concat(k.flags, []string{"--claims", string(checkers.Linearizable + "," + checkers.NoLostElements)})
		}
	}
	return nil
}
