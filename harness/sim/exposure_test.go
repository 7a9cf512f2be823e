package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// replicated is a system whose first nodes are the replicas of all keys, and stay in these states. A
// request is its key, and all replicas were heard for each answer.
type replicated struct {
	System
	states []CopyState
}

func (replicated) Classify(msg any) (key, kind string) { return fmt.Sprint(msg), "request" }

func (s replicated) Spread(_ *World, _ int, _ string, _ any, copies []Copy) (Spread, bool) {
	for node, state := range s.states {
		copies = append(copies, Copy{node, state})
	}
	return Spread{len(copies), copies}, true
}

func TestExposures(t *testing.T) {
	// Node 4 is asked, and is no replica. Node 5 is down.
	for name, c := range map[string]struct {
		states []CopyState
		want   string // the name, the holders, those that have not synced and the others
	}{
		"a majority":                 {[]CopyState{Synced, Synced, Stale}, ""},
		"half, which any read meets": {[]CopyState{Synced, Synced, Stale, Stale}, ""},
		"one has it":                 {[]CopyState{Stale, Unsynced, Stale}, "copies:1 of 3 written when told [1 4] [] [0 2 3]"},
		"one has synced it":          {[]CopyState{Synced, Unsynced, Stale}, "copies:1 of 3 synced when told [0 4] [1] [2 3]"},
		"half have it":               {[]CopyState{Synced, Unsynced, Stale, Stale}, "copies:1 of 4 synced when told [0 4] [1] [2 3]"},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := still()
			cfg.System, cfg.Nodes, cfg.Reach = replicated{echoSystem(), c.states}, 6, true
			w := newWorld(t, cfg)
			require.NoError(t, w.Kill(bg, 5, time.Hour))
			ask := func(key string) int {
				_, err := w.Call(bg, 4, key)
				require.NoError(t, err)
				return len(w.Exposures())
			}
			if ask("a"); c.want == "" {
				require.Empty(t, w.Exposures())
				return
			}
			x := w.Exposures()[0]
			require.Equal(t, c.want, fmt.Sprint(x.Name, " ", x.Holders, x.Unsynced, x.Others))
			require.Equal(t, "a", x.Key)
			require.Equal(t, 1, ask("b"), "one name comes twice within the gap")
			pass(t, w, time.Duration(exposureGap))
			require.Equal(t, 2, ask("c"), "a name comes only once")
		})
	}
}

type panicky struct{ replicated }

func (panicky) Spread(*World, int, string, any, []Copy) (Spread, bool) { panic("a slip") }

type unclassified struct{ System }

func (unclassified) Spread(*World, int, string, any, []Copy) (Spread, bool) { return Spread{}, false }

// Guidance must not get a node accused, nor be left out in silence.
func TestWrongReplicatorFailsTheRun(t *testing.T) {
	for says, system := range map[string]System{
		"Spread of sim.panicky panicked: a slip": panicky{replicated{System: echoSystem()}},
		"an unknown node or state":               replicated{echoSystem(), []CopyState{Stale + 1}},
		"add a Classify method":                  unclassified{echoSystem()},
	} {
		cfg := still()
		cfg.System, cfg.Nodes, cfg.Reach = system, 1, true
		w, err := New(cfg)
		if err == nil {
			_, err = w.Call(bg, 0, "a")
			crashes, err := w.Crashes(bg)
			require.NoError(t, err)
			require.Empty(t, crashes)
		}
		require.ErrorContains(t, err, says)
	}
}
