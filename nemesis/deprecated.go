package nemesis

import (
	"github.com/assay-chaos/assay/harness"
)

// Cuts returns the links that the partition cuts.
//
// Deprecated: Use p.Links.
func (p *Partition) Cuts() []harness.Link { return p.Links }
