//go:build chaos

package docker_test

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/domain/logline"
)

// TestLocal has the parts of the tests of containers, and needs no engine.
func TestLocal(t *testing.T) {
	t.Parallel()
	w := start(t, docker.Config{Local: true, Nodes: nodes, Spares: 1})
	require.Equal(t, "local", w.Name())
	breakInEveryWay(t, w)
	require.Empty(t, leftHere(w.Run()))
}

func TestLocalLinksAndDisks(t *testing.T) {
	t.Parallel()
	w := start(t, docker.Config{Local: true, System: furnished{}, Nodes: 2, FaultyDisks: true})
	requireNoMount(t, w.Run())
	addrs, err := net.InterfaceAddrs()
	require.NoError(t, err)
	for _, a := range addrs {
		require.False(t, a.(*net.IPNet).Contains(w.NodeAddr(0).AsSlice()), "the machine is in the cluster's network: %v", a)
	}
	linkLoss(t, w)
	linkReset(t, w)
	d := onDisk{t, w}
	d.synced()
	d.midSync()
	d.wiped()
}

func TestLocalEquipped(t *testing.T) {
	need.LocalFUSE(t)
	system := unlimited{equippedSystem{dir: t.TempDir()}}
	equipped(soleNode{t, start(t, docker.Config{Local: true, Nodes: 1, System: system})}, system.dir)
}

// unlimited needs no control group, which not every user can make.
type unlimited struct{ equippedSystem }

func (s unlimited) Container(node int, peers []docker.Peer) docker.Container {
	c := s.equippedSystem.Container(node, peers)
	c.CPUs, c.Memory = 0, 0
	return c
}

// unprivileged runs this program again in a user namespace, where it has no capability. Without a
// user of its own there, it cannot make another one.
func unprivileged(t *testing.T, hasUser bool, args ...string) *exec.Cmd {
	need.UserNamespaces(t)
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER}
	if hasUser {
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{ContainerID: 1000, HostID: os.Geteuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{ContainerID: 1000, HostID: os.Getegid(), Size: 1}}
	}
	return cmd
}

func TestLocalWithoutPrivileges(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.LocalFUSE(t)
	out, err := unprivileged(t, true, "-test.v", "-test.run=^TestLocal(LinksAndDisks)?$").CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "--- PASS: TestLocalLinksAndDisks")
}

func TestLocalWithoutUserNamespaces(t *testing.T) {
	t.Parallel()
	cmd := unprivileged(t, false)
	cmd.Env = append(os.Environ(), envVictim+"=1", envLocal+"=1")
	out, _ := cmd.CombinedOutput()
	require.Contains(t, string(out), "no namespaces can be created here")
}

// misspelt runs a program that is not there.
type misspelt struct{ testSystem }

func (misspelt) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Entrypoint: []string{"/tsetnode"}, Ports: []int{testnodePort}}
}

func TestLocalStartFails(t *testing.T) {
	need.Local(t)
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	_, err := docker.Start(t.Context(), docker.Config{Local: true, System: misspelt{}, Nodes: 2})
	require.ErrorContains(t, err, "/tsetnode: no such file")
	require.Empty(t, glob(dir, "*"))
}

func TestLocalCrashes(t *testing.T) {
	w := start(t, docker.Config{Local: true, Nodes: 1})
	for i, c := range []struct{ ask, how string }{
		{"panic", "exited with status 2: panic: testnode was asked to"},
		{"exit", "exited with status 7"}, // without the last words of the process before
	} {
		asked := w.Now()
		_, err := get(t.Context(), w.Addr(0), "/end", url.Values{"how": {c.ask}})
		require.Error(t, err)
		eventually(t, "it ends", func() bool {
			s, err := w.Status(t.Context(), 0)
			return err == nil && !s.Up
		})
		crashes, err := w.Crashes(t.Context())
		require.NoError(t, err)
		require.Len(t, crashes, i+1)
		require.Equal(t, c.how, crashes[i].How)
		if c.ask == "panic" {
			timed, err := w.TimedLog(t.Context(), 0)
			require.NoError(t, err)
			plain, err := w.Log(t.Context(), 0)
			require.NoError(t, err)
			require.Equal(t, string(plain), string(logline.Strip(timed)))
			at, _, ok := logline.Cut(regexp.MustCompile(`(?m)^\S+ panic: .*`).Find(timed))
			require.True(t, ok && asked <= at && at <= w.Now(), "asked at %d:\n%s", asked, timed)
		}
		require.NoError(t, w.Start(t.Context(), 0))
		serves(t, w, 0)
	}
	require.Empty(t, w.Losses())
}

