package spec

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestCheckersAgreeWithOracles(t *testing.T) {
	testsize.Long(t)
	for _, f := range families {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			c := comparison{family: &f, claims: f.claims(), seen: map[outcome]int{}}
			small := 0
			for in := range f.small {
				c.compare(t, in)
				small++
			}
			r := rand.New(rand.NewPCG(1, 1))
			for range testsize.Pick(1_000, 30_000) {
				c.compare(t, f.random(r, 1+r.IntN(f.randomSize)))
			}
			t.Logf("%d small histories", small)
			for _, claim := range c.claims {
				assert.Positive(t, c.seen[outcome{claim, checkers.Held}], "%s never held", claim)
				assert.Positive(t, c.seen[outcome{claim, checkers.Broken}], "%s never broke", claim)
			}
		})
	}
}

type outcome struct {
	claim   checkers.Claim
	verdict checkers.Verdict
}

// comparison compares the checkers of a family with its oracles, and counts the verdicts.
type comparison struct {
	family *family
	claims []checkers.Claim
	seen   map[outcome]int
}

func (c *comparison) compare(t *testing.T, in checkers.Input) {
	for _, r := range checkers.Check(in, c.claims, checkers.Budget{}, c.family.judgeOptions()) {
		c.seen[outcome{r.Claim, r.Verdict}]++
		if r.Verdict == checkers.Unknown && c.family.mayBeUnknown(r.Claim, in) {
			continue
		}
		violated := c.family.oracles[r.Claim](in)
		if violated != (r.Verdict == checkers.Broken) {
			t.Fatalf("%s is %s (%s), but its oracle reports violated = %t:\n%s",
				r.Claim, r.Verdict, r.Reason, violated, describe(in))
		}
	}
}
