package docs

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// An exchange is a line of a transcript with its prompt, and the output that follows it.
type exchange struct{ input, output string }

// transcript returns the exchanges of the blocks that need a running cluster.
func transcript(all []block) (exchanges []exchange) {
	for _, b := range all {
		if b.fence != "```text typed\n" && b.fence != "```console cluster\n" {
			continue
		}
		for line := range strings.Lines(b.body) {
			if strings.HasPrefix(line, "$ ") || strings.HasPrefix(line, "> ") {
				exchanges = append(exchanges, exchange{input: strings.TrimSpace(line)})
				continue
			}
			exchanges[len(exchanges)-1].output += line
		}
	}
	return exchanges
}

var (
	address = regexp.MustCompile(`127\.0\.0\.1:\d+`)
	// unstable matches addresses, durations and ranges of times, with the spaces that align them.
	unstable = regexp.MustCompile(address.String() + `| *\d[\d.–]* [nµm]?s\b *`)
)

// matches reports whether the page shows this output. In the page, "…" stands for any text.
func (e exchange) matches(output string) bool {
	pattern := regexp.QuoteMeta(unstable.ReplaceAllString(e.output, "_"))
	pattern = strings.ReplaceAll(pattern, "…\n", "(?s:.*)")
	return regexp.MustCompile("^" + pattern + "$").MatchString(unstable.ReplaceAllString(output, "_"))
}

// A typedCluster is a running "assay cluster" that takes commands from a pipe.
type typedCluster struct {
	in        io.Writer
	out       *bufio.Scanner
	addresses *strings.Replacer // from those in the page to the real ones
}

// startCluster runs a command of the page in the world local, on free ports.
func startCluster(t *testing.T, bin string, e exchange) (c *typedCluster, output string) {
	args := strings.Fields(strings.Replace(e.input, "--world docker", "--world local --port 0", 1))[2:]
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, filepath.Join(bin, "assay"), args...)
	cmd.Dir = t.TempDir()
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	cmd.Stderr = cmd.Stdout
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		in.Close()
		_ = cmd.Wait() // The status is that of the worst check, whose output the test has compared.
	})

	c = &typedCluster{in: in, out: bufio.NewScanner(out)}
	output = c.read()
	var pairs []string
	for i, actual := range address.FindAllString(output, -1) {
		pairs = append(pairs, fmt.Sprintf("127.0.0.1:%d", 7801+2*i), actual)
	}
	c.addresses = strings.NewReplacer(pairs...)
	return c, output
}

// read returns the output of the previous command. It ends at the echo of a command that prints nothing.
func (c *typedCluster) read() (output string) {
	const marker = "sleep 1ms"
	fmt.Fprintln(c.in, marker) // After quit, the write may fail, and the output ends by itself.
	for c.out.Scan() && c.out.Text() != "> "+marker {
		if line := c.out.Text(); !strings.HasPrefix(line, "> ") {
			output += line + "\n"
		}
	}
	return output
}

// enter types a command, and returns its output. Replicas catch up in the background, so it
// repeats "replicas" until the output matches, as the tutorial tells its reader to do.
func (c *typedCluster) enter(e exchange) string {
	command := strings.TrimPrefix(e.input, "> ")
	deadline := time.Now().Add(time.Minute)
	for {
		fmt.Fprintln(c.in, command)
		output := c.read()
		if !strings.HasPrefix(command, "replicas ") || e.matches(output) || time.Now().After(deadline) {
			return output
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func TestTypedCommandsPrintWhatTheTutorialShows(t *testing.T) {
	need.Local(t)
	need.Program(t, "curl")
	bin := built(t)
	t.Setenv("no_proxy", "127.0.0.1")
	exchanges := transcript(readBlocks(t, "tutorials/reference-store.md"))
	require.NotEmpty(t, exchanges)

	var cluster *typedCluster
	for _, e := range exchanges {
		var output string
		switch {
		case strings.HasPrefix(e.input, "$ assay cluster "):
			cluster, output = startCluster(t, bin, e)
		case strings.HasPrefix(e.input, "$ "):
			command := cluster.addresses.Replace(strings.TrimPrefix(e.input, "$ "))
			output, _ = session{t: t, bin: bin}.shell(command, t.TempDir(), 0)
		default:
			output = cluster.enter(e)
		}
		require.True(t, e.matches(output), "%s printed:\n%s\nThe tutorial shows:\n%s", e.input, output, e.output)
	}
}
