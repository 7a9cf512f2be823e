package hunt

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/catalogue"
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
	all := fmt.Sprint(variationLists(&s))
	require.Contains(t, all, "binary-values,keyspaces")
	require.NotRegexp(t, "empty-values|mixed-contexts|smaller|collect", all)
}

func TestEveryCandidateIsValid(t *testing.T) {
	w := swarmOf(t, "abd", "")
	for _, p := range parameters {
		for _, c := range []candidates{p.machines, p.programs, p.realTime} {
			for _, v := range c.values(w, p.flag) {
				s := w.base
				require.NoError(t, catalogue.SetFlag(&s, v.flag, v.text))
				require.True(t, v.isSetIn(&s), v)
			}
		}
	}
	require.False(t, value{"keys", "999"}.isSetIn(&w.base))
}
