package rundir

import "github.com/assay-chaos/assay/nemesis"

// FaultList parses the plan's Nemesis.
func (p *Plan) FaultList() ([]nemesis.Spec, error) { return nemesis.Parse(p.Nemesis) }
