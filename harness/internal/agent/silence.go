package agent

import (
	"net/netip"
	"time"
)

// OpSilence has the host drop all that some nodes send: [SilenceArgs] → nil.
const OpSilence = "silence"

// SilenceArgs says whose packets are dropped, and for how long at most.
type SilenceArgs struct {
	Nodes []netip.Addr  `json:"nodes"`
	Lease time.Duration `json:"lease"` // 0: no longer
}
