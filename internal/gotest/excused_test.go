package gotest

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

// Few runs may test too little, and none may leave a claim undecided for another reason.
func TestExcused(t *testing.T) {
	require.True(t, excused(1, 1, 20))
	require.False(t, excused(2, 2, 20), "too many")
	require.False(t, excused(1, 1, 19), "one of few")
	require.False(t, excused(2, 1, 40), "one was tested, and tells nothing")
}

// What is to be done about a mistake is said with flags that go test has.
func TestAdvice(t *testing.T) {
	err := errors.New("leave disk:slow out of --nemesis, or take --setting abd")
	require.Equal(t, "leave disk:slow out of -assay.nemesis, or take -assay.setting abd", advice(err))
}
