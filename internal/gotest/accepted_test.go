package gotest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/dev/testutil/twobugs"
	"github.com/assay-chaos/assay/internal/gotest"
)

// TestBugs runs in a child process. The words of storeIs choose its bugs and its kind of test.
func TestBugs(t *testing.T) {
	words := os.Getenv(storeIs)
	if words == "" {
		t.Skip("it is run by the other tests")
	}

	s := twobugs.Store{StaleAfterRestart: strings.Contains(words, "restart"), EmptyWhenIdle: strings.Contains(words, "idle")}
	_, s.Panic, _ = strings.Cut(words, "panic:")
	switch {
	case strings.Contains(words, "hunt"):
		gotest.Hunt(t, s.Subject(), "register")
	case strings.Contains(words, "breaks"):
		gotest.Run(t, s.Subject(), "register", gotest.Breaks("linearizable"))
	default:
		gotest.Untimed(t, s.Subject())()
	}
}

// project is the directory of a user's test.
type project struct {
	t   *testing.T
	dir string
}

func newProject(t *testing.T) project {
	t.Parallel()
	return project{t, t.TempDir()}
}

func (p project) passes(words string, flags ...string) string {
	p.t.Helper()
	out, passed := child(p.t, "TestBugs", p.dir, words, append([]string{"-assay.runs=4"}, flags...)...)
	require.True(p.t, passed, out)
	return out
}

func (p project) fails(words string, flags ...string) string {
	p.t.Helper()
	out, passed := child(p.t, "TestBugs", p.dir, words, append([]string{"-assay.runs=4"}, flags...)...)
	require.False(p.t, passed, out)
	return out
}

func (p project) accept(text string) {
	require.NoError(p.t, os.WriteFile(filepath.Join(p.dir, accepted.File), []byte(text), 0o644))
}

func (p project) cases() []string {
	files, err := filepath.Glob(filepath.Join(p.dir, "testdata", "assay", "TestBugs", "*.json"))
	require.NoError(p.t, err)
	return files
}

var suggestion = regexp.MustCompile(`add to assay-accepted.yaml:\n((?: {8}.*\n)+)`)

// suggested returns the entries that a failing test has shown.
func (p project) suggested(out string) string {
	p.t.Helper()
	match := suggestion.FindStringSubmatch(out)
	require.NotNil(p.t, match, out)
	return match[1]
}

func TestShrinkingKeepsBothBugs(t *testing.T) {
	testsize.Long(t)
	p := newProject(t)
	out := p.fails("restart idle", "-assay.out=runs")
	require.Contains(t, out, "before shrinking")
	require.Contains(t, out, "removed every kind of fault")
	require.Len(t, p.cases(), 2)
	runs, err := filepath.Glob(filepath.Join(p.dir, "runs", "*"))
	require.NoError(t, err)
	require.Len(t, runs, 2)

	// Each bug has a case that finds it after the other is fixed.
	require.Contains(t, p.fails("restart"), "a regression case fails again")
	require.Contains(t, p.fails("idle"), "a regression case fails again")

	// The entry for one case does not accept the other.
	p.accept("- {claims: [linearizable], needs: [restart], reason: r}")
	require.Contains(t, p.suggested(p.fails("restart idle")), "without: [restart]")

	// The entry for the shrunk run does not accept the original.
	shrunkOnly, _, _ := strings.Cut(p.suggested(out), "#")
	p.accept(shrunkOnly)
	require.Contains(t, p.fails("restart idle"), "a regression case fails again")

	p.accept(p.suggested(out))
	p.passes("restart idle")
}

func TestAnAcceptedFailureDoesNotFailTheTest(t *testing.T) {
	testsize.Long(t)
	p := newProject(t)
	out := p.fails("restart")
	require.NotContains(t, out, "before shrinking")
	require.Len(t, p.cases(), 1)
	entries := p.suggested(out)
	p.accept(entries)

	out = p.passes("restart")
	require.Contains(t, out, "1 with an accepted failure")
	require.Regexp(t, `accepted: linearizable is broken in \d+ runs.*\n +assay-accepted.yaml:1: Not fixed yet`, out)
	require.Contains(t, out, "cannot show another bug that breaks linearizable")
	require.Regexp(t, `held, apart from \d accepted failures?: 4 runs .* aimed runs`, out)
	require.NotContains(t, out, "found a violation")
	require.Contains(t, p.passes("restart", "-test.v=false"), "accepted: linearizable")
	require.Contains(t, p.passes("restart hunt", "-assay.runs=20"), "held, apart from")

	require.Contains(t, p.fails("restart panic:other"), "no-crash")
	require.Contains(t, p.fails("restart hunt panic:other"), "no-crash")

	p.accept(strings.ReplaceAll(entries, "reason: Not fixed yet.", "reason: r\n          until: 2020-01-01"))
	require.Contains(t, p.fails("restart"), "its acceptance ended on 2020-01-01")
}

func TestAnAcceptedCrashDoesNotHideAnother(t *testing.T) {
	testsize.Long(t)
	p := newProject(t)
	p.accept(p.suggested(p.fails("panic:first")))

	// With nothing but kills, every run ends in the crash.
	require.Contains(t, p.fails("panic:first"), "nothing but the accepted failures was tested")

	out := p.passes("panic:first", "-assay.nemesis=kill,pause")
	require.Contains(t, out, "accepted: no-crash is broken")
	require.Regexp(t, `Not tested, because of an accepted failure: .* no run held`, out)
	require.Regexp(t, `pause +[1-9]`, out, "a further run has tested the other fault alone")

	require.Contains(t, p.fails("panic:second"), "second")
	require.NoError(t, os.RemoveAll(filepath.Join(p.dir, "testdata")))
	require.Contains(t, p.fails("panic:second"), "no-crash is broken")
}

func TestAControlRunFindsABugThatNeedsLess(t *testing.T) {
	p := newProject(t)
	p.accept("- {claims: [linearizable], needs: [restart], reason: r}")
	p.passes("restart")

	// Every run with a kill is accepted, and only the pause of a control run leaves the node idle.
	require.Contains(t, p.fails("restart idle", "-assay.runs=1"), "it also occurred without restart")
}

func TestEntriesDoNotFailATestThatPasses(t *testing.T) {
	testsize.Long(t)
	p := newProject(t)
	p.accept(`
- {failure: linearizable-2027-01-01, claims: [linearizable], reason: r}
- {needs: [restart], claims: [linearizable], reason: r}
- {needs: [power], claims: [no-crash], reason: r, until: 2020-01-01}
- {subject: other, symptom: stale-read, claims: [linearizable], reason: r}`)
	require.NotContains(t, p.passes("correct"), "accepted:")
	require.NotContains(t, p.passes("correct hunt", "-assay.runs=20"), "accepted:")
	require.Contains(t, p.passes("restart breaks"), "as expected")
}

func TestAMalformedFileOfAcceptedFailures(t *testing.T) {
	p := newProject(t)
	p.accept("# known bugs\n\n- needs: [restart]\n  claims: [linearizable]\n")
	out := p.fails("correct")
	require.Contains(t, out, "assay-accepted.yaml: line 3: entry 1: reason is missing")
	require.NotContains(t, out, "held")
}
