package assay_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

func reads(node assay.Node, want string) func() bool {
	return func() bool {
		value, err := node.Get("k")
		return err == nil && value == want
	}
}

func TestScriptWaitsOnTheWorldsTime(t *testing.T) {
	seeds := 0
	assay.Script(t, sut.Subject(), func(c *assay.Cluster) {
		seeds++
		healFirst, healSecond := c.Isolate(1), c.Isolate(2)
		require.NoError(t, c.Node(0).Put("k", "new"))
		healFirst()
		require.Eventually(t, reads(c.Node(1), "new"), 5*time.Second, 30*time.Millisecond)
		require.Never(t, reads(c.Node(2), "new"), time.Second, 100*time.Millisecond)
		healSecond()
		time.Sleep(5 * time.Second)
		require.Condition(t, reads(c.Node(2), "new"))
	}, assay.In("one-one"))
	require.Equal(t, 20, seeds)
}

func TestScriptOperations(t *testing.T) {
	assay.Script(t, sut.Subject(), func(c *assay.Cluster) {
		swap := func(old, value string) bool {
			swapped, err := c.Node(0).CompareAndSwap("k", old, value)
			require.NoError(t, err)
			return swapped
		}
		defer c.Pause(2)()
		require.True(t, swap("", "a"))
		require.False(t, swap("b", "a"))
		require.True(t, swap("a", "b"))
		require.Condition(t, reads(c.Node(0), "b"))
		require.NoError(t, c.Node(0).Delete("k"))
		require.Condition(t, reads(c.Node(0), ""))
	}, assay.In("caspaxos"))
}

func TestScriptInjectsFaultsIntoAnAddedNode(t *testing.T) {
	assay.Script(t, sut.Subject(), func(c *assay.Cluster) {
		require.NoError(t, c.Node(0).Put("k", "v"))
		c.Inject("join")()

		restart := c.Inject("kill:n3")
		require.Condition(t, reads(c.Node(1), "v"))
		restart()

		c.Inject("leave:n3")()
		require.Condition(t, reads(c.Node(2), "v"))
	}, assay.In("abd"))
}

// A store may move a record to only a quorum of its new replicas, so an added node can stay empty without a load.
func TestScriptAddsANodeThatIsSentNoRecords(t *testing.T) {
	assay.Script(t, sut.Subject(), func(c *assay.Cluster) {
		require.NoError(t, c.Node(0).Put("k", "v"))
		c.Inject("join")()
		require.Condition(t, reads(c.Node(3), "v"))
	}, assay.In("caspaxos"))
}

func TestScriptMayNameItsKeysLikeTheProbes(t *testing.T) {
	assay.Script(t, sut.Subject(), func(c *assay.Cluster) {
		defer c.Isolate(2)()
		require.NoError(t, c.Node(0).Put("assay-probe-1", "v"))
	}, assay.In("abd"))
}

func TestAPendingCallBlocksNothing(t *testing.T) {
	assay.Script(t, sut.Subject(), func(c *assay.Cluster) {
		require.NoError(t, c.Node(0).Put("k", "old"))
		resume := c.Pause(0)
		done := make(chan error, 1)
		go func() { done <- c.Node(0).Put("k", "new") }()
		time.Sleep(time.Millisecond)
		require.NoError(t, c.Node(1).Put("other", "b"))
		require.Empty(t, done, "the paused node has not answered")
		resume()
		require.NoError(t, <-done)
	}, assay.In("abd"))
}

func TestALostReplyHidesAnAppliedWrite(t *testing.T) {
	assay.Script(t, sut.Subject(), func(c *assay.Cluster) {
		c.Inject("partition:replies:n0")
		require.Error(t, c.Node(0).Put("k", "applied"))
		require.Condition(t, reads(c.Node(1), "applied"))
		require.NoError(t, c.Node(1).Put("k", "acknowledged"))
	}, assay.In("abd"))
}

// overpromised is a setting of the reference store that promises what a linearizable store does.
func overpromised(t *testing.T, setting string) *assay.Subject {
	p, err := sut.ProfileByName(setting)
	require.NoError(t, err)
	return &assay.Subject{Name: "store", Settings: []assay.Setting{{Name: "only", System: sut.New(p.For(3))}}}
}

type scriptCase struct {
	overpromised string // the setting; "" for the reference store as it is
	setting      string // of that store; "" for abd
	script       func(*testing.T, *assay.Cluster)
	option       assay.Option
	long         bool
	passes       bool
	want         string
}

func put(t *testing.T, c *assay.Cluster) { require.NoError(t, c.Node(0).Put("k", "v")) }

