package system

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A script chooses its operations and faults, so the quotas of a random load do not apply to it. It has tested
// something if it ran to its end, a write was acknowledged, and all of its faults were verified, one of them with
// data to act on. Requests of the test's own clients can replace the write.

func scripted(in verdict.Input) bool { return in.Account != nil && in.Account.Script != nil }

func usesOwnClients(in verdict.Input) bool { return scripted(in) && in.Account.Script.Own != nil }

func scriptFailed(in verdict.Input) []string {
	if in.Account.Script.Failed {
		return []string{"the script failed"}
	}
	return nil
}

// workloadKinds returns the functions that the workload uses. A script may use others, but not after its end.
func workloadKinds(in verdict.Input) []history.F {
	h := in.History
	if !scripted(in) {
		return kindsOf(h)
	}
	end := faultPhase(h).End
	first := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Call >= end })
	return kindsOf(&history.History{Ops: h.Ops[max(first, 0):]})
}

// scriptWrites returns the operations of a script, and of its background load, that may change data. The runner's own
// writes are no evidence of what the script tested.
func scriptWrites(in verdict.Input) (writes []*history.Op) {
	h := in.History
	phase := faultPhase(h)
	for i := range h.Ops {
		o := &h.Ops[i]
		during := phase.Start <= o.Call && o.Call < phase.End
		if during && !o.F.ReadOnly() && !slices.Contains(in.Account.ProbeKeys, h.KeyName(o.Key)) {
			writes = append(writes, o)
		}
	}
	return writes
}

func scriptWroteNothing(in verdict.Input) []string {
	switch own := in.Account.Script.Own; {
	case own != nil && own.Requests > 0:
		return nil
	case own != nil:
		return []string{"the script performed no operation, and no request of the test's own clients was seen: " +
			"connect them through Cluster.Client"}
	}
	h := in.History
	stored := func(o *history.Op) bool { return o.F != history.Delete && changesData(h, o) }
	if slices.ContainsFunc(scriptWrites(in), stored) {
		return nil
	}
	return []string{"no write of the script was acknowledged, so there was nothing to lose or to read"}
}

// missingInScript is [injected.missing] for a script.
func (i *injected) missingInScript(in verdict.Input) (why []string) {
	h, own := in.History, usesOwnClients(in)
	if i.outside != "" {
		why = append(why, i.outside)
	}
	for _, k := range i.kinds {
		if k.proved+k.idle < k.asked {
			why = append(why, k.why)
		}
	}
	writes := scriptWrites(in)
	if why != nil || len(h.Faults) == 0 || (len(writes) == 0 && !own) {
		return why
	}
	if !slices.ContainsFunc(i.kinds, func(k kindOfFault) bool { return k.proved > 0 }) {
		return []string{fmt.Sprintf("no fault affected the system: %s", i.kinds[0].why)}
	}
	metData := func(f history.Fault) bool { return f.InForce.OK && writes[0].Call < f.End }
	if !own && !slices.ContainsFunc(h.Faults, metData) {
		return []string{"every fault that affected the system was healed before the first write"}
	}
	return nil
}
