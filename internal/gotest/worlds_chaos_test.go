//go:build chaos

package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTaggedFileIsRecognized(t *testing.T) { require.True(t, callerIsTagged()) }