// under returns a script that uses every node during a fault.
func under(fault string) func(*testing.T, *assay.Cluster) {
	return func(t *testing.T, c *assay.Cluster) {
		put(t, c)
		c.Inject(fault)
		for node := range c.Nodes() {
			_ = c.Node(node).Put("k", "w") // the history has the outcome
		}
	}
}

// racing writes from several goroutines while a node restarts.
func racing(_ *testing.T, c *assay.Cluster) {
	var writers sync.WaitGroup
	for i := range 6 {
		writers.Go(func() {
			for range 5 {
				_ = c.Node(i%3).Put("k", fmt.Sprint(i)) // the history has the outcome
				time.Sleep(time.Duration(i) * 700 * time.Microsecond)
			}
		})
	}
	c.Crash(1)()
	writers.Wait()
}

var scriptCases = map[string]scriptCase{
	"empty": {script: func(*testing.T, *assay.Cluster) {}, want: "no write of the script was acknowledged"},
	"every write fails": {want: "no write of the script was acknowledged", script: func(t *testing.T, c *assay.Cluster) {
		c.Isolate(0)
		require.Error(t, c.Node(0).Put("k", "v"))
	}},
	"fault before the data": {want: "healed before the first write", script: func(t *testing.T, c *assay.Cluster) {
		restart := c.Crash(1)
		restart()
		put(t, c)
	}},
	"unverified fault": {script: under("disk:lying"), want: "no node noticed"},
	"expired fault": {long: true, want: "it expired after", script: func(t *testing.T, c *assay.Cluster) {
		put(t, c)
		c.Crash(0, 1, 2)
		time.Sleep(time.Hour + time.Minute)
	}},
	"require": {want: "an assertion of the script failed", script: func(t *testing.T, c *assay.Cluster) {
		defer c.Isolate(0)()
		put(t, c)
	}},
	"assert": {want: "an assertion of the script failed", script: func(t *testing.T, c *assay.Cluster) {
		put(t, c)
		assert.Condition(t, reads(c.Node(1), "other"))
	}},
	"panic": {want: "the script panicked: oops", script: func(_ *testing.T, c *assay.Cluster) {
		c.Inject("join")
		panic("oops")
	}},
	"deadlock":      {script: func(*testing.T, *assay.Cluster) { select {} }, want: "is blocked forever"},
	"unknown fault": {script: under("kil"), want: "did you mean kill?"},
	"unknown node":  {script: under("kill:n7"), want: "there is no node n7"},
	"no node":       {script: func(_ *testing.T, c *assay.Cluster) { c.Crash() }, want: "needs one or more of the nodes"},
	"no leader":     {script: func(_ *testing.T, c *assay.Cluster) { c.Leader() }, want: "does not report its leader"},
	"stale read": {overpromised: "one-one", want: `n2 get "k": nothing`, script: func(t *testing.T, c *assay.Cluster) {
		c.Isolate(2)
		put(t, c)
		require.Condition(t, reads(c.Node(2), ""))
	}},
	"unread loss": {overpromised: "abd-nofsync", want: "broken with seed 1", script: func(t *testing.T, c *assay.Cluster) {
		put(t, c)
		c.CutPower(0, 1, 2)
	}},
	"unread stale replica": {overpromised: "read-repair-only", option: assay.Breaks("no-stale-read"), passes: true,
		want: "as expected, no-stale-read is broken", script: func(t *testing.T, c *assay.Cluster) {
			c.Isolate(2)
			put(t, c)
			time.Sleep(10 * time.Second)
		}},
	"conflict": {want: "it would end the fault pause n1", script: func(_ *testing.T, c *assay.Cluster) {
		c.Pause(1)
		c.Crash(1)
	}},
	"background": {overpromised: "one-one", option: assay.Breaks("linearizable"), passes: true, want: "as expected",
		script: func(_ *testing.T, c *assay.Cluster) {
			defer c.Background()()
			c.Isolate(2)
			time.Sleep(time.Second)
		}},
	"no anomaly": {overpromised: "one-one", option: assay.Breaks("linearizable"), script: put, want: "none of 2 runs"},
	"mistake in a subtest": {want: "did you mean kill?", script: func(t *testing.T, c *assay.Cluster) {
		t.Run("inner", func(*testing.T) { c.Inject("kil") })
	}},
	"own values": {overpromised: "one-one", want: `wrote "v"`, script: func(t *testing.T, c *assay.Cluster) {
		c.Isolate(2)
		put(t, c)
		_, _ = c.Node(2).Get("k")
	}},
	"unused fault": {passes: true, want: "the script sent no request during or after pause:n1",
		script: func(t *testing.T, c *assay.Cluster) {
			put(t, c)
			c.Pause(1)
		}},
	"only probes write": {setting: "caspaxos", want: "no write of the script was acknowledged",
		script: func(_ *testing.T, c *assay.Cluster) { c.Inject("join")() }},
	"own client": {script: func(_ *testing.T, c *assay.Cluster) { c.Client(0, 0) }, want: "use the docker or local world"},
	"recorded calls": {option: assay.Breaks("linearizable"), passes: true, want: "as expected, linearizable is broken", script: func(t *testing.T, c *assay.Cluster) {
		put(t, c)
		for range 2 {
			require.NoError(t, c.Record("mutex", "acquire", "lock", nil, func() (any, error) { return nil, nil }))
		}
	}},
	"unanswered calls": {option: assay.Breaks("linearizable"), want: "the recorded calls show nothing",
		script: func(t *testing.T, c *assay.Cluster) {
			put(t, c)
			require.NoError(t, c.Record("register", "write", "k", []byte("v"), func() (any, error) { return nil, nil }))
			c.Crash(1)()
			require.Error(t, c.Record("register", "read", "k", nil, func() (any, error) { return nil, os.ErrNotExist }))
		}},
	"concurrent calls": {passes: true, want: "2 faults (kill:n1)", script: racing},
	"replayed calls": {want: "SCRIPT FAILED", script: func(t *testing.T, c *assay.Cluster) {
		racing(t, c)
		t.Fail()
	}},
	"lost replies":    {script: under("partition:replies"), passes: true, want: "2 faults (partition:replies)"},
	"late replies":    {script: under("link:delay:5s:replies"), passes: true, want: "2 faults (link:delay:"},
	"long peer delay": {script: under("link:delay:5s"), want: "a delay between nodes is at most 3s"},
	"spare node":      {script: under("replace"), passes: true, want: "2 faults (replace)"},
	"faulty disk":     {script: under("disk:eio:n1"), passes: true, want: "2 faults (disk:eio:n1)"},
	"client links":    {script: under("partition:clients"), passes: true, want: "2 faults (partition:clients)"},
	"own length":      {script: under("kill:quick"), passes: true, want: "2 faults (kill:quick)"},
}

