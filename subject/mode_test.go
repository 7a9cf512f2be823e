package subject

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnOptionThatVariesPerOperationIsNotConfigured(t *testing.T) {
	s := Subject{Options: []Option{{Name: "reads", Values: []string{"local", PerOperation}}, {Name: "hz"}}}
	const with = "reads=per-operation,hz=per-operation"
	require.Equal(t, map[string][]string{"reads": {"local", ""}}, s.Modes(with))
	_, options, err := s.with(with)
	require.NoError(t, err)
	require.Equal(t, map[string]string{"hz": PerOperation}, options, "Configure rejects it")
	require.Empty(t, s.Modes("reads=local"))
}
