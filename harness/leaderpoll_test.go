package harness

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCountVotes(t *testing.T) {
	byID := func(own, leader string) leaderAnswer { return newLeaderAnswer(-1, LeaderIDs{own, leader}) }
	abstains := leaderAnswer{err: errors.New("does not lead")}
	for name, tc := range map[string]struct {
		answers []leaderAnswer
		want    []int
	}{
		"only the leader knows": {[]leaderAnswer{abstains, {leader: 1}, abstains}, []int{1}},
		"two claim to lead":     {[]leaderAnswer{{leader: 0}, {leader: 1}, abstains}, nil},
		"most know of none":     {[]leaderAnswer{{leader: 0}, {leader: -1}, {leader: -1}}, nil},
		"deposed leader":        {[]leaderAnswer{byID("a", "a"), byID("b", "c"), byID("c", "c")}, []int{2}},
		"election":              {[]leaderAnswer{byID("a", "a"), byID("b", "0"), byID("c", "")}, nil},
		"the leader is down":    {[]leaderAnswer{abstains, byID("b", "a"), byID("c", "a")}, nil},
		"the leader resigned":   {[]leaderAnswer{byID("a", ""), byID("b", "a"), byID("c", "a")}, nil},
		"empty identifiers":     {[]leaderAnswer{byID("", "")}, nil},
		"equal identifiers":     {[]leaderAnswer{byID("a", "a"), byID("a", "a")}, []int{0, 1}},
	} {
		elected, _ := countVotes(tc.answers)
		assert.Equal(t, tc.want, elected, name)
	}
}

// ledByIDs is a system with a fixed answer for each node.
type ledByIDs struct {
	System
	answers []LeaderIDs
}

func (s ledByIDs) Leader(_ context.Context, _ World, node int) (int, error) {
	return -1, s.answers[node]
}

func TestUninformedNodesDoNotOutvoteANewLeader(t *testing.T) {
	system := informed{ledByIDs{answers: []LeaderIDs{{"a", ""}, {"b", "b"}, {"c", ""}}}}
	var answers []leaderAnswer
	for node := range 3 {
		answers = append(answers, newLeaderAnswer(system.Leader(t.Context(), nil, node)))
	}
	elected, _ := countVotes(answers)
	assert.Equal(t, []int{1}, elected)
}
