//go:build unix

package gauntlet

import (
	"context"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// The environment of a child process.
const (
	scriptVariable = "GAUNTLET_SCRIPT"
	sourceVariable = "GAUNTLET_SOURCE" // the directory of this package
)

func TestMain(m *testing.M) {
	linked.AgentMain()
	m.Run()
}

// TestChild is the child process. Its arguments are "Test", "Hunt", or those of the assay command.
func TestChild(t *testing.T) {
	text := os.Getenv(scriptVariable)
	if text == "" {
		t.Skip("the other tests run this one in a child process")
	}
	var s script
	require.NoError(t, json.Unmarshal([]byte(text), &s))
	if !s.fakesTime() {
		runFrontEnd(t, s)
		return
	}
	// The goroutines of package signal must start outside the bubble.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGUSR1)
	now := time.Now()
	synctest.Test(t, func(*testing.T) {
		// The cache of programs records when each was last used, and other processes share it.
		time.Sleep(time.Until(now))

		// The bubble's T has no Deadline, so the outer one is used. Its FailNow ends the calling goroutine.
		var wg sync.WaitGroup
		wg.Go(func() { runFrontEnd(t, s) })
		wg.Wait()
		// The outer T's context now belongs to the bubble, so the test cannot end in the usual way.
		if t.Failed() || t.Skipped() {
			os.Exit(1)
		}
		os.Exit(0)
	})
}

func runFrontEnd(t *testing.T, s script) {
	var options []assay.Option
	if s.Nemesis != "" {
		options = append(options, assay.Nemesis(s.Nemesis))
	}

	subject := s.subject(t)
	switch flag.Arg(0) {
	case "Test":
		assay.Test(t, subject, "", options...)
	case "Hunt":
		assay.Hunt(t, subject, "", options...)
	default:
		os.Args = append(os.Args[:1], flag.Args()...)
		assay.Main(subject)
	}
}

func (s script) subject(t *testing.T) *assay.Subject {
	switch {
	case s.Generated == nil:
		return newDirectedSubject(s)
	case s.World == "sim":
		return newObservedSubject(s)
	}

	watchServers(s)
	return subjectfile.Must(t, subjectFileName)
}

// A workspace is the working directory of child processes.
type workspace struct {
	*testing.T
	dir string
}

func newWorkspace(t *testing.T) workspace { return workspace{t, t.TempDir()} }

// childHangs is the time after which a child process counts as hung. The slowest need a few minutes.
const childHangs = time.Hour

// start runs a child process to its end.
func (w workspace) start(s script, args ...string) outcome {
	self, err := os.Executable()
	require.NoError(w, err)
	source, err := os.Getwd()
	require.NoError(w, err)
	text, err := json.Marshal(s)
	require.NoError(w, err)

	ctx, cancel := context.WithTimeout(w.Context(), childHangs)
	defer cancel()

	// A default test omits runs to meet a timeout of its own, so the child has none.
	cmd := exec.CommandContext(ctx, self, "-test.run=^TestChild$", "-test.timeout=0")
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) }
	cmd.WaitDelay = time.Minute
	cmd.Args = append(cmd.Args, args...)
	cmd.Dir = w.dir
	// With one processor, campaigns make one run at a time.
	cmd.Env = append(cmd.Environ(), scriptVariable+"="+string(text), sourceVariable+"="+source, "GOMAXPROCS=1")
	var stdout, stderr strings.Builder
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err = cmd.Run()
	require.NotNil(w, cmd.ProcessState, "%v", err)

	if ctx.Err() != nil {
		w.Fatalf("%s='%s' %s hangs; its output ends with its goroutines:\n%s", scriptVariable, text, args, &stderr)
	}

	o := outcome{w, cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()}
	w.Logf("%s='%s' %s: %v\n%.3000s\n%.3000s", scriptVariable, text, args, cmd.ProcessState, o.stderr, o.stdout)
	require.NotRegexp(w, `(?m)^(panic|fatal error): `, o.stderr, "assay crashed")
	if s.Stop != "" {
		require.Contains(w, o.stderr, stopNotice, "the campaign ended before its stop")
	}
	return o
}
