package hunt

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
)

// A seed determines a hunt. After an intended change to the search or the simulator, run this test with -update.
func TestSeededHuntIsUnchanged(t *testing.T) {
	c := asked(t, "setting", "majority-query-tag", "duration", "1s", "rate", "250").Config
	c.Seeds, c.KeepGoing = 60, true
	var runs, report strings.Builder
	c.Log = func(e Entry) {
		fmt.Fprintf(&runs, "%d %s ops=%d nemesis=%s with=%s\n", e.Number, e.Origin, e.Ops, e.Test.Plan.Nemesis, e.Test.With)
	}
	r := run(t, c)
	r.Assay = Build{}
	clear(r.Behaviours) // they would be most of the file
	require.NoError(t, r.JSON(&report))
	sample.Golden(t, "runs.txt", runs.String())
	sample.Golden(t, "hunt.json", report.String())
}
