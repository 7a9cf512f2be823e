package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

// world is a Machine and a Network that record their calls with the virtual time. It runs node 0.
type world struct {
	*Cluster
	node    *Node
	status  harness.Status
	bootErr error
	calls   []string
}

func newWorld(t *testing.T) *world {
	w, loop := &world{}, &virtual.Loop{}
	loop.Init(virtual.Config{Name: "test", MaxAwait: time.Hour})
	t.Cleanup(loop.Close)
	w.Cluster = New("test", 1, loop, fakeNetwork{w})
	w.node = w.Add(fakeMachine{w})
	w.Add(fakeMachine{&world{}})
	require.NoError(t, w.node.Boot())
	w.calls = nil
	return w
}

func (w *world) record(format string, args ...any) {
	w.calls = append(w.calls, fmt.Sprint(time.Duration(w.loop.Now()), " ", fmt.Sprintf(format, args...)))
}

func (w *world) after(d time.Duration, f func()) { w.loop.At(w.loop.After(d), f) }

func (w *world) exit(how string, panicked bool) {
	w.status = harness.Status{}
	w.node.Exited(harness.Crash{How: how}, panicked)
}

type fakeMachine struct{ *world }

func (m fakeMachine) set(s harness.Status, call string) { m.status = s; m.record("%s", call) }

func (m fakeMachine) Status() harness.Status       { return m.status }
func (fakeMachine) BootDelay() time.Duration       { return time.Second }
func (m fakeMachine) Boot() error                  { m.set(harness.Status{Up: true}, "boot"); return m.bootErr }
func (m fakeMachine) Kill()                        { m.set(harness.Status{}, "kill") }
func (m fakeMachine) Pause()                       { m.record("pause") }
func (m fakeMachine) Resume()                      { m.record("resume") }
func (m fakeMachine) PowerOff(harness.PowerLoss)   { m.set(harness.Status{}, "power off") }
func (m fakeMachine) Wipe()                        { m.set(harness.Status{}, "wipe") }
func (m fakeMachine) SetClock(c harness.Clock)     { m.record("clock %v", c.Offset) }
func (fakeMachine) ClockOffset() time.Duration     { return 0 }
func (m fakeMachine) SetDisk(d harness.Disk)       { m.record("disk %v", d) }
func (fakeMachine) Syncing() bool                  { return false }
func (fakeMachine) Exposed(harness.PowerLoss) bool { return true }
func (fakeMachine) Ledger() *ledger.Ledger         { return &ledger.Ledger{} }

func (fakeMachine) Log() []byte                  { return []byte("output") }
func (fakeMachine) FollowLog(io.Writer)          {}
func (fakeMachine) Pressure() harness.Pressure   { return harness.Pressure{} }
func (fakeMachine) Felt() harness.Felt           { return harness.Felt{} }
func (fakeMachine) ProbeDisk() harness.DiskProbe { return harness.DiskProbe{} }
func (fakeMachine) AlterDisk(harness.Alteration) (harness.Damage, error) {
	return harness.Damage{}, nil
}

type fakeNetwork struct{ *world }

func (fakeNetwork) Traffic(harness.Link) harness.Traffic { return harness.Traffic{} }
func (fakeNetwork) Carried(harness.Link) harness.Carried { return harness.Carried{} }

func (n fakeNetwork) Cut(id string, links []harness.Link) { n.record("cut %s %d", id, len(links)) }
func (n fakeNetwork) Restore(id string, links []harness.Link) {
	n.record("restore %s %d", id, len(links))
}
func (n fakeNetwork) SetLink(_ harness.Link, i harness.Impairment) { n.record("link %v", i.Share) }

var (
	bg    = context.Background()
	links = []harness.Link{{From: 0, To: 1}, {From: 1, To: 0}}
	lossy = harness.Impairment{Effect: harness.LinkLoss, Share: 0.5}
	lying = harness.Disk{Lying: true}
)

const short, long = 5 * time.Second, 9 * time.Second

