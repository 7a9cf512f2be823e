package oracle

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

func TestRepeatedValues(t *testing.T) {
	const si, rc, ru = verdict.SnapshotIsolation, verdict.ReadCommitted, verdict.ReadUncommitted
	for _, c := range []struct {
		name, history string
		claim         verdict.Claim
		want          verdict.Verdict
		says          string
	}{
		{"a retry", "fail x=1; x=1; x?1", si, verdict.Held, ""},
		{"two retries of appends", "fail x+1; fail x+1; x+1; x:1 x+2; x:12", si, verdict.Held, ""},
		{"a retry and a lost update", "fail x=1; x=1; x?1 x=2; x?1 x=3", si, verdict.Broken, "lost-update"},
		{"a retry of unknown outcome", "fail x=1 y=2; info x=1 y=2; x?1 y?", si, verdict.Broken, "fractured-read"},
		{"no retry commits", "fail x=1; fail x=1; x?1", rc, verdict.Broken, "G1a"},
		{"a read before the retry", "fail @0-1 x=1; @2-3 x?1; @4-5 x=1", rc, verdict.Held, ""},
		{"which real time forbids", "fail @0-1 x=1; @2-3 x?1; @4-5 x=1", rc.Strict(), verdict.Broken, "G1c-realtime"},
		{"the same of a list", "fail @0-1 x+1; @2-3 x:1; @4-5 x+1", rc.Strict(), verdict.Broken, "G1c-realtime"},
		{"both attempts are in the list", "fail x+1; x+1; x:11", rc, verdict.Broken, "duplicate-elements"},
		{"which read uncommitted may allow", "fail x+1; x+1; x:11", ru, verdict.Held, ""},
		{"a G0 beside a retry", "fail z+5; z+5; z:5; x+1 y+4; x+2 y+3; x:12 y:34", ru, verdict.Broken, "G0"},
		{"a repeat that nobody reads", "x=1; x=1; x=2; x?2", si, verdict.Held, ""},
		{"a repeat that is read", "x=1; x=1; x?1", si, verdict.Held, ""},
		{"a repeat after the read", "x=1; x?1; @10-11 x=1", si, verdict.Held, ""},
		{"a repeat after a lost update", "x=1; x?1 x=2; x?1 x=3; @10-11 x=1; @12-13 x?1", si.Strict(), verdict.Broken, "lost-update"},
		{"which a later source explains", "x=1; x?1 x=2; x?1 x=3; @10-11 x=1; @12-13 x?1", si, verdict.Held, ""},
		{"a repeat after a duplicate", "x+1; x:11; @10-11 x+1", rc.Strict(), verdict.Broken, "duplicate-elements"},
		{"a retry after a timeout", "info x+1; x+1; x:11", si, verdict.Held, ""},
		{"a lost update of the same key", "x=1; x=1; x?1 x=2; x?2 x=3; x?2 x=4", si, verdict.Broken, "lost-update"},
		{"a lost update behind a repeated element", "info x+1; x+1; x:11 x+2; x:11 x+3", si, verdict.Broken, "lost-update"},
		{"a lost increment", "x=1; x?1 x=2; x?1 x=2; x?2", si, verdict.Broken, "lost-update"},
		{"garbage behind a repeated element", "x+1; x+1; x:117", ru, verdict.Broken, "garbage-read"},
		{"an aborted read beside a repeat", "x=1; x=1; x?1; fail x=2; x?2", rc, verdict.Broken, "G1a"},
	} {
		r := check(parse(c.history), []claim{{name: c.claim}}, "")[0]
		require.Equal(t, c.want, r.Verdict, "%s: %s", c.name, r.Reason)
		require.Contains(t, r.Reason, c.says, c.name)
	}
}

// Giving two writes one value takes information away, so it breaks no claim that held. An aborted
// attempt before a transaction takes none away from read committed on.
func TestRepeatedValuesAgree(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 3))
	stillBroken := 0
	for n := range histories() / 10 {
		all := []func(*rand.Rand) txns{small, tangled}[n%2](r)
		want := newOracle(all, "").levels()
		asked := border(want, n%len(want))
		var writes history.Txn
		for _, tx := range all {
			writes = append(writes, slices.DeleteFunc(slices.Clone(tx.mops), func(m history.Mop) bool { return m.F.ReadOnly() })...)
		}
		if len(writes) == 0 {
			continue
		}
		if a, b := writes[r.IntN(len(writes))], writes[r.IntN(len(writes))]; a.Key == b.Key && a.Value != b.Value {
			merged := renamed(all, a.Key, a.Value, b.Value)
			for i, res := range check(merged, asked, "") {
				if res.Verdict == verdict.Broken {
					require.False(t, want.hold(asked[i]), "%s: %s\n%v\nfrom %v", res.Claim, res.Reason, merged, all)
					stillBroken++
				}
			}
		}
		attempt := all[r.IntN(len(all))]
		attempt.process, attempt.outcome, attempt.ret = 99, history.Fail, attempt.call
		retried := slices.Insert(slices.Clone(all), 0, attempt)
		retried.sort()
		before := check(all, asked, "")
		for i, res := range check(retried, asked, "") {
			if asked[i].level >= rc || before[i].Verdict == verdict.Held {
				require.Equal(t, before[i].Verdict, res.Verdict, "%s: %s\n%v", res.Claim, res.Reason, retried)
			}
		}
	}
	require.Greater(t, stillBroken, histories()/200)
}

func TestAmbiguousReadsAgree(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 4))
	for n := range histories() / 10 {
		all := nearlySerial(r, 2+n%4)
		for range 3 {
			key, to := r.Int32N(2), history.Value(1+r.IntN(3))
			if !all.isList(key) && all.writers(key) != nil && r.IntN(2) == 0 {
				to = history.Nil
			}
			all = renamed(all, key, history.Value(1+r.IntN(5)), to)
		}
		_, choices := all.withUniqueWrites()
		if len(choices) > 8 {
			continue
		}
		held, _ := Satisfied(all.history())
		for _, res := range check(all, claims, "") {
			if res.Code != code.NoEvidence {
				require.NotEqual(t, verdict.Unknown, res.Verdict, "%s: %s\n%v", res.Claim, res.Reason, all)
			}
			require.Equal(t, held[res.Claim], res.Verdict != verdict.Broken, "%s: %s\n%v", res.Claim, res.Reason, all)
		}
	}
}
