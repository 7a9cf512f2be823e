package story

import (
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// roles returns the line that says which node has which role, if the system has several.
func roles(a *harness.Account) []string {
	if a == nil || len(a.Roles) < 2 {
		return nil
	}
	var parts []string
	for _, role := range a.Roles {
		if len(role.Nodes) == 0 {
			continue
		}
		part := textfmt.Printable(role.Name) + " on " + nodesText(role.Nodes)
		if role.NoClients {
			part += " (no clients)"
		}
		parts = append(parts, part)
	}
	if parts == nil {
		return nil
	}
	return []string{"Roles: " + strings.Join(parts, "; ") + "."}
}
