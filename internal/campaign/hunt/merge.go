package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Merge returns the report that one shard would have made of the whole hunt. The order of the shards
// does not matter; of one that was run twice the attempt that got further counts. Shards that are
// missing make it unknown, unless another has found a failure. Reports of different hunts are an error.
func Merge(shards ...*Report) (*Report, error) {
	if len(shards) == 0 {
		return nil, errors.New("there is no report to merge")
	}
	best := make([]*Report, shards[0].Shard.Of)
	for _, s := range shards {
		if err := s.belongsTo(shards[0]); err != nil {
			return nil, err
		}
		if other := best[s.Shard.Index]; other == nil || s.further(other) {
			best[s.Shard.Index] = s
		}
	}
	all := newReport(shards[0].Question, Shard{Of: 1})
	for i, s := range best {
		if s == nil {
			all.Lost = append(all.Lost, i)
			continue
		}
		if all.Regressions == nil { // every shard has the obligations, and runs the known cases
			all.Regressions, all.evidence = s.Regressions, s.baseLedger()
		}
		if all.Notes == nil {
			all.Notes = s.Notes
		}
		all.Lost, all.Interrupted = append(all.Lost, s.Lost...), all.Interrupted || s.Interrupted
		all.coverage.Merge(&s.coverage)
		maps.Copy(all.corpus.Blocks, s.corpus.Blocks)
		all.Blocks = append(all.Blocks, s.Blocks...)
		for name, run := range s.Behaviours {
			all.Behaviours.Add(run, name)
		}
	}
	slices.SortFunc(all.Blocks, func(a, b *Tally) int { return a.First - b.First })
	if !all.KeepGoing {
		all.endAtFailure()
	}
	for i, b := range all.Blocks {
		if b.Ledger != nil && all.evidence != nil {
			all.evidence.Merge(b.Ledger)
			all.Blocks[i] = new(*b)
			all.Blocks[i].Ledger = nil
		}
	}
	return all, nil
}

// endAtFailure drops the blocks after the first failure, which an unsharded hunt would not have run.
func (r *Report) endAtFailure() {
	if i := slices.IndexFunc(r.Blocks, func(b *Tally) bool { return len(b.Failures) > 0 }); i >= 0 {
		r.Blocks = r.Blocks[:i+1]
		maps.DeleteFunc(r.Behaviours, func(_ string, run int) bool { return run >= r.Blocks[i].First+r.Block })
	}
}

// further reports whether r is the more complete of two attempts at one shard.
func (r *Report) further(other *Report) bool {
	a, b := r.Total(), other.Total()
	order := cmp.Or(len(r.Violations())-len(other.Violations()), a.Runs-b.Runs, len(b.Failures)-len(a.Failures))
	return order > 0 || order == 0 && other.Interrupted
}

func (r *Report) belongsTo(other *Report) error {
	var a, b any
	switch {
	case r.Shard.Of != other.Shard.Of:
		a, b = textfmt.Plural(r.Shard.Of, "shard"), other.Shard.Of
	case r.Assay != other.Assay:
		a, b = r.Assay, other.Assay
	case !slices.Equal(r.Known, other.Known):
		a, b = fmt.Sprint("the known failures ", r.Known), other.Known
	case !reflect.DeepEqual(r.Inherited, other.Inherited):
		return errors.New("these shards started from different corpora: give all of them the same --corpus directory")
	case !reflect.DeepEqual(r.Question, other.Question):
		a, b = r.Subject+" "+textfmt.Command(r.Args), other.Subject+" "+textfmt.Command(other.Args)
	default:
		return nil
	}
	return fmt.Errorf("these are not shards of one hunt: one has %v, and another has %v", a, b)
}
