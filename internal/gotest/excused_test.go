package gotest

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

// What is to be done about a mistake is said with flags that go test has.
func TestAdvice(t *testing.T) {
	err := errors.New("leave disk:slow out of --nemesis, or take --setting abd")
	require.Equal(t, "leave disk:slow out of -assay.nemesis, or take -assay.setting abd", advice(err))
}
