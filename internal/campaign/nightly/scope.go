package nightly

import (
	"cmp"
	"fmt"
	"iter"
	"regexp"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// Scope is what the runs of a cell have in common. Cells of different nightly runs are matched by it.
type Scope struct {
	Setting string `json:"setting"`
	// N, R and W are 0 if the store has no quorums, or if they vary, as in a hunt.
	N int `json:"n,omitempty"`
	R int `json:"r,omitempty"`
	W int `json:"w,omitempty"`
	// Nodes is the size of the cluster. It is 0 if it equals N, or varies.
	Nodes int `json:"nodes,omitempty"`
	// Faults is a list as for --nemesis, or "random faults" in a hunt.
	Faults string `json:"faults,omitempty"`
}

const (
	under        = " under "
	noFault      = "no fault"
	randomFaults = "random faults"
)

func scopeOf(p results.Plan) Scope {
	s := Scope{Setting: p.Setting, N: p.N, R: p.R, W: p.W, Faults: p.Nemesis}
	if p.Nodes > p.N {
		s.Nodes = p.Nodes
	}
	return s
}

// scopeOfTest returns the scope of a stored run.
func scopeOfTest(t *results.Test) Scope {
	schedule, _ := nemesis.Decode(t.Schedule) // Without a schedule, the list has all faults.
	return scopeOf(t.Plan).withScheduled(schedule)
}

// withScheduled adds the faults that only the schedule of a shrunk run has.
func (s Scope) withScheduled(schedule []harness.Episode) Scope {
	faults := nemesis.Unlisted(s.Faults, schedule)
	if faults == nil {
		return s
	}

	if s.Faults != "" && s.Faults != "none" {
		faults = append([]string{s.Faults}, faults...)
	}
	s.Faults = strings.Join(faults, ",")
	return s
}

// scopeOfRun returns the scope of a run's cell. The simulated aimed runs of a row share one.
func (c *Config) scopeOfRun(r *planner.Result) Scope {
	if r.Entry != nil && experiment.Simulated(r.Spec.World) {
		return Scope{Setting: c.rowOf(&r.Spec), Faults: "aimed faults"}
	}
	d, _ := r.Spec.Deployed() // An invalid spec is the cause of the run's error.
	plan := r.Spec.Plan
	plan.N, plan.R, plan.W = d.N, d.R, d.W
	return scopeOf(plan).withScheduled(r.Spec.Schedule)
}

// of returns the scope for a report, which names the subject in place of an unnamed setting.
func (s Scope) of(subject string) Scope {
	s.Setting = label.Setting(subject, s.Setting)
	return s
}

// cluster returns the label without the faults, such as "sloppy 3/2/2 on 5 nodes".
func (s Scope) cluster() string {
	name := s.Setting
	if s.N > 0 {
		name += fmt.Sprintf(" %d/%d/%d", s.N, s.R, s.W)
	}
	if s.Nodes > 0 {
		name += " on " + textfmt.Plural(s.Nodes, "node")
	}
	return name
}

func (s Scope) label() string { return s.cluster() + under + cmp.Or(s.Faults, noFault) }

var releasedLabel = regexp.MustCompile(`(?s)^(.*?)(?: (\d+)/(\d+)/(\d+))?(?: on (\d+)(?: nodes?)?)?(?: under (.*))?$`)

// scope returns the cell's Scope. Summaries of earlier releases have only a label, which is parsed.
func (c *Cell) scope() Scope {
	if c.Scope != (Scope{}) {
		return c.Scope
	}
	m := releasedLabel.FindStringSubmatch(c.Name) // It matches every string.
	s := Scope{Setting: m[1], Faults: m[6]}
	for i, field := range []*int{&s.N, &s.R, &s.W, &s.Nodes} {
		*field, _ = strconv.Atoi(m[2+i]) // An absent number is 0.
	}
	switch s.Faults {
	case noFault, "no faults", "none":
		s.Faults = ""
	case "drawn faults":
		s.Faults = randomFaults
	}
	return s
}

// Scopes yields the world and the scope of each cell. The world is "" if the summary does not show it.
func Scopes(s *Summary) iter.Seq2[string, Scope] {
	return func(yield func(string, Scope) bool) {
		simulator := ""
		for _, st := range s.Stages {
			if st.Name == experiment.Sim || st.Name == experiment.Program {
				simulator = st.Name
			}
		}
		for _, st := range s.Stages {
			world := strings.TrimPrefix(st.Name, huntStage+"-")
			if world == knownStage || world == huntStage || world == matrixStage {
				world = simulator
			}
			for _, c := range st.Cells {
				if !yield(world, c.scope()) {
					return
				}
			}
		}
	}
}
