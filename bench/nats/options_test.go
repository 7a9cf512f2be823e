package main

import (
	"strings"
	"testing"

	"github.com/assay-chaos/assay/harness/docker"
	subjects "github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

func deploy(t *testing.T, setting, workload string, nodes int, c subjects.Configuration) subjects.Deployed {
	t.Helper()
	set, err := subject.Setting(setting)
	if err != nil {
		t.Fatal(err)
	}
	w, err := workloads.ByName(workload)
	if err != nil {
		t.Fatal(err)
	}
	return set.In(subjects.Deployment{Nodes: nodes, Workload: &w, Configuration: c})
}

func with(name, value string) subjects.Configuration {
	return subjects.Configuration{Options: map[string]string{name: value}}
}

func TestInvalidConfigurationNamesTheRemedy(t *testing.T) {
	for want, c := range map[string]subjects.Configuration{
		"use one such as v2.":     {Release: "latest"},
		"from 1 to 5":             with("replicas", "6"),
		"add --nodes 5":           with("replicas", "5"),
		"from 1 to 64":            with("history", "many"),
		"use chacha or aes":       with("cipher", "rot13"),
		"use a positive duration": with("ping-interval", "0s"),
		"use --setting default":   with("sync-interval", "1s"),
	} {
		if err := deploy(t, "sync-always", "register", 3, c).Wrong; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want an error with %q", c, err, want)
		}
	}
}

func TestEveryDrawnValueChangesEverySetting(t *testing.T) {
	for _, setting := range subject.Names() {
		usual := deploy(t, setting, "register", 3, subjects.Configuration{}).System
		for _, o := range subject.Options {
			for _, value := range o.Values {
				if value == subjects.PerOperation { // assay passes it to the clients, and not to Configure
					continue
				}
				if d := deploy(t, setting, "register", 3, with(o.Name, value)); d.Wrong != nil || d.System == usual {
					t.Errorf("%s with %s=%s: system %+v, error %v", setting, o.Name, value, d.System, d.Wrong)
				}
			}
		}
	}
}

func TestReleaseSelectsTheProgram(t *testing.T) {
	system := deploy(t, "default", "register", 3, subjects.Configuration{Release: "2.10.22"}).System.(System)
	if got, want := system.Program().Package, module+"@v2.10.22"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReplicasAreOnTheFirstNodes(t *testing.T) {
	for _, c := range []struct {
		nodes, replicas, survives int
		config                    subjects.Configuration
	}{
		{1, 1, 0, subjects.Configuration{}},
		{5, 5, 2, subjects.Configuration{}},
		{7, 5, 2, subjects.Configuration{}},
		{5, 3, 1, with("replicas", "3")},
	} {
		d := deploy(t, "default", "log", c.nodes, c.config)
		if *d.Survives != c.survives {
			t.Errorf("%+v survives %d faulty nodes", c, *d.Survives)
		}
		for node := range c.nodes {
			config := d.System.(System).config(node, make([]docker.Peer, c.nodes))
			if tagged := strings.Contains(config, replicaTag); tagged != (node < c.replicas) {
				t.Errorf("%+v: node %d has the wrong tags:\n%s", c, node, config)
			}
		}
	}
}
