package assemble

import (
	"regexp"
	"slices"

	"github.com/assay-chaos/assay/harness/driver"
)

// clusterEnabled matches the option of Redis Cluster in a command or a configuration file, outside comments.
var clusterEnabled = regexp.MustCompile(`(?im)^([^#\n]*--|\s*)cluster-enabled[ \t"']+yes\b`)

// inferTopology selects Redis Cluster if the texts of the roles enable it and the driver has no topology.
// Asking the nodes would be too late, because faults are planned before they start.
func (a *assembler) inferTopology(texts []string, info *driver.Info) {
	d := a.system.Driver.Redis
	if d == nil || d.Topology != "" || !slices.ContainsFunc(texts, clusterEnabled.MatchString) {
		return
	}
	inferred := *d
	inferred.Topology = "cluster"
	if described, err := inferred.Describe(); err == nil { // other options may exclude it
		*d, *info = inferred, described
	}
}
