package optext

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

func TestALabelKeepsTheAnswer(t *testing.T) {
	h := &history.History{Model: "stock", Texts: []string{`{"item":"nails","count":3}`, "take", "true"}}
	require.Regexp(t, `^take.*… → true$`, Brief(h, &history.Op{F: history.Update, Outcome: history.OK, Arg: 0, Arg2: 1, Out: 2}))
}
