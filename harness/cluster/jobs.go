package cluster

import (
	"errors"
	"slices"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/driver"
)

func (s *system) validateJobs() error {
	for i := range s.spec.Jobs {
		job := &s.spec.Jobs[i]
		err := job.Software.validate()
		switch {
		case s.role(job.Name) != job:
			err = errors.New("a job and another role have this name: rename one")
		case job.count() > 1 || job.Scales || job.Upgrade != nil:
			err = errors.New("a job runs once: remove count, scales and upgrade")
		}
		if err != nil {
			return &RoleError{job.Name, err}
		}
	}
	return nil
}

// Jobs implements [docker.JobSystem].
func (s *system) Jobs(peers []docker.Peer) (jobs []docker.Job, err error) {
	nodes, err := s.layoutOf(peers)
	if err != nil {
		return nil, err
	}
	for _, job := range s.spec.Jobs {
		self := driver.Node{Name: job.Name, Role: job.Name, IP: nodes[0].IP}
		c, err := s.container(len(nodes), append(slices.Clip(nodes), self))
		if err != nil {
			return nil, &RoleError{job.Name, err}
		}
		c.After, c.Until = s.order(&job, nodes)
		jobs = append(jobs, docker.Job{Name: job.Name, Container: c, Retry: job.Retry})
	}
	return jobs, nil
}

// order returns the numbers of the nodes and jobs that a role waits for.
func (s *system) order(r *Role, nodes driver.Cluster) (after []int, until map[int]docker.Stage) {
	until = map[int]docker.Stage{}
	for _, name := range r.After {
		numbers := nodes.InRole(name)
		if i := slices.IndexFunc(s.spec.Jobs, func(job Role) bool { return job.Name == name }); i >= 0 {
			numbers = []int{len(nodes) + i}
		}
		for _, n := range numbers {
			if after = append(after, n); r.Until[name] != "" {
				until[n] = r.Until[name]
			}
		}
	}
	return after, until
}
