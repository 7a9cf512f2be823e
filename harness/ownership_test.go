package harness

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// Each character is a member's state of a key with three replicas: x present, . absent, ~ elsewhere, ? unread.
func TestInferOwnership(t *testing.T) {
	rows := func(states string) (all [][]Replica) {
		for _, s := range states {
			row := []Replica{{Present: s == 'x', Elsewhere: s == '~'}}
			if s == '?' {
				row = nil
			}
			all = append(all, row)
		}
		return all
	}
	for given, want := range map[string]string{
		"xxx..": "xxx~~", "xx...": "xx...", ".....": ".....", "xx?..": "xx?~~", "x?...": "x?...", "?????": "?????",
		"xxx.~": "xxx.~", "xx.": "xx.",
	} {
		members := rows(given)
		new(ownership).infer(members, 3)
		assert.Equal(t, rows(want), members, given)
	}
}
