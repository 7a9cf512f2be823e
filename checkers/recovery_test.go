package checkers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// The recovery phase of the run lasts 1 s, and node 1 serves nothing in it.
func TestRecoversIsNeverBrokenOnAShortenedBound(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		within, inAccount time.Duration
		imported          bool
		lastCall          time.Duration // after healing
		want              Verdict
	}{
		"the phase covers the bound":          {within: 800 * ms, want: Broken},
		"the account has the bound":           {inAccount: 800 * ms, want: Broken},
		"the option overrides the account":    {within: 1100 * ms, inAccount: 800 * ms, want: Unknown},
		"the phase ends just before":          {within: 1010 * ms, want: Unknown},
		"a run stored without a bound":        {want: Unknown},
		"an imported history":                 {imported: true, want: Unknown},
		"an imported history with a bound":    {imported: true, within: 800 * ms, want: Broken},
		"the clients of a shrunk run stop":    {within: 800 * ms, lastCall: 400 * ms, want: Unknown},
		"the clients stop just at the bound":  {within: 800 * ms, lastCall: 800 * ms, want: Broken},
		"the phase is much shorter than that": {within: time.Minute, want: Unknown},
	} {
		in := accounted()
		healed := in.History.Phases[2].Start
		if in.Account.RecoverWithin = c.inAccount; c.imported {
			in.Account = nil
		}
		for i := range in.History.Ops {
			if o := &in.History.Ops[i]; o.Node == 1 && o.Call >= healed {
				o.Outcome = history.Fail
			}
		}
		drop(in.History, func(o *history.Op) bool { return c.lastCall > 0 && o.Call > healed+int64(c.lastCall) })
		r := Check(in, []Claim{Recovers}, Budget{}, JudgeOptions{Recovery: RecoveryOptions{Within: c.within}})[0]
		require.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
		if c.want == Unknown {
			require.Contains(t, r.Reason, "--recover-within", name)
		}
	}
}
