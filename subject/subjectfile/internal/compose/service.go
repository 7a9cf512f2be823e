//go:build !wasip1

package compose

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/docker/go-connections/nat"

	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
)

const maxPorts = 100 // each may be published

func (r *reader) convert(s types.ServiceConfig) Service {
	r.checkKeys(s.Name, "", s, serviceKeys, "")
	out := Service{Role: cluster.Role{Name: s.Name, Count: s.GetScale()}}
	out.After, out.Until = r.dependencies(s)
	out.Image = r.image(s)
	out.Container = docker.Container{
		Entrypoint: s.Entrypoint, Cmd: s.Command, Env: r.variables(s.Environment), User: s.User, WorkDir: s.WorkingDir,
		Ports: r.ports(s), StopSignal: s.StopSignal,
	}
	c := &out.Container
	if s.Entrypoint != nil && len(s.Entrypoint) == 0 {
		c.Entrypoint = []string{""} // an engine's way to clear it
	}
	for _, file := range s.EnvFiles {
		r.readEnv(file.Path)
	}
	r.names(s, c)
	r.resources(s, c)
	r.volumes(s, c)
	r.fileObjects(s, c)
	out.Health = healthCommand(s.HealthCheck)
	r.classify(s, &out)
	return out
}

func healthCommand(h *types.HealthCheckConfig) []string {
	switch {
	case h == nil || h.Disable || len(h.Test) < 2 || h.Test[0] == "NONE":
		return nil
	case h.Test[0] == "CMD-SHELL":
		return slices.Concat([]string{"/bin/sh", "-c"}, h.Test[1:])
	}
	return h.Test[1:]
}

// variables converts a service's variables, omitting those without a value.
func (r *reader) variables(from types.MappingWithEquals) (to map[string]string) {
	for name, value := range from {
		if value == nil {
			continue
		}
		if to == nil {
			to = map[string]string{}
		}
		to[name] = *value
		r.noteVariable(name, *value)
	}
	return to
}

// stages maps the conditions of depends_on. It omits service_completed_successfully, which is the default for
// a job.
var stages = map[string]docker.Stage{
	types.ServiceConditionStarted: docker.Started,
	types.ServiceConditionHealthy: docker.Healthy,
}

func (r *reader) dependencies(s types.ServiceConfig) ([]string, map[string]docker.Stage) {
	names, until := slices.Sorted(maps.Keys(s.DependsOn)), map[string]docker.Stage{}
	for _, name := range names {
		until[name] = stages[s.DependsOn[name].Condition]
		if _, active := r.project.Services[name]; !active {
			r.refuse(s.Name, "depends_on", "%s is not an active service: remove the dependency", name)
		}
	}
	return names, until
}

// classify decides whether a service is a job.
func (r *reader) classify(s types.ServiceConfig, out *Service) {
	restart := s.Restart
	if d := s.Deploy; d != nil {
		if out.Job = strings.HasSuffix(d.Mode, "job"); d.RestartPolicy != nil {
			restart = d.RestartPolicy.Condition
		}
	}
	out.MayBeJob = (restart == "no" || restart == "none") && out.Container.Ports == nil && out.Health == nil
	for _, other := range r.project.Services {
		if d, depends := other.DependsOn[s.Name]; depends {
			out.Job, out.MayBeJob = out.Job || d.Condition == types.ServiceConditionCompletedSuccessfully, false
		}
	}
	out.Retry = strings.HasPrefix(restart, "on-failure")
}

func (r *reader) image(s types.ServiceConfig) images.Source {
	b := s.Build
	if b != nil {
		r.checkKeys(s.Name, "build.", *b, buildKeys, buildYourself)
	}
	for _, name := range r.order { // one service often builds the image of several
		if other := r.project.Services[name]; b == nil && other.Image == s.Image {
			b = other.Build
		}
	}
	if b == nil {
		return images.Source{Ref: s.Image, Platform: s.Platform}
	}
	if !filepath.IsAbs(b.Context) {
		r.refuse(s.Name, "build.context",
			"it is not a local directory: run `docker compose build` and name the result with image")
	}
	source := images.Source{
		Dockerfile: b.Dockerfile, Context: b.Context, Args: r.variables(b.Args), Platform: s.Platform,
	}
	if !filepath.IsAbs(source.Dockerfile) {
		source.Dockerfile = filepath.Join(b.Context, b.Dockerfile)
	}
	r.read(source.Dockerfile)
	return source
}

// ports returns the container's TCP ports. Nodes reach each other on all ports anyway.
func (r *reader) ports(s types.ServiceConfig) (ports []int) {
	add := func(protocol string, port int) {
		if (protocol == "" || protocol == "tcp") && len(ports) <= maxPorts && !slices.Contains(ports, port) {
			ports = append(ports, port)
		}
	}
	for _, p := range s.Ports {
		add(p.Protocol, int(p.Target))
	}
	for _, exposed := range s.Expose {
		protocol, numbers := nat.SplitProtoPort(exposed)
		first, last, err := nat.ParsePortRangeToInt(numbers)
		if err != nil || first == 0 {
			r.refuse(s.Name, "expose", "%q is not a port or a range of ports", exposed)
			continue
		}
		for port := first; port <= last; port++ {
			add(protocol, port)
		}
	}
	if len(ports) > maxPorts {
		r.refuse(s.Name, "ports", "there are more than %d: list only those that clients use", maxPorts)
	}
	return ports
}

