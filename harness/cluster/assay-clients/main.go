//go:build wasip1

// Command assay-clients runs the clients of a cluster with a built-in driver in the program world. assay builds it
// for wasip1 and starts it.
package main

import (
	"log"

	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/harness/cluster/internal/standard"
	"github.com/assay-chaos/assay/harness/docker"
)

func main() {
	if err := serve(); err != nil {
		log.Fatal(err)
	}
}

func serve() error {
	view, err := standard.FromEnv()
	if err != nil {
		return err
	}
	spec := cluster.Spec{Name: view.Name}
	if view.HTTP != nil {
		spec.Driver = *view.HTTP
	} else {
		spec.Driver = *view.Redis
	}
	for _, r := range view.Roles {
		role := cluster.Role{Name: r.Name, Count: r.Count, Scales: r.Scales, NoClients: r.NoClients}
		role.Program.Package = "unused"
		role.Container = docker.Container{Ports: r.Ports, Hostname: r.Hostname, Aliases: r.Aliases}
		spec.Roles = append(spec.Roles, role)
	}
	system, err := cluster.New(spec)
	if err != nil {
		return err
	}
	return docker.ServeWith(system, nil)
}
