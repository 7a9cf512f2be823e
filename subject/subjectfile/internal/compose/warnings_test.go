//go:build !wasip1

package compose

import (
	"strings"
	"testing"

	"github.com/sirupsen/logrus"
	"github.com/stretchr/testify/require"
)

func TestUnsetVariableIsReportedOnce(t *testing.T) {
	logger := logrus.StandardLogger()
	formatter := logger.Formatter
	var printed strings.Builder
	defer logger.SetOutput(logger.Out)
	logger.SetOutput(&printed)

	path := write(t, "compose.yaml", `services:
  db:
    image: db
    environment: {A: $ASSAY_UNSET, B: "${ASSAY_UNSET}", C: "${ASSAY_OTHER:-${ASSAY_UNSET}}"}
`, ".env", "D=$ASSAY_UNSET\nE=$PATH\n")
	_, err := Load(t.Context(), path, nil)
	require.NoError(t, err)

	want := "assay: " + path + `: The "ASSAY_UNSET" variable is not set. Defaulting to a blank string.` + "\n"
	require.Equal(t, want, printed.String())
	require.Same(t, formatter, logger.Formatter)
}
