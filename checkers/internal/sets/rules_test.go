package sets_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// script returns consecutive operations on the element 7, the ith at the time 10 × i. Each word has a process, a node, and
// + for an add, - for a remove, y for a read that lists the element or n for one that lacks it. A final ? makes the
// outcome unknown. ending has a y or an n for each replica.
func script(words, ending string) checkers.Input {
	h := &history.History{Keys: []string{"k"}, Lists: []history.List{{}, {7}}}
	for i, word := range strings.Fields(words) {
		o := history.Op{
			Process: int32(word[0] - 'a'), Node: int16(word[1] - '0'),
			Call: int64(10 * i), Return: int64(10*i + 5), Outcome: history.OK, Out: history.Nil,
		}
		switch word[2] {
		case '+':
			o.F, o.Arg = history.Add, 7
		case '-':
			o.F, o.Arg = history.Remove, 7
		default:
			o.F, o.Out = history.ReadAll, history.Value(strings.IndexByte("ny", word[2]))
		}
		if strings.HasSuffix(word, "?") {
			o.Outcome = history.Info
		}
		h.Ops = append(h.Ops, o)
	}

	in := checkers.Input{History: h}
	for _, letter := range ending {
		values := h.Lists[strings.IndexRune("ny", letter)]
		in.Replicas = append(in.Replicas, []harness.Replica{{Present: len(values) > 0, Values: values}})
	}
	return in
}

// A change adjusts the input of a test.
type change func(*checkers.Input)

func tokens(in *checkers.Input) { in.Account = &harness.Account{SessionTokens: true} }

func fault(kind string, node int, at int64) change {
	return func(in *checkers.Input) {
		in.History.Faults = []history.Fault{{Kind: kind, Nodes: []int{node}, Start: at, End: at + 1}}
	}
}

// partition separates the nodes 0 and 1 between two times.
func partition(from, until int64) change {
	return func(in *checkers.Input) {
		cut := &history.Partition{Among: []int{0, 1}, Links: []history.Link{{From: 0, To: 1}, {From: 1, To: 0}}}
		in.History.Faults = []history.Fault{{
			Kind: "partition", Partition: cut, Start: from, End: until,
			Effect: history.Proof{OK: true, At: from}, InForce: history.Proof{OK: true, At: until},
		}}
	}
}

func unverified(in *checkers.Input) { in.History.Faults[0].InForce = history.Proof{} }

func thirdNode(in *checkers.Input) { in.Account = &harness.Account{Nodes: 3} }

func TestRules(t *testing.T) {
	const held, broken, unknown = checkers.Held, checkers.Broken, checkers.Unknown
	type test struct {
		name, words, ending string
		want                checkers.Verdict
		changes             []change
	}
	cut := partition(-1, 100)
	for claim, tests := range map[checkers.Claim][]test{
		checkers.NoLostWrites: {
			{"a removal is undone everywhere", "a0+ b1y b1-", "yy", broken, nil},
			{"a removal is on one replica", "a0+ b1y b1-", "yn", held, nil},
			{"the remover had not read the element", "a0+ b1-", "yy", unknown, nil},
			{"the remover moved", "a0+ b0y b1-", "yy", unknown, nil},
			{"the remover moved with a token", "a0+ b0y b1-", "yy", broken, []change{tokens}},
			{"the remover's node restarted", "a0+ b1y b1-", "yy", unknown, []change{fault("kill", 1, 17)}},
			{"a different node restarted", "a0+ b1y b1-", "yy", broken, []change{fault("kill", 0, 17)}},
			{"an add may come late", "c0+? a0+ a0-", "yy", unknown, nil},
			{"a second removal may rest on a stale read", "a0+ b1y b1- a0+ b1y b1-", "yy", unknown, nil},
			{"a token excludes the stale read", "a0+ b1y b1- a0+ b1y b1-", "yy", broken, []change{tokens}},
		},
		checkers.NoLostElements: {
			{"an element is added again and lost", "a0+ a0- a0+ a0y", "nn", broken, nil},
			{"an element is added again and stays", "a0+ a0- a0+ a0y", "yy", held, nil},
			{"a clock jumped", "a0+ a0- a0+ a0y", "nn", unknown, []change{fault("clock", 0, 17)}},
			{"an earlier remove may win", "b1- a0+ a0y", "nn", unknown, nil},
		},
		checkers.NoResurrections: {
			{"the node had acknowledged the add", "a0+ b0- b0n b0y", "", broken, nil},
			{"the add arrives after the remove", "a0+ b1- b1n b1y", "", unknown, nil},
			{"a third client sees the element vanish", "a0+ c2y b1- c2n c2y", "", broken, nil},
		},
		checkers.AddWins: {
			{"the add survives", "a0+ b1-", "yy", held, []change{cut}},
			{"the add is dropped at its node", "a0+ b1-", "ny", broken, []change{cut}},
			{"the add has not reached the other node", "a0+ b1-", "yn", held, []change{cut}},
			{"the add follows the remove", "b1- a0+", "nn", broken, nil},
			{"the remove may come late", "b1-? a0+", "nn", unknown, nil},
			{"there is no partition", "a0+ b1-", "nn", unknown, nil},
			{"the add precedes the partition", "a0+ b1-", "nn", unknown, []change{partition(2, 100)}},
			{"the remove outlasts the partition", "a0+ b1-", "nn", unknown, []change{partition(-1, 12)}},
			{"the partition may have ended", "a0+ b1-", "nn", unknown, []change{cut, unverified}},
			{"a third node may relay", "a0+ b1-", "nn", unknown, []change{cut, thirdNode}},
			{"the remover crossed the partition", "a0+ b0y b1-", "nn", unknown, []change{cut}},
			{"the element crossed the partition", "a0+ c1y b1-", "nn", unknown, []change{cut}},
		},
	} {
		for _, test := range tests {
			t.Run(fmt.Sprintf("%s/%s", claim, test.name), func(t *testing.T) {
				in := script(test.words, test.ending)
				for _, change := range test.changes {
					change(&in)
				}
				r := checkers.Check(in, []checkers.Claim{claim}, checkers.Budget{}, options)[0]
				require.Equal(t, test.want, r.Verdict, r.Reason)
			})
		}
	}
}

func TestStepsIncludeTheRemoves(t *testing.T) {
	for _, test := range []struct {
		claim         checkers.Claim
		words, ending string
		want          []int
	}{
		{checkers.NoLostWrites, "a0+ c0y b1y b1-", "yy", []int{0, 2, 3}},
		{checkers.NoLostElements, "a0+ a0- a0+", "nn", []int{1, 2}},
		{checkers.AddWins, "a0+ b1- a0+", "nn", []int{1, 2}},
		{checkers.Converges, "a0+ a0- a0+ b1y b1-", "yn", []int{2, 4}},
		{checkers.Linearizable, "a0+ a0- a0+ b1y b1- b1n b1y", "", []int{2, 4, 6}},
	} {
		in := script(test.words, test.ending)
		in.Settled = -1
		results := checkers.Check(in, []checkers.Claim{test.claim}, checkers.Budget{}, options)
		options.Minimize(in, results, checkers.MinimizeOptions{})
		require.Equal(t, test.want, results[0].Minimal, "%s: %s", test.claim, results[0].Reason)
	}
}
