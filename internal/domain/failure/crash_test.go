package failure

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func crashKind(how, log string) Kind {
	account := &harness.Account{Crashes: []harness.Crash{{How: how, Log: log}}}
	in := checkers.Input{History: new(history.History), Account: account}
	return Of(&checkers.Check(in, []checkers.Claim{checkers.NoCrash}, checkers.Budget{}, checkers.JudgeOptions{})[0])
}

func TestCrashSurvivesEdits(t *testing.T) {
	for _, c := range []struct{ how, log, same, different, stored string }{{
		how:       "panicked: boom",
		log:       "panicked: boom\n\tmain.apply.func1 (main.go:50)",
		same:      "panicked: boom\n\tmain.apply.func2 (apply.go:7)",
		different: "panicked: boom\n\tmain.load (main.go:50)",
		stored:    "panicked: boom; main.apply.func1 (main.go:48)",
	}, {
		how:       "was killed by signal 11",
		log:       "accepted a client",
		same:      "saved a snapshot",
		different: "Assertion `n > 0' failed",
		stored:    "was killed by signal 11; became the leader",
	}, {
		how:       "exited with status 1",
		log:       "FATAL: bad record 7\nclosing files",
		same:      "FATAL: bad record 9\nbye",
		different: "FATAL: no quorum\nclosing files",
		stored:    "exited with status 1; FATAL: bad record #",
	}, {
		how:       "exited with status 1",
		log:       "7:M 31 Dec 2026 23:59:59 bad file format",
		same:      "9:M 01 Jan 2027 00:00:01 bad file format",
		different: "7:M 31 Dec 2026 23:59:59 cannot listen",
		stored:    "exited with status 1; # # Nov # # bad file format",
	}} {
		kind, other := crashKind(c.how, c.log), crashKind(c.how, c.different)
		require.Equal(t, kind, crashKind(c.how, c.same))
		require.False(t, kind.Covers(other), other)
		stored := Kind{Claim: checkers.NoCrash, Detail: c.stored}
		require.True(t, stored.Covers(kind), kind)
		require.False(t, stored.Covers(other), other)
	}
}

func FuzzCrashSignature(f *testing.F) {
	f.Add("Tue Dec 29 FATAL: x; y (a.go:1)\nbye")
	f.Fuzz(func(t *testing.T, log string) {
		exited, killed := crashKind("exited with status 1", log), crashKind("was killed by signal 6", log)
		require.False(t, exited.Covers(killed))
		require.False(t, killed.Covers(exited))
	})
}
