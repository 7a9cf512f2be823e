package subjectfile

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDefaultsOfCommands(t *testing.T) {
	file := func(keys string) string {
		return write(t, "assay.yaml", "driver: redis\nroles: {db: {image: redis, count: 3}}\n"+keys)
	}
	s := Must(t, file(`rate: 50
duration: 1m
nemesis: partition,kill:db
settings:
  slow: {rate: 2.5, op-timeout: 5s, nemesis: [pause, kill]}
  plain:
`))
	for i, want := range [][]any{
		{2.5, time.Minute, 5 * time.Second, "pause,kill"},
		{50.0, time.Minute, time.Duration(0), "partition,kill:db"},
	} {
		set := s.Settings[i]
		require.Equal(t, want, []any{set.Rate, set.Duration, set.OpTimeout, set.Nemesis})
	}
	for keys, want := range map[string]string{
		"rate: -1": "rate is -1", "rate: NaN": "rate", "op-timeout: 2h": "1ms to 1h", "nemesis: kil": `"kil"`,
	} {
		_, err := Load(file(keys))
		require.ErrorContains(t, err, want)
	}
}
