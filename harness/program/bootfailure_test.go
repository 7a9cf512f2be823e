package program

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCauseOfAFailedBootComesFirst(t *testing.T) {
	stamped := func(text string) string {
		return "0.050000000 " + strings.ReplaceAll(text, "\n", "\n0.050000000 ") + "\n"
	}
	log := stamped("opening\nfatal error: out of memory\n\ngoroutine 1 [running]:\nmain.open()" +
		strings.Repeat("\n\ngoroutine 2 [idle]:\nruntime.gopark()", 200))
	text := diagnose(log, []string{"unix.EpollCreate1"})
	require.Regexp(t, `(?s)^: fatal error: out of memory; .*opening.*main.open.*an error from unix.EpollCreate1`, text)
	require.NotContains(t, text, "idle")

	text = diagnose(stamped(strings.Repeat("noise\n", 1000)+"no such disk"), nil)
	require.Regexp(t, `(?s)^; the end of its log:\n0.050000000 noise.*no such disk\n$`, text)
	require.Less(t, len(text), 5000)

	text = diagnose(stamped("level=fatal msg=locked\nlevel=info msg=closed"), nil)
	require.Regexp(t, `^: level=fatal msg=locked; the end of its log:`, text)
}

func FuzzDiagnose(f *testing.F) {
	f.Add("0.1 panic: x\n0.1 goroutine 1\n0.1 goroutine 2\n")
	f.Fuzz(func(t *testing.T, log string) { require.Less(t, len(diagnose(log, nil)), 12000) })
}
