package harness

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/domain/logline"
)

// loggingWorld is a real world of one node, of which only the log exists.
type loggingWorld struct {
	World
	log string
	err error
}

func (*loggingWorld) Nodes() int     { return 1 }
func (*loggingWorld) Spares() int    { return 0 }
func (*loggingWorld) Now() int64     { return 9e9 }
func (*loggingWorld) Losses() []Loss { return nil }

func (w *loggingWorld) TimedLog(context.Context, int) ([]byte, error) { return []byte(w.log), w.err }
func (w *loggingWorld) Log(context.Context, int) ([]byte, error) {
	return logline.Strip([]byte(w.log)), w.err
}

func TestScanOfRealLogs(t *testing.T) {
	const start, later = "1.000000000 ready\n", "5.000000000 bad\r\n6.000000000 bad"
	for _, c := range []struct {
		end    loggingWorld
		unread string
	}{
		{loggingWorld{log: start + later}, ""},
		{loggingWorld{log: later}, "the log of node 0 lost its beginning during the run: turn off the container engine's log rotation"},
		{loggingWorld{log: start + later, err: errors.New("cut off")}, "cut off"},
	} {
		watch, err := NewLogWatch(LogPatterns{Never: []string{"^bad$"}})
		require.NoError(t, err)
		r := &logScanner{env: &env{world: &loggingWorld{log: start}, opts: Options{Logs: watch}, start: 2e9}}
		r.noteStarts(t.Context())
		r.world = &c.end
		scan := r.scan(t.Context())
		require.Equal(t, c.unread, scan.Unread)
		require.Equal(t, []LogMatches{{Pattern: "^bad$", Lines: 2, Nodes: []int{0}, First: &LogLine{At: 3e9, Text: "bad"}}}, scan.Never)
	}
}

// A program's writes may end anywhere in a line.
func FuzzLogWatch(f *testing.F) {
	f.Add([]byte("ok\nbad line\r\n\nbad"), uint8(3))
	f.Fuzz(func(t *testing.T, output []byte, size uint8) {
		scan := func(size int) *LogScan {
			watch, err := NewLogWatch(LogPatterns{Never: []string{"^bad"}, Expect: []string{"line$"}})
			require.NoError(t, err)
			for piece := range slices.Chunk(output, size) {
				watch.Attach(0)(0, piece)
			}
			return watch.finish(1)
		}
		require.Equal(t, scan(len(output)+1), scan(int(size)+1))
	})
}
