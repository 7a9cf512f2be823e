package program

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// sourceLine returns the text at a frame's position.
func sourceLine(t *testing.T, f Frame) string {
	text, err := os.ReadFile(f.File)
	require.NoError(t, err)
	return strings.TrimSpace(strings.Split(string(text), "\n")[f.Line-1])
}

func contents(files []File) map[string]string {
	all := map[string]string{}
	for _, f := range files {
		if f.Type.IsRegular() && !f.Provided {
			all[f.Path] = string(f.Data[0])
		}
	}
	return all
}

func TestSnapshots(t *testing.T) {
	var blocked, down time.Duration
	run := func(snapshots ...*Snapshot) uint64 {
		c := start(t, Config{Nodes: 2, Seed: 1, Snapshots: snapshots})
		require.NoError(t, c.put(0, "synced", "old"))
		require.NoError(t, c.put(0, "loose", "new"))
		require.NoError(t, c.Pause(t.Context(), 1, time.Minute))
		blocked = time.Duration(c.Now()) + 500*time.Millisecond
		require.Error(t, c.put(0, "a@node1", "1"))
		require.NoError(t, c.Kill(t.Context(), 0, time.Minute))
		c.pass(10 * time.Second)
		down = time.Duration(c.Now())
		require.NoError(t, c.World.Close(context.Background()))
		return c.Hash()
	}
	hash := run()
	during, after, beyond := &Snapshot{At: blocked, WithFiles: true}, &Snapshot{At: down, WithFiles: true}, &Snapshot{At: down + 1}
	// A process that starts yields to the others every few host calls, also before it has goroutines.
	var boot []*Snapshot
	for at := time.Duration(0); at < 60*time.Millisecond; at += 10 * time.Microsecond {
		if at%(50*time.Millisecond) < time.Millisecond {
			boot = append(boot, &Snapshot{At: at, WithFiles: true})
		}
	}
	require.Equal(t, hash, run(append([]*Snapshot{beyond, after, during}, boot...)...))

	for _, s := range append(boot, during) {
		for _, n := range s.Nodes {
			require.NoError(t, n.Err, s.At)
			for _, g := range n.Goroutines {
				require.Empty(t, g.Incomplete, "%v: %v", s.At, g)
			}
		}
	}

	node := during.Nodes[0]
	require.True(t, node.Up && !node.Paused && during.Nodes[1].Paused)
	require.NotEmpty(t, during.Nodes[1].Goroutines)
	var waits []string
	for _, g := range node.Goroutines {
		if own := g.Stack.Main(1)[0]; own.Origin == stacks.Own {
			waits = append(waits, fmt.Sprintf("%s in %s, from %q: %s", g.State, own.Function, g.CreatedBy.Function, sourceLine(t, own)))
		}
	}
	require.ElementsMatch(t, []string{
		`IO wait in main.serve, from "": return http.ListenAndServe(":80", nil)`,
		`IO wait in main.hear, from "main.serve": if n, from, err = conn.ReadFrom(buf); err != nil {`,
		`select in main.put, from "net/http.(*Server).Serve": resp, err := http.DefaultClient.Do(r)`,
	}, waits)
	require.FileExists(t, node.Goroutines[0].Stack[0].File, "of the standard library")

	require.Equal(t, map[string]string{"/data/synced": "old", "/data/loose": "new"}, contents(node.Written))
	require.Equal(t, map[string]string{"/data/synced": "old"}, contents(node.Durable))
	require.EqualValues(t, 3, node.Written[slices.IndexFunc(node.Written, func(f File) bool { return f.Path == "/data/loose" })].Unsynced)

	node = after.Nodes[0]
	require.False(t, node.Up)
	require.Empty(t, node.Goroutines)
	require.Equal(t, contents(node.Written), contents(node.Durable), "the kernel has written everything back")

	require.Nil(t, beyond.Nodes)
	require.Equal(t, down, beyond.Ended)
}

func TestTraceDetail(t *testing.T) {
	op := -1
	run := func(trace *Trace) uint64 {
		c := start(t, Config{Nodes: 2, Seed: 1, Trace: trace})
		require.NoError(t, c.put(1, "other", "1"))
		op = 3
		require.NoError(t, c.put(0, "synced~node1", "12"))
		require.NoError(t, c.Cut(t.Context(), "cut", []harness.Link{{From: 0, To: 1}}, time.Minute))
		op = 4
		require.Error(t, c.put(0, "late~node1", "1"))
		op = -1
		require.NoError(t, c.World.Close(context.Background()))
		return c.Hash()
	}
	var events []string
	hash := run(&Trace{
		Op: func(int, int64) int { return op },
		TakeDetail: func(e sim.Event, ops []int, d Detail) {
			if len(ops) == 0 || e.Kind == sim.EventAsk || e.Kind == sim.EventRequest || e.Kind == sim.EventAnswer {
				return
			}
			text := fmt.Sprint(e.Kind, " ", e.Node, ops)
			if d.File != "" {
				text += fmt.Sprintf(" %s %d+%d", d.File, d.Offset, d.Length)
			}
			if d.Stack != nil && e.Kind != sim.EventReply {
				text += ": " + sourceLine(t, d.Stack.Main(1)[0])
			}
			events = append(events, text)
		},
	})
	require.Equal(t, []string{
		`send 0 [3]: if _, err := fmt.Fprintf(conn, "%s=%s", key, value); err != nil {`, "deliver 1 [3]",
		`write 1 [3] /data/synced 0+2: if _, err := f.WriteString(value); err != nil || !strings.HasPrefix(key, "synced") {`,
		"synced 1 [3] /data/synced 0+0: return f.Sync()",
		"send 1 [3]: _, err = conn.WriteTo([]byte(address()), from)", "deliver 0 [3]",
		"reply 0 [3]",
		`send 0 [4]: if _, err := fmt.Fprintf(conn, "%s=%s", key, value); err != nil {`, "drop 1 [4]",
		"reply 0 [4]",
	}, events)
	require.Equal(t, run(nil), hash)
}