// A localRun is what the machine has of a run.
type localRun struct {
	dir        string
	supervisor int
	paths      []string // its directory, its control groups, and the supervisor's children in /proc
}

func findLocalRun(t *testing.T, run string) (r localRun) {
	r.dir = filepath.Dir(filepath.Dir(leftHere(run)[0]))
	r.paths = []string{r.dir}
	for _, link := range glob(r.dir, "group-*") {
		group, err := os.Readlink(link)
		require.NoError(t, err)
		r.paths = append(r.paths, group)
	}
	supervisors := processesWith("cmdline", "assay-supervisor\x00"+r.dir)
	require.Len(t, supervisors, 1)
	r.supervisor, _ = strconv.Atoi(filepath.Base(supervisors[0]))
	children := processesWith("status", fmt.Sprintf("\nPPid:\t%d\n", r.supervisor))
	require.NotEmpty(t, children)
	r.paths = append(r.paths, children...)
	return r
}

func processesWith(file, text string) (dirs []string) {
	for _, path := range glob("/proc/[0-9]*", file) {
		if content, _ := os.ReadFile(path); strings.Contains(string(content), text) {
			dirs = append(dirs, filepath.Dir(path))
		}
	}
	return dirs
}

func (r localRun) requireGone(t *testing.T) {
	for _, path := range r.paths {
		eventually(t, path+" goes", func() bool { return glob(path) == nil })
	}
}

func TestLocalGoesWithAKilledHarness(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.LocalFUSE(t)
	victim := startVictim(t, envLocal+"=1", envFaultyDisks+"=1")
	r := findLocalRun(t, victim.run)
	require.NoError(t, victim.Process.Kill())
	r.requireGone(t)
}

func TestLocalSupervisorIsKilled(t *testing.T) {
	testsize.Long(t)
	need.Local(t)
	t.Setenv("TMPDIR", t.TempDir())
	w, err := docker.Start(t.Context(), docker.Config{Local: true, System: testSystem{}, Nodes: 2})
	require.NoError(t, err)
	r := findLocalRun(t, w.Run())

	// The next run removes what a dead one has left, and leaves a living one alone.
	dead := r.dir + "-dead"
	require.NoError(t, os.Mkdir(dead, 0o700))
	for _, dir := range []string{dead, r.dir} {
		require.NoError(t, os.Chtimes(dir, time.Time{}, time.Now().Add(-time.Hour)))
	}
	start(t, docker.Config{Local: true, Nodes: 1})
	require.NoDirExists(t, dead)
	require.DirExists(t, r.dir)

	require.NoError(t, syscall.Kill(r.supervisor, syscall.SIGKILL))
	eventually(t, "the world is lost", func() bool {
		lost := w.Losses()
		return len(lost) > 0 && lost[len(lost)-1].Fatal
	})
	crashes, err := w.Crashes(t.Context())
	require.NoError(t, err)
	require.Empty(t, crashes, "no node is accused")
	require.ErrorContains(t, w.Close(t.Context()), "supervisor: signal: killed")
	r.requireGone(t)
}

// BenchmarkStartLocal is BenchmarkStart without an engine.
func BenchmarkStartLocal(b *testing.B) { benchmarkStart(b, true) }
