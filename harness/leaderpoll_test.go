package harness

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCountVotes(t *testing.T) {
	byID := func(own, leader string) leaderAnswer { return leaderAnswer{err: LeaderIDs{own, leader}} }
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
