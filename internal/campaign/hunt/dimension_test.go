package hunt

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func TestEveryVariationAndDiskErrorIsDrawn(t *testing.T) {
	drawn := map[string]bool{}
	for _, s := range drawnFrom(t, swarmOf(t, "causal-siblings", ""), 200) {
		for name := range strings.SplitSeq(s.With, ",") {
			drawn[name] = true
		}
		for _, fault := range []string{"disk:eio", "disk:full"} {
			drawn[fault] = drawn[fault] || strings.Contains(s.Nemesis, fault)
		}
	}
	for _, name := range append(sut.Subject().VariationNames(), "", "disk:eio", "disk:full") {
		require.True(t, drawn[name], "%q is never drawn", name)
	}
}

func TestVariationsThatDoNotApplyAreNotCombined(t *testing.T) {
	s := Usual(sut.Subject(), experiment.Program).Base
	s.Setting = "caspaxos"
	all := strings.Join(variations(&s), " ")
	require.Contains(t, all, "binary-values,keyspaces")
	require.NotRegexp(t, "empty-values|mixed-contexts|smaller|collect", all)
}
