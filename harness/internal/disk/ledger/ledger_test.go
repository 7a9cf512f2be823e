package ledger

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

const second = int64(time.Second)

func named(name string) func() string { return func() string { return name } }

func TestASlowFirstStartLengthensEveryStartUp(t *testing.T) {
	var l Ledger
	var wal File
	l.Start(0)
	l.Write(second, &wal, 1000, named("wal"))
	l.Load(5 * second)
	l.Write(5*second, &wal, 10, named("wal"))
	l.Start(10 * second)
	l.Survived(&wal, named("wal"))
	l.Read(&wal)
	l.Write(14*second, &wal, 1000, named("wal"))
	l.Write(15*second, &wal, 20, named("wal"))
	require.Equal(t, harness.DiskUse{Writes: 2, Bytes: 30, StartUp: 5 * time.Second, Written: []string{"wal"}}, l.Use())
}

func TestAFileThatIsLostWhole(t *testing.T) {
	for _, c := range []struct {
		needsReadBack, read bool
		bytes               uint64
	}{{true, true, 30}, {true, false, 0}, {false, false, 30}} {
		l := Ledger{NeedsReadBack: c.needsReadBack}
		var lost, again File
		l.Start(0)
		l.Load(0)
		l.Write(0, &lost, 10, named("f"))
		l.Start(second)
		if c.read {
			l.Read(&again)
		}
		l.Write(3*second, &again, 20, named("f"))
		require.Equal(t, c.bytes, l.Use().Bytes, "%+v", c)
	}
}

func TestLostListsTheLatestLossOfPower(t *testing.T) {
	var l Ledger
	l.Lose("earlier", 9)
	l.LosePower()
	l.Lose("kept", 0)
	l.Lose("a", 1)
	l.Lose("b", 1)
	l.Lose("b", 2)
	l.Undo("a")
	require.Equal(t, []harness.LostFile{{Name: "b", Bytes: 3}, {Name: "a", Bytes: 1, Undone: true}}, l.Lost())
}
