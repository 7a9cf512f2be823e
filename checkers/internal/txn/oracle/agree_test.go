package oracle

import (
	"cmp"
	"flag"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

var (
	count = flag.Int("histories", 0, "how many random histories are compared with the oracle (default: by the test size)")
	seed  = flag.Uint64("seed", 1, "of the random histories")
)

func histories() int { return cmp.Or(*count, testsize.Pick(20_000, 100_000)) }

func TestOracleAgreesWithSerialExecution(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 1))
	for range histories() / 20 {
		all := small(r)
		for form, level := range newOracle(all, "").levels() {
			require.Equal(t, serial(all, [keys]history.List{}, form), level == ser, "form %d: %v", form, all)
		}
	}
}

// The checker never breaks a claim that some order of versions keeps. It breaks all others, except that
// below the snapshot levels an assumption may leave the verdict unknown.
func TestDecisionsAgree(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 0))
	assumptions := [12]verdict.Assumption{verdict.WritesFollowReadsInTxn, verdict.SequentialKeys, verdict.LinearizableKeys}
	var drawn [ser + 1]int
	var wrong, missed int
	for n := 0; n < histories() && wrong < 10; n++ {
		all, assume := small(r), assumptions[r.IntN(len(assumptions))]
		o := newOracle(all, assume)
		want := o.levels()
		if want[plain] == ser { // as three in four are, so there is a second try
			all = []func(*rand.Rand) txns{small, small, tangled}[n/3%3](r)
			o = newOracle(all, assume)
			want = o.levels()
		}
		drawn[want[plain]]++
		asked := claims
		if n%20 != 0 {
			asked = border(want, n%len(want))
		}
		for i, res := range check(all, asked, assume) {
			switch holds, broken := want.hold(asked[i]), res.Verdict == verdict.Broken; {
			case holds && res.Verdict == verdict.Held, !holds && broken:
			case len(o.txns) == 0 && res.Verdict == verdict.Unknown: // nothing has committed
			case holds && res.Verdict == verdict.Unknown && o.txns.independent():
			case res.Verdict != verdict.Unknown || assume == "" || asked[i].level >= psi:
				wrong++
				t.Errorf("%s, assuming %q, is %v: %s\n%v", res.Claim, assume, res.Verdict, res.Reason, all)
			default:
				missed++
			}
		}
	}
	t.Logf("histories by level: %v; unknown because of assumptions: %d", drawn, missed)
	for level, n := range drawn {
		require.Greater(t, n, histories()/1000, "histories of level %d", level)
	}
}

// border returns the strongest claims of a form that hold, and the weakest that do not.
func border(l levels, form int) (near []claim) {
	for _, c := range claims {
		if c.form == form && (c.level == l[form] || c.level == l[form]+1) {
			near = append(near, c)
		}
	}
	return near
}