// names gives the nodes the names that they have on the compose network.
func (r *reader) names(s types.ServiceConfig, c *docker.Container) {
	aliases := []string{s.ContainerName}
	if s.GetScale() > 1 {
		aliases = append(aliases, s.Name, s.Hostname)
	} else {
		c.Hostname = s.Hostname
	}
	for _, network := range slices.Sorted(maps.Keys(s.Networks)) {
		if attachment := s.Networks[network]; attachment != nil {
			r.checkKeys(s.Name, "networks."+network+".", *attachment, attachmentKeys, "")
			aliases = append(aliases, attachment.Aliases...)
		}
		if n := r.project.Networks[network]; n.External {
			r.refuse(s.Name, "networks."+network, "it is external, but a run has its own network: remove `external`")
		}
	}
	for _, name := range r.order {
		for _, link := range r.project.Services[name].Links {
			if target, alias, _ := strings.Cut(link, ":"); target == s.Name {
				aliases = append(aliases, alias)
			}
		}
	}
	prefix := r.project.Name + "-" + s.Name + "-"
	if s.ContainerName == "" && (docker.Container{Hostname: prefix + "100"}).Validate() == nil { // it may be too long
		aliases = append(aliases, prefix+"{number}")
	}
	for _, alias := range aliases {
		if alias != "" && alias != c.Hostname && (alias != s.Name || s.GetScale() > 1) &&
			!slices.Contains(c.Aliases, alias) {
			c.Aliases = append(c.Aliases, alias)
		}
	}
}

func (r *reader) resources(s types.ServiceConfig, c *docker.Container) {
	c.ShmSize, c.Memory, c.CPUs = int64(s.ShmSize), int64(s.MemLimit), cores(s.CPUS)
	if d := s.Deploy; d != nil {
		r.checkKeys(s.Name, "deploy.", *d, deployKeys, "")
		if l := d.Resources.Limits; l != nil {
			c.Memory, c.CPUs = cmp.Or(int64(l.MemoryBytes), c.Memory), cmp.Or(cores(float32(l.NanoCPUs)), c.CPUs)
		}
		if reserved := d.Resources.Reservations; reserved != nil {
			r.checkKeys(s.Name, "deploy.resources.reservations.", *reserved, []string{"cpus", "memory"}, "")
		}
	}
	if s.GetScale() == 0 {
		r.refuse(s.Name, "scale", "it is 0, but the service is selected: use at least 1")
	}
	for name, u := range s.Ulimits {
		if c.Ulimits == nil {
			c.Ulimits = map[string]docker.Ulimit{}
		}
		c.Ulimits[name] = docker.Ulimit{Soft: int64(cmp.Or(u.Single, u.Soft)), Hard: int64(cmp.Or(u.Single, u.Hard))}
	}
	for _, name := range s.CapAdd {
		if name = strings.TrimPrefix(strings.ToUpper(name), "CAP_"); name == "ALL" {
			r.refuse(s.Name, "cap_add", "ALL would let the node undo faults: list the capabilities that it needs")
		}
		c.Capabilities = append(c.Capabilities, name)
	}
	for _, d := range s.Devices {
		if !strings.HasPrefix(d.Source, "/dev/") || d.Target != "" && d.Target != d.Source {
			r.refuse(s.Name, "devices",
				"%q cannot be renamed or requested by class: use the same path in /dev on both sides", d.Source)
		}
		c.Devices = append(c.Devices, d.Source)
	}
	for _, option := range s.SecurityOpt {
		if !strings.HasPrefix(option, "no-new-privileges") {
			r.refuse(s.Name, "security_opt",
				"%q is not supported, because nodes use the engine's default confinement: remove it", option)
		}
	}
}

// cores converts without the error of a float32, so that 0.1 stays 0.1.
func cores(n float32) float64 {
	exact, _ := strconv.ParseFloat(strconv.FormatFloat(float64(n), 'g', -1, 32), 64)
	return exact
}

// checkShared rejects conflicts between services.
func (r *reader) checkShared() {
	for _, source := range slices.Sorted(maps.Keys(r.users)) {
		if users := r.users[source]; len(users) > 1 {
			r.refuse(users[1], "volumes", "%q is shared with %s, but each node has its own disk: "+
				"give each service its own volume, "+
				"and prepare it with the key init in place of a job", source, users[0])
		}
	}
	var first string
	for _, name := range r.order {
		for _, network := range slices.Sorted(maps.Keys(r.project.Services[name].Networks)) {
			if first = cmp.Or(first, network); network != first {
				r.refuse(name, "networks."+network,
					"a run has one network, and the services also use %s: put them all on one", first)
			}
		}
	}
}
