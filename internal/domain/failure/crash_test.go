package failure

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
)

func crashKind(how, log string) Kind { return OfCrash(harness.Crash{How: how, Log: log}) }

func TestExcusedCrashHasItsKind(t *testing.T) {
	crash := harness.Crash{How: "exited with status 1", Log: "FATAL: bad record\nbye", Damaged: true}
	require.Equal(t, "exited with status 1; FATAL: bad record", OfCrash(crash).Detail)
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

// Nightly runs and accepted failures have stored signatures without the fatal message.
func TestFatalMessageTellsCrashesApart(t *testing.T) {
	const (
		exited = "exited with status 1"
		dump   = "Crash dump is being written to: erl_crash.dump...done"
		footer = "  Some other issues could be detected by redis-server --check-system"
		client = "FATAL:  the database system is in recovery mode"
	)
	for _, c := range []struct{ how, log, same, different, stored string }{{
		how:       exited,
		log:       "[ERROR] bad page 7\n[ERROR] Aborting",
		same:      "[ERROR] bad page 81\n[ERROR] Aborting",
		different: "[ERROR] no lock\n[ERROR] Aborting",
		stored:    exited + "; [ERROR] Aborting",
	}, {
		how:       exited,
		log:       "Kernel pid terminated ({page,7})\n\n" + dump,
		same:      "Kernel pid terminated ({page,81})\n\n" + dump,
		different: "Kernel pid terminated ({lock,7})\n\n" + dump,
		stored:    exited + "; " + dump,
	}, {
		how:       "was killed by signal 11",
		log:       "7:M # ==> db.c:188 'de != NULL' is not true\n" + footer,
		same:      "9:M # ==> db.c:190 'de != NULL' is not true\n.O.O.O.",
		different: "7:M # Guru Meditation: Redis aborting for OUT OF MEMORY\n" + footer,
		stored:    "was killed by signal 11",
	}, {
		how:       exited,
		log:       "[8] PANIC:  wrong magic 0\n[9] " + client + "\nshut down",
		same:      "[5] PANIC:  wrong magic 3\nshut down",
		different: "[8] PANIC:  no checkpoint\n[9] " + client + "\nshut down",
		stored:    exited + "; # " + client,
	}, {
		how:       exited,
		log:       "java.io.EOFException: short header\n\tat a.B.main(B.java:1)",
		same:      "java.io.EOFException: short header\n\tat a.B.main(B.java:1)\n\t... 3 more",
		different: "java.lang.NullPointerException\n\tat a.B.main(B.java:1)",
		stored:    exited + "; at #",
	}, {
		how:       exited,
		log:       "ERROR a peer is unreachable\nthe disk is full",
		same:      "ERROR a client has left\nthe disk is full",
		different: "ERROR a peer is unreachable\nthe log is damaged",
		stored:    exited + "; the disk is full",
	}} {
		kind, same, other := crashKind(c.how, c.log), crashKind(c.how, c.same), crashKind(c.how, c.different)
		require.True(t, kind.Covers(same), same)
		require.True(t, same.Covers(kind), kind)
		require.False(t, kind.Covers(other), other)
		require.False(t, other.Covers(kind), other)
		require.True(t, Kind{Claim: checkers.NoCrash, Detail: c.stored}.Covers(kind), kind)
	}
}
