//go:build chaos

package conformance

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

const (
	// envVictim makes the one subtest that this binary is run for a harness that dies.
	envVictim = "ASSAY_TEST_VICTIM"
	// announcement begins the line in which the victim names its run.
	announcement = "the run is "

	rising, healing = "rising", "healing"
)

func TestHarnessDies(t *testing.T) {
	testsize.Long(t)
	chosen := func(a arm, v variant) bool { return a.real && a.can(v) && a.samples(v) }
	forEach(t, chosen, dieInEachStep)
	if nightly { // the disks that have loop devices
		t.Run("ext4", func(t *testing.T) {
			dieInEachStep(t, arm{start: starter(docker.Config{DiskMechanism: docker.Ext4})}, named("power:one"))
		})
	}
}

func dieInEachStep(t *testing.T, a arm, v variant) {
	need.Engine(t) // for the footprint
	a.needs(t, cluster{needs: []harness.Capability{harness.CanLosePower}})
	for _, step := range []string{rising, healing} {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			if os.Getenv(envVictim) != "" {
				dieDuring(t, a, v, step)
			} else {
				outlive(t)
			}
		})
	}
}

// dieDuring kills this process at a random moment of a fault's step. A rehearsal tells how
// long that takes.
func dieDuring(t *testing.T, a arm, v variant, step string) {
	s, f := a.stageOne(t, v)
	s.requireGoodDisks(s.members)
	steps := map[string]func(){rising: func() { require.NoError(t, s.apply(f, forever)) }, healing: func() { s.heal(f) }}
	took := map[string]time.Duration{rising: quiet, healing: quiet}
	if v.heals() {
		for _, name := range []string{rising, healing} {
			began := time.Now()
			steps[name]()
			took[name] = time.Since(began)
		}
		s.lookAtAll()
	}
	if step == healing {
		steps[rising]()
	}
	fmt.Println(announcement + s.world.(*docker.World).Run())
	_, err := io.ReadAll(os.Stdin) // until the test has seen what there is
	require.NoError(t, err)

	die := func() { _ = syscall.Kill(os.Getpid(), syscall.SIGKILL) }
	after := rand.N(took[step])
	fmt.Printf("killed after %v of about %v\n", after, took[step])
	time.AfterFunc(after, die)
	steps[step]()
	die()
}

// outlive runs the same subtest as a victim, and requires that nothing is left of it.
func outlive(t *testing.T) {
	victim := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+strings.ReplaceAll(t.Name(), "/", "$/^")+"$", fmt.Sprint("-seed=", *seed))
	victim.Env, victim.Stderr = append(os.Environ(), envVictim+"=1"), os.Stderr
	in, err := victim.StdinPipe()
	require.NoError(t, err)
	out, err := victim.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, victim.Start())
	var run *footprint
	for lines := bufio.NewScanner(out); lines.Scan(); {
		t.Log(lines.Text())
		if id, ok := strings.CutPrefix(lines.Text(), announcement); ok {
			run = newFootprint(t, id, victim.Process.Pid)
			seen := run.traces(t)
			require.True(t, slices.ContainsFunc(seen, func(s string) bool { return strings.HasPrefix(s, "process") }),
				"the engine has to be on this machine, for its processes to be seen: %q", seen)
			t.Log("it has", summary(seen))
			require.NoError(t, in.Close())
		}
	}
	require.EqualError(t, victim.Wait(), "signal: killed")
	require.EventuallyWithT(t, func(t *assert.CollectT) { require.Empty(t, run.traces(t)) }, patience, quiet)
}

// summary counts traces by their first word.
func summary(traces []string) map[string]int {
	counts := map[string]int{}
	for _, trace := range traces {
		counts[strings.Fields(trace)[0]]++
	}
	return counts
}
