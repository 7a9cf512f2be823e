package sut_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

// The clients of this variation share memory, which programs cannot.
func TestEmptyValuesAreRefusedForPrograms(t *testing.T) {
	s := experiment.Default(sut.Subject(), experiment.Program)
	s.Setting = "abd"
	s.With = "empty-values"
	require.ErrorContains(t, s.Validate(), "only to the sim world")
}
