package nemesis_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/nemesis"
)

func TestUnlisted(t *testing.T) {
	for list, kind := range map[string]string{
		"power:torn": "power", "power@boot": "power", "kill@boot": "kill", "kill:rare": "kill", "pause:failpoint": "pause",
		"slowdisk": "disk", "bitflip": "disk", "link:delay,faulty=1": "link", "replace": "replace",
	} {
		specs, err := nemesis.Parse(list)
		require.NoError(t, err)
		schedule, err := nemesis.Schedule(1, specs, 3, 20*time.Second)
		require.NoError(t, err, list)

		require.Nil(t, nemesis.Unlisted(list, schedule), list)
		require.Equal(t, []string{kind}, nemesis.Unlisted("clock", schedule), list)
		require.Nil(t, nemesis.Unlisted("no such fault", schedule))
	}
}
