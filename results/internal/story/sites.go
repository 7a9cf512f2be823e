package story

import (
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// mostStorySites is how many crashes at sites a summary names.
const mostStorySites = 6

// siteCrashes is the sentence about the sites at which faults have crashed nodes, if there are any.
func siteCrashes(a *harness.Account) []string {
	if a == nil {
		return nil
	}
	var crashes []string
	for _, p := range a.Planned {
		if p.Traits.Any(harness.AtSite) && p.ID != nil && len(p.Nodes) > 0 {
			crashes = append(crashes, textfmt.Printable(p.Kind+" "+p.Detail))
		}
	}
	if more := len(crashes) - mostStorySites; more > 0 {
		crashes = append(crashes[:mostStorySites], "and "+textfmt.Count(more)+" more")
	}
	if crashes == nil {
		return nil
	}
	return []string{"Crashes at sites: " + strings.Join(crashes, "; ") + "."}
}
