package harness

import (
	"testing"
	"unicode"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

type declaringWorld struct {
	World
	system declaringSystem
}

func (w declaringWorld) System() System { return w.system }

type declaringSystem struct {
	System
	failover bool
}

func (s declaringSystem) ClientsFailOver() bool { return s.failover }

func TestDeadAnswers(t *testing.T) {
	var inspections inspectionLog
	kill := history.Fault{Kind: "kill", Nodes: []int{1},
		Effect: history.Proof{OK: true, At: 10}, InForce: history.Proof{OK: true, At: 20}}
	find := func(failover bool, change func(read, write *history.Op)) []DeadAnswer {
		read := history.Op{F: history.Read, Node: 1, Call: 11, Return: 12, Outcome: history.OK}
		write := read
		write.F = history.Write
		change(&read, &write)
		h := &history.History{Faults: []history.Fault{kill}}
		for range 5 {
			h.Ops = append(h.Ops, read, write)
		}
		return deadAnswers(declaringWorld{system: declaringSystem{failover: failover}}, h, nil, &inspections)
	}
	served := func(_, _ *history.Op) {}
	require.Equal(t, []DeadAnswer{{Node: 1, Operations: 10}}, find(false, served))
	require.Empty(t, find(true, served), "declared failover")
	require.Empty(t, find(false, func(_, w *history.Op) { w.ServedBy(0) }), "reported server")
	require.Empty(t, find(false, func(_, w *history.Op) { w.Outcome = history.Fail }), "cached reads")
	require.Empty(t, find(false, func(r, _ *history.Op) { r.Outcome = history.Fail }), "writes go to a primary")
	require.Empty(t, find(false, func(r, w *history.Op) { r.Return, w.Return = 21, 21 }), "served after the restart")

	inspections.add(1, period{9, 12}, []Replica{{Present: true}})
	inspections.add(1, period{11, 12}, []Replica{{Elsewhere: true}})
	inspections.add(1, period{11, 12}, []Replica{{Present: true}})
	require.Equal(t, []DeadAnswer{{Node: 1, Inspections: 1}}, find(true, served))

	kill.InForce.OK = false
	require.Empty(t, find(false, served), "unverified kill")
}

func TestRoutingByKeyIsNoDeadAnswer(t *testing.T) {
	// Each letter is a write to that key by a client of the killed node. A capital letter is not answered in time.
	for writes, routed := range map[string]bool{
		"aBaaBaaa":   true,
		"abCabab":    true,
		"abababab":   false,
		"aBbAaCabab": false, // errors on any key
		"CDababab":   false, // an election
		"abababCa":   false, // in flight when the downtime ends
	} {
		for name, miss := range map[string]func(*history.Op){
			"refused": func(o *history.Op) { o.Outcome = history.Fail },
			"delayed": func(o *history.Op) { o.Return = 101 },
		} {
			h := &history.History{Faults: []history.Fault{{Kind: "kill", Nodes: []int{0},
				Effect: history.Proof{OK: true}, InForce: history.Proof{OK: true, At: 100}}}}
			for i, key := range writes {
				at := int64(i + 1)
				o := history.Op{F: history.Write, Key: unicode.ToLower(key), Call: at, Return: at, Outcome: history.OK}
				if unicode.IsUpper(key) {
					miss(&o)
				}
				h.Ops = append(h.Ops, o)
			}
			found := deadAnswers(declaringWorld{}, h, nil, new(inspectionLog))
			require.Equal(t, routed, found == nil, "%s, %s", writes, name)
		}
	}
}

func TestPausesStopProcessesExceptAtFailpoints(t *testing.T) {
	pause := history.Fault{Kind: "pause"}
	for variant, stops := range map[string]bool{"": true, "sigstop": true, "failpoint": false} {
		a := &Account{Planned: []PlannedFault{{ID: &pause.ID, Variant: variant, Traits: Pauses}}}
		require.Equal(t, stops, stopsProcesses(a, &pause), variant)
	}
}
