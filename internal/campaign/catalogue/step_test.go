package catalogue

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/nemesis"
)

func parsed(t *testing.T, lines ...string) (steps []Step) {
	for _, line := range lines {
		step, err := ParseStep(line)
		require.NoError(t, err)
		steps = append(steps, step)
	}
	return steps
}

func TestCompile(t *testing.T) {
	steps := parsed(t, "await 5-writes", "inject kill:part=left or pause as away", "await serving", "sleep 1s",
		"briefly power:part=lead", "heal away", "await read-back", "await agreed")
	list, length := Compile(steps)
	require.Equal(t, "kill:part=left@2ms-1.008s@first=5-writes@until=serving@then=read-back/agreed,"+
		"power:part=lead@1.004s-1.006s", nemesis.List(list))

	_, shorter := Compile(Shortened(steps, 500*time.Millisecond))
	require.Equal(t, length-500*time.Millisecond, shorter)
}

// The planner would silently drop a walk whose faults conflict.
func TestEveryWalkCanBeScheduled(t *testing.T) {
	for seed := range uint64(200) {
		list, length := Compile(Walk(seed, seed%2 == 0))
		_, err := nemesis.Schedule(seed, list, 3+int(seed%3), length)
		require.NoError(t, err, seed)
	}
}

func FuzzParseStep(f *testing.F) {
	for _, line := range []string{"inject kill or pause or none as a", "heal a", "await hit", "sleep 5 timeouts"} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		step, err := ParseStep(line)
		if err != nil {
			return
		}
		list, _ := Compile([]Step{step})
		require.Len(t, list, min(1, len(step.Faults)))
	})
}
