package story

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const traceback = `panic: runtime error: makeslice: len out of range

goroutine 7 [running]:
panic({0x1, 0x2})
	/go/src/runtime/panic.go:783 +0x132
example.org/kv/wal.(*Log).merge(0xc0, {0x3, 0x4})
	/src/kv/wal/log.go:41 +0x1d
main.compact(...)
	/src/kv/main.go:9
created by main.main in goroutine 1
	/src/kv/main.go:5 +0x2

goroutine 1 [select]:
main.main()
	/src/kv/main.go:6 +0x3
`

func TestCrashShowsTheFramesOfItsOwnGoroutine(t *testing.T) {
	require.Equal(t, []string{"wal.(*Log).merge at log.go:41", "main.compact at main.go:9"}, framesIn("up\n"+traceback))
	require.Empty(t, framesIn("invalid configuration\n"))
}

func FuzzFramesIn(f *testing.F) {
	f.Add(traceback)
	f.Fuzz(func(t *testing.T, log string) {
		for _, frame := range framesIn(log) {
			require.NotContains(t, frame, "\x1b")
		}
	})
}
