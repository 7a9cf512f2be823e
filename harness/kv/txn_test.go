package kv_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
)

func TestApply(t *testing.T) {
	for _, c := range []struct {
		before, after string
		want          harness.Mop
	}{
		{"", "", harness.Mop{F: history.Read, Value: history.Nil}},
		{"3", "3", harness.Mop{F: history.Read, Value: 3}},
		{"?", "?", harness.Mop{F: history.Read, Value: history.Garbage}},
		{"3", "0", harness.Mop{F: history.Write}},
		{"", "[0]", harness.Mop{F: history.Append}},
		{"[3]", "[3,0]", harness.Mop{F: history.Append}},
		{"?", "?", harness.Mop{F: history.Append}},
		{"[3]", "[3]", harness.Mop{F: history.ReadAll, List: history.List{3}}},
		{"?", "?", harness.Mop{F: history.ReadAll, List: history.List{history.Garbage}}},
	} {
		m := harness.Mop{F: c.want.F}
		require.Equal(t, c.after, kv.Apply(&m, c.before))
		require.Equal(t, c.want, m)
	}
}
