package checkers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestSilenceIsBlamedOnTheMachineOnlyIfAStallExplainsIt(t *testing.T) {
	stall := func(from, to int64, delay time.Duration) []harness.Overload {
		return []harness.Overload{{From: from, To: to, Delay: delay, Longest: delay}}
	}

	for name, c := range map[string]struct {
		overloads []harness.Overload
		clients   int
		want      []Cause
	}{
		"no stall":                 {nil, 2, []Cause{verdict.IdleClients}},
		"a stall":                  {stall(1e9, 2e9, 390*time.Millisecond), 2, []Cause{verdict.StalledHarness}},
		"a short stall":            {stall(1e9, 2e9, 100*time.Millisecond), 2, []Cause{verdict.IdleClients}},
		"a stall in another phase": {stall(0, 9e8, 390*time.Millisecond), 2, []Cause{verdict.IdleClients}},
		"a stall and a client that was never served": {
			stall(1e9, 2e9, 390*time.Millisecond), 3, []Cause{verdict.IdleClients, verdict.StalledHarness},
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := accounted()
			in.Account.Overloads, in.Account.Clients = c.overloads, c.clients
			drop(in.History, func(o *history.Op) bool { return o.Call > 1.3e9 && o.Call < 1.7e9 })

			r := system.TestedWith(TestedOptions{})(in, Budget{})
			require.Equal(t, Unknown, r.Verdict, r.Reason)
			require.Equal(t, c.want, r.Causes, r.Reason)
		})
	}
}
