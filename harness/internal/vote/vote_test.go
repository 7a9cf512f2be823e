package vote

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCount(t *testing.T) {
	byID := func(own, leader string) Answer { return Answer{IDs: &IDs{own, leader}} }
	abstains := Answer{Err: errors.New("does not lead")}
	for name, tc := range map[string]struct {
		answers []Answer
		want    []int
	}{
		"only the leader knows": {[]Answer{abstains, {Leader: 1}, abstains}, []int{1}},
		"two claim to lead":     {[]Answer{{Leader: 0}, {Leader: 1}, abstains}, nil},
		"most know of none":     {[]Answer{{Leader: 0}, {Leader: -1}, {Leader: -1}}, nil},
		"deposed leader":        {[]Answer{byID("a", "a"), byID("b", "c"), byID("c", "c")}, []int{2}},
		"election":              {[]Answer{byID("a", "a"), byID("b", "0"), byID("c", "")}, nil},
		"the leader is down":    {[]Answer{abstains, byID("b", "a"), byID("c", "a")}, nil},
		"the leader resigned":   {[]Answer{byID("a", ""), byID("b", "a"), byID("c", "a")}, nil},
		"empty identifiers":     {[]Answer{byID("", "")}, nil},
		"equal identifiers":     {[]Answer{byID("a", "a"), byID("a", "a")}, []int{0, 1}},
	} {
		elected, _ := Count(tc.answers)
		assert.Equal(t, tc.want, elected, name)
	}
}
