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

func TestEveryParameterSetsTheFieldOfItsFlag(t *testing.T) {
	for _, p := range parameters {
		var want, got experiment.Spec
		flag := catalogue.FlagsOf(&want).Lookup(p.flag).Value
		text := map[string]string{"bool": "true", "int": "7", "float64": "0.25", "duration": "3s", "string": "a,b=1"}[flag.Type()]
		require.NoError(t, flag.Set(text))
		v, err := p.parse(text)
		require.NoError(t, err)
		require.False(t, v.isSetIn(&got), p.flag)
		v.applyTo(&got)
		require.True(t, v.isSetIn(&got), p.flag)
		require.Equal(t, want, got, p.flag)
	}
}