const scriptCaseVariable = "ASSAY_TEST_SCRIPT"

func (c scriptCase) subject(t *testing.T) (*assay.Subject, assay.Option) {
	if c.overpromised != "" {
		return overpromised(t, c.overpromised), nil
	}
	return sut.Subject(), assay.In(cmp.Or(c.setting, "abd"))
}

// Each case runs in a child process, because most of them fail. Their saved runs must replay without the script.
func TestScriptVerdicts(t *testing.T) {
	if c, isChild := scriptCases[os.Getenv(scriptCaseVariable)]; isChild {
		store, setting := c.subject(t)
		assay.Script(t, store, func(cluster *assay.Cluster) { c.script(t, cluster) }, setting, c.option)
		return
	}
	for name, c := range scriptCases {
		t.Run(name, func(t *testing.T) {
			if c.long {
				testsize.Long(t)
			}
			runs := t.TempDir()
			out, err := runScriptCase(t, name, "-assay.runs=2", "-assay.twice", "-assay.out="+runs)
			require.Equal(t, c.passes, err == nil, "%s", out)
			require.Contains(t, string(out), c.want)
			if !c.passes && c.option == nil {
				store, _ := c.subject(t)
				requireReplays(t, store, runs)
			}
		})
	}
}

func runScriptCase(t *testing.T, name string, flags ...string) ([]byte, error) {
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestScriptVerdicts$", "-test.v")
	child.Args = append(child.Args, flags...)
	child.Env = append(os.Environ(), scriptCaseVariable+"="+name)
	return child.CombinedOutput()
}

func requireReplays(t *testing.T, store *assay.Subject, runs string) {
	dirs, err := filepath.Glob(filepath.Join(runs, "sim-*"))
	require.NoError(t, err)
	require.Len(t, dirs, 1)
	saved, err := results.Load(dirs[0])
	require.NoError(t, err)
	require.NotEqual(t, "held", saved.Verdicts.Verdict.String())
	spec, err := experiment.FromRecord(saved.Test, []*assay.Subject{store})
	require.NoError(t, err)
	again, err := experiment.Execute(t.Context(), spec, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, saved.Verdicts.HistoryHash, again.Hash)
	require.Equal(t, saved.Verdicts.Verdict, again.Verdict)
}

func TestScriptFailureIsExplained(t *testing.T) {
	runs := t.TempDir()
	_, err := runScriptCase(t, "unread loss", "-assay.out="+runs)
	require.Error(t, err)
	out, err := runScriptCase(t, "unread loss", "-assay.runs=40", "-assay.explain="+runs+"/sim-only-script-1")
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "power #0 (n0 n1 n2) begins")
}
