package crosscheck

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// The budget of a comparison. Keys beyond it are counted, and do not change the verdict.
const (
	baseSteps   = 500_000   // for any history
	stepsPerOp  = 50        // in addition, for each of its operations
	totalSteps  = 3_000_000 // at most
	stepsPerKey = 1_000_000 // at most
	bytesPerKey = 64 << 20

	// A sample has one in sampleShare of the operations, and at least sampleKeys keys. Its budget is one
	// step for each operation of the history, and at least sampleSteps.
	sampleShare = 16
	sampleKeys  = 3
	sampleSteps = 4_000
)

// Compare checks the keys of a history for which another checker returned first, and returns that result
// with the counts. If Porcupine contradicts it, the result is unknown. An unknown result stays as it is.
func (c Checker) Compare(h *history.History, first verdict.Result) verdict.Result {
	if first.Verdict == verdict.Unknown {
		return first
	}
	k, err := splitInProgramOrder(h, c.Options)
	if err != nil {
		return first
	}
	return c.compare(k, first)
}

func (c Checker) compare(k *keyed, first verdict.Result) verdict.Result {
	keys, steps := k.keys(), baseSteps+stepsPerOp*len(k.Ops)
	if c.Sample {
		keys, steps = k.sample(keys), max(sampleSteps, len(k.Ops))
	}
	res, counts := first, verdict.CrossCheck{Sampled: c.Sample}
	for i, second := range c.decideWithin(k, keys, min(steps, totalSteps)) {
		key := keys[i]
		if counts.Keys += k.count(key); second == verdict.Unknown {
			continue
		}
		switch own := c.firstVerdict(k, key, first); own {
		case verdict.Unknown:
		case second:
			counts.Agreed += k.count(key)
		default:
			if counts.Disagreed == 0 {
				res = verdict.Result{Claim: first.Claim, Key: key, Code: code.CheckerError, Reason: fmt.Sprintf(
					"the checkers disagree on %s: assay says %s and Porcupine says %s; "+
						"this is a bug in assay: please report it with the history", k.name(key), own, second)}
			}
			counts.Disagreed += k.count(key)
		}
	}
	res.CrossCheck = counts
	return res
}

// decideWithin returns Porcupine's verdicts on keys, within a total number of steps. Each key first gets
// steps in proportion to its length, so that a hard key does not starve the easy ones.
func (c Checker) decideWithin(k *keyed, keys []int32, steps int) []verdict.Verdict {
	verdicts := make([]verdict.Verdict, len(keys))
	for _, perOp := range []int{stepsPerOp, 16 * stepsPerOp, stepsPerKey} {
		for i, key := range keys {
			if verdicts[i] != verdict.Unknown || steps <= 0 {
				continue
			}
			granted := min(steps, stepsPerKey, perOp*len(k.byKey[key]))
			b := c.budget(granted)
			b.bytes = min(b.bytes, bytesPerKey)
			verdicts[i], _ = k.decide(key, b) // an error leaves the key undecided
			steps -= granted - b.steps
		}
	}
	return verdicts
}

// firstVerdict returns the verdict of the checker under test on one key.
func (c Checker) firstVerdict(k *keyed, key int32, first verdict.Result) verdict.Verdict {
	if first.Verdict == verdict.Held || first.Key == key {
		return first.Verdict
	}
	b := c.Budget
	b.Work = min(c.work(), stepsPerKey)
	return c.First(k.History, k.view(key), k.model, k.opts, b)
}

// sample returns a random choice of keys that depends only on the history. The shortest come first, because
// one hard key can use up the budget of a sample. It reorders its argument.
func (k *keyed) sample(keys []int32) []int32 {
	if len(keys) == 0 {
		return nil
	}
	r := rand.New(rand.NewPCG(uint64(len(k.Ops)), uint64(k.Ops[len(k.Ops)/2].Return)))
	r.Shuffle(len(keys), func(i, j int) { keys[i], keys[j] = keys[j], keys[i] })
	n := 0
	for ops := 0; ops*sampleShare < len(k.Ops) || n < min(sampleKeys, len(keys)); n++ {
		ops += len(k.byKey[keys[n]])
	}
	slices.SortStableFunc(keys[:n], func(a, b int32) int { return len(k.byKey[a]) - len(k.byKey[b]) })
	return keys[:n]
}
