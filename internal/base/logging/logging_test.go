package logging

import (
	"bytes"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLogger(t *testing.T) {
	var b bytes.Buffer
	c := Config{JSON: true, Level: slog.LevelWarn}
	log := c.Logger(&b)
	log.Info("not this")
	log.Warn("this", "node", 1)
	require.Contains(t, b.String(), `"msg":"this","node":1}`)
	require.NotContains(t, b.String(), "not this")
	b.Reset()
	log = new(Config).Logger(&b)
	log.Info("that")
	require.Contains(t, b.String(), `level=INFO msg=that`)
}
