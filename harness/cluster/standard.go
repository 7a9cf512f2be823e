package cluster

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/cluster/internal/standard"
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/redis"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/base/sources"
)

// WithStandardClients returns the system with a client program that is the same for all tests, so that editing a test
// needs no new build. It returns nil if the clients need code of the running program.
func (s programs) WithStandardClients() harness.System {
	spec := s.spec
	hasSteps := spec.Setup != nil || spec.Leader != nil || len(spec.Actions)+len(spec.States) > 0 ||
		slices.ContainsFunc(spec.Roles, func(r Role) bool { return r.Ready != nil || r.Upgrade != nil })
	if hasSteps || spec.Clients.Package != "" {
		return nil
	}
	view := standard.View{Name: spec.Name}
	switch d := spec.Driver.(type) {
	case http.Driver:
		if d.Protocol != nil {
			return nil
		}
		view.HTTP = &d
	case redis.Driver:
		view.Redis = &d
	default:
		return nil
	}
	for _, r := range spec.Roles {
		view.Roles = append(view.Roles, standard.Role{
			Name: r.Name, Count: r.Count, Scales: r.Scales, NoClients: r.NoClients,
			Ports: r.Container.Ports, Hostname: r.Container.Hostname, Aliases: r.Container.Aliases,
		})
	}
	spec.Clients = program.Program{Package: sources.Module + "/harness/cluster/assay-clients"}
	spec.ClientsEnv = append(slices.Clip(spec.ClientsEnv), view.Env())
	return withAbilities(&system{spec: spec, info: s.info}, true)
}
