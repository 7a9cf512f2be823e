package nodelog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStamps(t *testing.T) {
	var l Log
	l.Write(1, []byte("one\ntw"))
	l.Write(2, []byte("o\nthr"))
	l.Line(3, "four")
	l.Printf(1_500_000_000, "%s\nsix", "five")
	require.Equal(t, "0.000000001 one\n0.000000001 two\n0.000000002 thr\n0.000000003 four\n1.500000000 five\nsix\n", string(l.Bytes()))
}

func TestTail(t *testing.T) {
	var l Log
	l.Line(0, "one")
	l.Line(0, "two")
	require.Equal(t, l.Bytes(), l.Tail(l.Len()))
	require.Equal(t, "0.000000000 two\n", string(l.Tail(l.Len()-1)))
}

func TestLongLogKeepsWholeLines(t *testing.T) {
	const line, lines = "0.000000000 a line of a log that is too long to be kept\n", 50_000
	var l Log
	for range lines {
		l.Printf(0, "a line of a log that is too long to be kept")
	}
	require.Equal(t, lines*len(line), l.Len())
	kept := string(l.Since(0))
	require.LessOrEqual(t, len(kept), Limit)
	require.Equal(t, strings.Repeat(line, len(kept)/len(line)), kept)
	require.Equal(t, fmt.Sprintf("(%d earlier bytes dropped)\n%s", l.Len()-len(kept), kept), string(l.Bytes()))

	mark := l.Len()
	l.Line(0, "last")
	require.Equal(t, "0.000000000 last\n", string(l.Since(mark)))
}
