package sim

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestConfigErrors(t *testing.T) {
	sys := echoSystem()
	for name, c := range map[string]struct {
		cfg  Config
		want string
	}{
		"no system":    {Config{Nodes: 3}, "Config.System"},
		"no nodes":     {Config{System: sys}, "Config.Nodes is 0"},
		"probability":  {Config{System: sys, Nodes: 3, Net: NetConfig{Loss: 1.5}}, "Net.Loss is 1.5"},
		"not a number": {Config{System: sys, Nodes: 3, Net: NetConfig{Duplicate: math.NaN()}}, "Net.Duplicate"},
		"reorder":      {Config{System: sys, Nodes: 3, Net: NetConfig{Reorder: 0.5}}, "needs InOrder"},
		"percentile":   {Config{System: sys, Nodes: 3, Net: NetConfig{Latency: Latency{Median: 2, P99: 1}}}, "P99 1ns is below Median 2ns"},
		"negative":     {Config{System: sys, Nodes: 3, Boot: Latency{Median: -1}}, "Config.Boot"},
		"min":          {Config{System: sys, Nodes: 3, Boot: Latency{Min: 2, Median: 2, P99: 4}}, "Median must be above Min"},
		"max":          {Config{System: sys, Nodes: 3, Disk: DiskConfig{Sync: Latency{Median: 2, Max: 1}}}, "Config.Disk.Sync: Max"},
		"link":         {Config{System: sys, Nodes: 3, Net: NetConfig{Links: make([]LinkLatency, 1)}}, "Links[0]: link 0→0"},
	} {
		_, err := New(c.cfg)
		require.ErrorContains(t, err, c.want, name)
	}
}
