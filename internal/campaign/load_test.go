package campaign

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func TestOnlyABufferingSettingKeepsTheFullLoad(t *testing.T) {
	store := sut.Subject()
	for _, name := range store.Names() {
		s, _ := Defaults(store, experiment.Docker)
		s.Setting = name
		full := s.Rate
		LightenLoad(&s, nil)
		require.Equal(t, name == "abd-nofsync", s.Rate == full, name)
	}
}
