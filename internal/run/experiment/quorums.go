package experiment

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/subject"
)

// quorumField returns the field of R or W.
func quorumField(at *int, name string) field {
	r := rangecheck.Range[int]{Flag: name, Field: name, Most: MaxNodes, Or: "0: the setting's default"}
	return custom((*quorumSize)(at), func() error { return r.Check(quorum.Of(*at, MaxNodes)) })
}

// quorumSize is a number, or a size that is [quorum.Relative].
type quorumSize int

func (q *quorumSize) String() string { return quorum.SizeText(int(*q)) }
func (*quorumSize) Type() string     { return "int" }

func (q *quorumSize) Set(text string) error {
	size, err := quorum.ParseSize(text)
	*q = quorumSize(size)
	return err
}

// WithNumericQuorums returns the spec with numbers in place of an R or W that was given as quorum or all.
func WithNumericQuorums(s Spec) Spec {
	if !quorum.Relative(s.R) && !quorum.Relative(s.W) {
		return s
	}
	unset := s
	unset.R, unset.W = 0, 0
	d, _ := unset.Deployed() // Validate reports the error
	n := cmp.Or(d.N, s.Nodes)
	s.R, s.W = quorum.Of(s.R, n), quorum.Of(s.W, n)
	return s
}

// DefaultQuorums returns the R and W that a spec would have if it chose neither. It fails if they do not fit its N.
func DefaultQuorums(s Spec) (r, w int, ok bool) {
	s.R, s.W = 0, 0
	d, err := s.Deployed()
	return d.R, d.W, err == nil
}

// QuorumSettings returns the default settings of a campaign that chooses R or W: the subject's Grid, or else those that
// have quorums. If none has, it returns all, whose validation explains that.
func QuorumSettings(of *subject.Subject) []string {
	if of.Grid != "" {
		return []string{of.Grid}
	}
	var names []string
	for _, set := range of.Settings {
		if set.Default().N > 0 {
			names = append(names, set.Name)
		}
	}
	if names == nil {
		return of.Names()
	}
	return names
}

// LevelsOf returns the levels of a setting, or nil.
func LevelsOf(of *subject.Subject, setting string) quorum.Levels {
	set, err := of.Setting(setting)
	if err != nil { // Validate reports it
		return nil
	}
	return set.Levels
}

// ParseQuorums parses a list of N/R/W, which must mean the same numbers in the levels of all the settings.
// The default settings are the [QuorumSettings].
func ParseQuorums(text string, of *subject.Subject, settings ...string) (list []quorum.Sizes, err error) {
	if cmp.Or(settings...) == "" {
		settings = QuorumSettings(of)
	}
	for i, setting := range settings {
		own, err := quorum.ParseList(text, MaxNodes, LevelsOf(of, setting)...)
		if err != nil {
			return nil, err
		}
		if i > 0 && !slices.Equal(own, list) {
			return nil, fmt.Errorf("the settings %s and %s define these levels differently: choose one setting",
				settings[0], setting)
		}
		list = own
	}
	return list, nil
}

// settingForQuorums returns the default setting of a spec that chooses R or W.
func (s *Spec) settingForQuorums() string {
	strongest := Default(s.Subject, s.World)
	strongest.Setting, strongest.Workload = s.Subject.For(s.Workload), s.Workload
	accepts := func(nodes, n, r, w int) bool {
		probe := strongest
		probe.Nodes, probe.N, probe.R, probe.W = nodes, n, r, w
		d, err := probe.Deployed()
		return err != nil || d.Wrong == nil
	}
	// Naming the quorums that a consensus protocol has anyway does not select another protocol.
	if accepts(max(s.Nodes, s.N), s.N, s.R, s.W) && !accepts(3, 3, 1, 1) {
		return strongest.Setting
	}
	return TunableSetting(*s)
}

// TunableSetting returns the last of the [QuorumSettings] that suits a spec's workload, or else the subject's default.
func TunableSetting(s Spec) string {
	candidate := Default(s.Subject, s.World)
	candidate.Workload = s.Workload
	for _, candidate.Setting = range slices.Backward(QuorumSettings(s.Subject)) {
		if !candidate.Unfit() {
			return candidate.Setting
		}
	}
	return s.Subject.For(s.Workload)
}

// NodesForReplicas returns the default cluster size for comparing the spec's N with others. It has no more nodes than
// N needs, unless the setting has more by default or cannot shrink that far.
func NodesForReplicas(s Spec) int {
	s.Nodes = s.N
	set, err := s.setting()
	if err != nil || set.Quorums == "" || set.MinNodes == 0 {
		return s.DefaultNodes()
	}
	d := set.Default()
	if d.Nodes < set.Nodes {
		return set.Nodes
	}
	return max(set.MinNodes, d.Nodes-d.N+s.N)
}

// declaresN reports whether a setting has a number of replicas that does not follow the size of the cluster.
func declaresN(set *subject.Setting) bool {
	defaults, err := quorum.ParseDefaults(set.Quorums, set.Levels...)
	return err == nil && defaults.N != quorum.All
}

// partialReplicas returns harness.Test.Replicas.
func (d *deployment) partialReplicas() int {
	if d.deployed.N < d.given.Nodes || declaresN(d.setting) { // nodes may join
		return d.deployed.N
	}
	return 0
}
