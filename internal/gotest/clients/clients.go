// Package clients finds what a client program of the program world has to serve.
package clients

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// Select returns the system and the invariants that the host has chosen among a program's subjects.
//
// Workloads and faults run in the host, so a test may use some that a separate client program lacks. A
// setting's Deploy function then receives the register workload under the other's name, and only the known faults.
func Select(subjects []*subject.Subject, c subject.Choice) (harness.System, []harness.Invariant, error) {
	if len(subjects) == 1 && subjects[0].File != "" && len(subjects[0].Settings) == 0 {
		return nil, nil, fmt.Errorf("the clients in the simulator cannot read %s: "+
			"leave its System unchanged, or describe the system with package harness/cluster", subjects[0].Path)
	}
	named, err := subject.Named(subjects, c.Subject)
	if err != nil {
		return nil, nil, fmt.Errorf("%w; %s", err, remedy)
	}
	s := *named
	set, err := s.Setting(c.Setting)
	if err != nil {
		return nil, nil, fmt.Errorf("%w; %s", err, remedy)
	}
	if c.Workload != "" {
		ensureDefined(c.Workload)
		s.Workloads = []string{c.Workload}
	}
	c.Nemesis = knownFaults(&s, set, c)
	d, err := s.Deployed(c)
	return d.System, set.Invariants, err
}

const remedy = "to use the test as the client program, give the system a Clients method that returns program.Program{}"

func ensureDefined(workload string) {
	if _, err := workloads.ByName(workload); err == nil {
		return
	}
	substitute, _ := workloads.ByName("register") // it is built in
	substitute.Name = workload
	workloads.Define(substitute)
}

// knownFaults returns the chosen fault list without the entries that this program cannot parse.
func knownFaults(s *subject.Subject, set *subject.Setting, c subject.Choice) string {
	parses := func(entries []string) bool {
		list, err := s.Canonical(set, strings.Join(entries, ","), c.Nodes)
		if err == nil {
			_, err = nemesis.Parse(list)
		}
		return err == nil
	}
	entries := strings.Split(c.Nemesis, ",")
	if parses(entries) {
		return c.Nemesis
	}
	var known []string
	for _, entry := range entries {
		if longer := append(slices.Clip(known), entry); parses(longer) {
			known = longer
		}
	}
	return strings.Join(known, ",")
}
