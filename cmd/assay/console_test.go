//go:build chaos && linux

package main

import (
	"bufio"
	"errors"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// A typist is the input and the output of a running `assay cluster --world local`.
type typist struct {
	t   *testing.T
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Scanner
}

func startConsole(t *testing.T, args ...string) *typist {
	need.Local(t)

	// The nodes are processes of the command's own binary, which the test's binary cannot be.
	binary := filepath.Join(t.TempDir(), "assay")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", binary, ".")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	output, err := build.CombinedOutput()
	require.NoError(t, err, "%s", output)

	cmd := exec.CommandContext(t.Context(), binary, append([]string{"cluster", "--world", "local", "--port", "0"}, args...)...)
	cmd.Dir = t.TempDir()
	cmd.Stderr = t.Output()

	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	return &typist{t, cmd, in, bufio.NewScanner(out)}
}

// enter types lines, and returns the output up to their end.
func (p *typist) enter(lines ...string) string {
	const last = "# end"
	_, err := io.WriteString(p.in, strings.Join(append(lines, last), "\n")+"\n")
	require.NoError(p.t, err)

	var output strings.Builder
	for p.out.Scan() && p.out.Text() != "> "+last {
		output.WriteString(p.out.Text() + "\n")
	}
	return output.String()
}

// end closes the input, and returns the exit status.
func (p *typist) end() int {
	require.NoError(p.t, p.in.Close())
	require.True(p.t, p.out.Scan())
	require.Equal(p.t, "Removed the cluster and its data.", p.out.Text())

	if err := p.cmd.Wait(); !errors.As(err, new(*exec.ExitError)) {
		require.NoError(p.t, err)
	}
	return p.cmd.ProcessState.ExitCode()
}

func TestConsoleExplainsAStaleRead(t *testing.T) {
	p := startConsole(t, "--n", "3", "--r", "1", "--w", "1")
	output := p.enter("isolate n2", "put n0 greeting good bye", "get n2 greeting", "replicas greeting", "check")

	require.Contains(t, output, "> get n2 greeting\nabsent\n")
	require.Contains(t, output, "  n2  absent\n")
	require.Regexp(t, `no-stale-read +broken`, output)
	require.Contains(t, output, `wrote "good bye" through node 0`)
	require.Contains(t, output, "The setting does not promise no-stale-read")
	require.FileExists(t, p.cmd.Dir+"/"+regexp.MustCompile(`Page: +(\S+)`).FindStringSubmatch(output)[1])
	require.Contains(t, p.enter("check converges"), "converges is unknown")
	require.Contains(t, p.enter("heal", "check converges"), "converges is held")
	require.Equal(t, 1, p.end())
}

func TestConsoleGivesNoVerdictOnAKeyOfAnotherClient(t *testing.T) {
	p := startConsole(t, "--setting", "abd")
	address := regexp.MustCompile(`n1 +(\S+)`).FindStringSubmatch(p.enter("put n0 shared a", "put n0 own b"))[1]

	request, err := http.NewRequestWithContext(t.Context(), http.MethodDelete, "http://"+address+"/v1/kv/shared", nil)
	require.NoError(t, err)
	reply, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	require.NoError(t, reply.Body.Close())
	require.Equal(t, http.StatusNoContent, reply.StatusCode)

	output := p.enter("get n2 shared", "get n2 own", "check")
	require.Contains(t, output, `unknown for "shared"`)
	require.Regexp(t, `linearizable +held +3 operations on 2 keys`, output)
	require.Equal(t, 2, p.end())
}

func TestConsoleChangesTheMembers(t *testing.T) {
	p := startConsole(t, "--setting", "abd")
	output := p.enter("put n0 k v", "join", "leave n0", "get n3 k", "get n0 k", "check")
	require.Contains(t, output, "leave:n0 completed")
	require.Regexp(t, `n0 +\S+ +\(left the cluster\)`, output)
	require.Regexp(t, `> get n0 k\n.*the node has left the cluster`, output)
	require.Contains(t, output, "> get n3 k\n\"v\"\n")
	require.Equal(t, 0, p.end())
}

func TestConsoleSaysHowToReplaceANode(t *testing.T) {
	p := startConsole(t, "--setting", "abd")
	require.Contains(t, p.enter("replace lost", "check"), "type join and then leave")
	require.Equal(t, 2, p.end())
}

func TestConsoleAddsANodeThatIsSentNoRecords(t *testing.T) {
	p := startConsole(t, "--setting", "caspaxos")
	output := p.enter("put n0 k v", "join", "get n3 k", "check")
	require.Contains(t, output, "> get n3 k\n\"v\"\n")
	require.Equal(t, 0, p.end(), output)
}

func TestConsoleBreaksAnAddedNode(t *testing.T) {
	p := startConsole(t, "--setting", "abd")
	output := p.enter("put n0 k v", "join", "isolate n3", "get n3 k", "heal", "kill n3", "restart n3", "leave n3", "get n0 k", "check")
	require.Contains(t, output, "> get n3 k\nfailed: ")
	require.Contains(t, output, "leave:n3 completed")
	require.Equal(t, 0, p.end(), output)
}

func TestConsoleDoesNotPassAnInterruptedScript(t *testing.T) {
	p := startConsole(t)
	p.enter("put n0 k v")
	require.NoError(t, p.cmd.Process.Signal(os.Interrupt))

	_ = p.cmd.Wait() // The exit status is checked.
	require.Equal(t, 130, p.cmd.ProcessState.ExitCode())
}

func TestConsoleDoesNotPassAScriptWithAnError(t *testing.T) {
	p := startConsole(t)
	output := p.enter("leave n0", "put n0 k v", "get n1 k", "check")
	require.Contains(t, output, "abd")
	require.Contains(t, output, "no node can leave")
	require.Regexp(t, `linearizable +held`, output)
	require.Equal(t, 2, p.end())
}