func TestTransitions(t *testing.T) {
	for _, c := range []struct {
		name string
		do   func(w *world) error
		want []string
	}{
		{"a second kill replaces the lease",
			func(w *world) error { return errors.Join(w.Kill(bg, 0, long), w.Kill(bg, 0, short)) },
			[]string{"0s kill", "0s kill", "6s boot"}},
		{"power loss",
			func(w *world) error { return w.LosePower(bg, []int{0}, harness.LoseUnsynced, short) },
			[]string{"0s power off", "6s boot"}},
		{"start ends the lease",
			func(w *world) error { return errors.Join(w.Kill(bg, 0, short), w.Start(bg, 0), w.Start(bg, 0)) },
			[]string{"0s kill", "1s boot"}},
		{"wipe ends the leases of the process and the disk",
			func(w *world) error {
				return errors.Join(w.SetDisk(bg, 0, lying, short), w.Kill(bg, 0, short), w.Wipe(bg, 0))
			},
			[]string{"0s disk lying", "0s kill", "0s wipe"}},
		{"a second pause replaces the lease",
			func(w *world) error { return errors.Join(w.Pause(bg, 0, short), w.Pause(bg, 0, long)) },
			[]string{"0s pause", "0s pause", "9s resume"}},
		{"resume ends the lease",
			func(w *world) error { return errors.Join(w.Pause(bg, 0, short), w.Resume(bg, 0)) },
			[]string{"0s pause", "0s resume"}},
		{"a pause ends with its process",
			func(w *world) error { return errors.Join(w.Pause(bg, 0, long), w.Kill(bg, 0, short)) },
			[]string{"0s pause", "0s kill", "6s boot"}},
		{"a clock fault outlasts the process",
			func(w *world) error {
				return errors.Join(w.SetClock(bg, 0, harness.Clock{Offset: time.Hour}, long), w.Kill(bg, 0, short))
			},
			[]string{"0s clock 1h0m0s", "0s kill", "6s boot", "9s clock 0s"}},
		{"healing needs no lease",
			func(w *world) error {
				return errors.Join(w.SetDisk(bg, 0, lying, short), w.SetDisk(bg, 0, harness.Disk{}, 0))
			},
			[]string{"0s disk lying", "0s disk healthy"}},
		{"a crashed node stays down",
			func(w *world) error { w.exit("failed", false); return nil },
			nil},
		{"restart boots a crashed node once",
			func(w *world) error { w.exit("failed", false); w.node.Restart(); w.node.Restart(); return nil },
			[]string{"1s boot"}},
		{"restart respects a lease",
			func(w *world) error { defer w.node.Restart(); return w.Kill(bg, 0, short) },
			[]string{"0s kill", "6s boot"}},
		{"a cut replaces one of the same id",
			func(w *world) error {
				return errors.Join(w.Cut(bg, "a", links, short), w.Cut(bg, "b", links, short), w.Cut(bg, "a", links[:1], long), w.Restore(bg, "c"))
			},
			[]string{"0s cut a 2", "0s cut b 2", "0s restore a 2", "0s cut a 1", "5s restore b 2", "9s restore a 1"}},
		{"a second impairment replaces the lease",
			func(w *world) error {
				return errors.Join(w.SetLink(bg, links[0], lossy, short), w.SetLink(bg, links[0], lossy, long))
			},
			[]string{"0s link 0.5", "0s link 0.5", "9s link 0"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t)
			require.NoError(t, c.do(w))
			require.NoError(t, w.loop.Sleep(bg, time.Minute))
			require.Equal(t, c.want, w.calls)
		})
	}
}

func TestTerminate(t *testing.T) {
	for _, c := range []struct {
		how     string
		react   func(w *world) // one second after the signal
		crashes int
		want    []string
	}{
		{"exited", func(w *world) { w.exit("exited", false) }, 0, []string{"7s boot"}},
		{"panicked", func(w *world) { w.exit("panicked", true) }, 1, []string{"7s boot"}},
		{"was killed after 2 s", func(*world) {}, 0, []string{"2s kill", "8s boot"}},
		{"was killed meanwhile", func(w *world) { require.NoError(t, w.Kill(bg, 0, long)) }, 0, []string{"1s kill", "11s boot"}},
	} {
		w := newWorld(t)
		how, err := w.Terminate(bg, 0, 2*time.Second, short, func() error {
			w.after(time.Second, func() { c.react(w) })
			return nil
		})
		require.NoError(t, err)
		require.Equal(t, c.how, how)
		require.NoError(t, w.loop.Sleep(bg, time.Minute))
		require.Equal(t, c.want, w.calls, c.how)
		require.Len(t, w.crashes, c.crashes, c.how)
	}
}

func TestStartFails(t *testing.T) {
	w := newWorld(t)
	w.exit("failed", false)
	require.Equal(t, []harness.Crash{{How: "failed"}}, w.crashes)

	ctx, cancel := w.loop.Timeout(bg, time.Millisecond)
	defer cancel()
	require.EqualError(t, w.Start(ctx, 0), "test: node 0 is still starting: context deadline exceeded")

	w.after(time.Millisecond, func() { require.NoError(t, w.Kill(bg, 0, long)) })
	require.EqualError(t, w.Start(bg, 0), "test: node 0 was killed again while it was starting")
	require.Empty(t, w.node.waiters)

	w.bootErr = errors.New("no program")
	require.ErrorIs(t, w.Start(bg, 0), w.bootErr)
}

func TestInvalidFaultsChangeNothing(t *testing.T) {
	w := newWorld(t)
	for want, err := range map[string]error{
		"node 2 does not exist: use 0 to 1":          w.LosePower(bg, []int{0, 2}, harness.LoseAny, short),
		"node -1 does not exist: use 0 to 1":         w.SetDisk(bg, -1, lying, short),
		"the lease is 0s":                            w.Kill(bg, 0, 0),
		"the lease is -1ns":                          w.SetDisk(bg, 0, lying, -1),
		"a clock's drift":                            w.SetClock(bg, 0, harness.Clock{Drift: -2}, short),
		"node 1 is down":                             w.Pause(bg, 1, short),
		"link 0→2 names an unknown node: use 0 to 1": w.Cut(bg, "a", []harness.Link{links[0], {To: 2}}, short),
	} {
		require.ErrorContains(t, err, "test: "+want)
	}
	w.loop.Close()
	require.ErrorIs(t, w.Kill(bg, 0, short), harness.ErrClosed)
	require.ErrorIs(t, w.Cut(bg, "a", nil, short), harness.ErrClosed)
	_, err := w.Status(bg, 0)
	require.ErrorIs(t, err, harness.ErrClosed)
	log, err := w.Log(bg, 0)
	require.NoError(t, err)
	require.Equal(t, "output", string(log))
	require.Empty(t, w.calls)
}
