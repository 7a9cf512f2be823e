package linear

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// alteration is one change to the conditions of the zone decision.
type alteration struct {
	noReadBeforeWrite, atOnceBeforeWrite bool
	noForward, atOnceForward             bool
	noBackward, atOnceBackward           bool
	noInitial, initialAtFirstCall        bool
	infoEnds, infoDropped                bool
	failedKept, infoReadsNil             bool
}

// restated is the zone decision in other words, plain and quadratic, with every
// condition open to alteration.
func restated(ops []history.Op, a alteration) verdict.Verdict {
	type zone struct{ f, s, call int64 }
	all := make(map[history.Value]*zone)
	if !a.noInitial {
		z := &zone{f: view.Beginning, s: view.Beginning, call: view.Beginning}
		if a.initialAtFirstCall {
			z.f = ops[0].Call
			z.s, z.call = z.f, z.f
		}
		all[history.Nil] = z
	}
	for _, o := range ops {
		if o.F != history.Write || o.Outcome == history.Fail && !a.failedKept || o.Outcome == history.Info && a.infoDropped {
			continue
		}
		z := &zone{f: o.End(), s: o.Call, call: o.Call}
		if o.Outcome == history.Info && a.infoEnds {
			z.f = o.Call + 3
		}
		all[o.Arg] = z
	}
	for _, o := range ops {
		if o.F != history.Read || o.Outcome == history.Fail || o.Outcome == history.Info && !a.infoReadsNil {
			continue
		}
		z := all[o.Out]
		if z == nil {
			if a.noInitial && o.Out == history.Nil {
				continue
			}
			return verdict.Broken
		}
		if !a.noReadBeforeWrite && (o.Return < z.call || a.atOnceBeforeWrite && o.Return == z.call) {
			return verdict.Broken
		}
		z.f, z.s = min(z.f, o.Return), max(z.s, o.Call)
	}
	for v, x := range all {
		for w, y := range all {
			if v == w || x.f >= x.s {
				continue
			}
			apart := max(x.f, y.f) - min(x.s, y.s) // below 0: both are in force at one time
			switch {
			case y.f < y.s:
				if !a.noForward && (max(x.f, y.f) < min(x.s, y.s) || a.atOnceForward && apart == 0) {
					return verdict.Broken
				}
			case !a.noBackward && (x.f < y.s && y.f < x.s || a.atOnceBackward && x.f <= y.s && y.f <= x.s):
				return verdict.Broken
			}
		}
	}
	return verdict.Held
}

// Every condition of the zone decision is needed, and the random histories that
// the decisions are compared on notice the lack of each.
func TestEveryConditionIsNeeded(t *testing.T) {
	altered := map[string]alteration{
		"reads before their write let through":         {noReadBeforeWrite: true},
		"read and write compared with <=":              {atOnceBeforeWrite: true},
		"forward zones not compared":                   {noForward: true},
		"forward zones compared with <=":               {atOnceForward: true},
		"backward zones not looked at":                 {noBackward: true},
		"backward zones compared with <=":              {atOnceBackward: true},
		"no cluster for the initial value":             {noInitial: true},
		"initial value written at the first call":      {initialAtFirstCall: true},
		"a write of unknown outcome ends":              {infoEnds: true},
		"writes of unknown outcome dropped, also read": {infoDropped: true},
		"failed writes kept":                           {failedKept: true},
		"reads of unknown outcome kept, as of nil":     {infoReadsNil: true},
	}
	wrong := make(map[string]int)
	r := checktest.Small{Rand: rand.New(rand.NewPCG(51, 1)), MaxOps: 10}
	for range 10_000 {
		ops := r.History()
		want := checktest.VerdictOf(checktest.Oracle(ops, verdict.Options{}))
		require.Equal(t, want, restated(ops, alteration{}), checktest.Notation(ops))
		for name, a := range altered {
			if restated(ops, a) != want {
				wrong[name]++
			}
		}
	}
	for name := range altered {
		require.Greater(t, wrong[name], 10, "%s: not noticed", name)
	}
}
