package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// Spec specifies a run. Together with the version of assay, it determines a simulated run exactly.
type Spec struct {
	Subject *subject.Subject
	World   string
	results.Plan
	// Schedule is the fault schedule. If it is nil, it is drawn from Seed and Nemesis.
	Schedule []harness.Episode
	// Programs are the hashes that the programs must have in the world program. The zero value
	// accepts any programs.
	Programs results.Programs
	// CachedPrograms takes Programs from this machine's cache of earlier builds, instead of building
	// the current sources.
	CachedPrograms bool
	// Promised restricts the default claims to those that the setting promises under these faults.
	// It has no effect if Claims is set.
	Promised bool
	// Budget bounds each check; see trial.Options.
	Budget checkers.Budget
	// Sampled marks one of many runs with randomly chosen faults; see checkers.TestedOptions.
	Sampled bool
	// InSeries marks one of many runs. If it is simulated and Checker is empty, Porcupine cross-checks only a
	// sample of its keys. Sampled implies it.
	InSeries bool
	// NotesPanics makes the run read the nodes' logs for the outcome's RecoveredPanic. Simulated programs always do.
	NotesPanics bool
	// RejectMasked marks a run that is the only evidence about its faults; see checkers.TestedOptions.
	RejectMasked bool
	// OptionalActions marks a run whose actions come from a default list of faults; see checkers.TestedOptions.
	OptionalActions bool
	// CountSites gives real nodes the disks that record harness.Account.Sites, even if no fault needs them.
	CountSites bool
	// Cutoff ends the faults or the load early. It is not stored, so such a run cannot be saved.
	Cutoff harness.Cutoff

	// informational lists those of Claims that do not affect the verdict.
	informational []checkers.Claim
	// copyFaults gives each run its own copy of Schedule. A fault has state while it is injected, so
	// without this, runs of the spec must not be concurrent.
	copyFaults bool
	// fixedPhases marks the plan of an earlier version, which has no RecoverWithin. It runs as it did
	// then: no phase is extended, and definite errors do not reopen a client.
	fixedPhases bool
	// stored marks the spec of a stored run, and its variations.
	stored bool
	// fixedLoad means that LateReads does not follow from the claims.
	fixedLoad bool
	// unpaced marks a stored plan without PaceStuck, which must keep its history.
	unpaced bool
	// shortWaits marks a stored plan without FullWaits, for the same reason.
	shortWaits bool
	// trustsConnections marks a stored plan without ChecksConnections, for the same reason.
	trustsConnections bool
	// failovers is shared by the copies of a spec from [Default] or [FromRecord]. A campaign should therefore derive
	// its runs from one spec.
	failovers *failoverLog
	// probeDisks may be nil; see [WithDiskProbe].
	probeDisks func() error
	// clientChecks is shared like failovers. It is nil for a stored run of programs, which must always replay.
	clientChecks *clientLog

	// Profile overrides Setting if it is not empty.
	//
	// Deprecated: Use Setting.
	Profile string
}

const (
	defaultClients = 6
	defaultKeys    = 5
	defaultRate    = 500
)

// Default returns the spec of a single run with default values. The caller must choose a Setting.
func Default(of *subject.Subject, world string) Spec {
	s := Spec{Subject: of, World: world}
	for _, p := range s.parameters() {
		if v := p.value(); p.initial != nil {
			v.Set(reflect.ValueOf(p.initial).Convert(v.Type()))
		}
	}
	s.failovers = newFailoverLog()
	s.clientChecks = new(clientLog)
	s.SetDuration(WorldNamed(world).Duration)
	return s
}

// SetDuration divides the length of a run into its phases: an eighth before the faults, and a
// quarter for recovery after them.
func (s *Spec) SetDuration(d time.Duration) {
	s.Before = d / 8
	s.Recovery = d / 4
	s.During = d - s.Before - s.Recovery
}

// Duration returns the total length of the phases.
func (s *Spec) Duration() time.Duration { return s.Before + s.During + s.Recovery }

// maxFaultsInName bounds the part of a run's name that lists its faults.
const maxFaultsInName = 100

var (
	separators    = strings.NewReplacer(",", "+", ":", "-", "=", "-", "/", "-", "@", "-")
	unsafeInAName = regexp.MustCompile(`[^\w.+-]`)
)

// FaultsInName returns a list of faults in a form that every platform permits in a file name.
func FaultsInName(list string) string {
	return unsafeInAName.ReplaceAllString(separators.Replace(list), "")
}

// Name returns a short name for the run that is safe as a directory name. It includes N, R and W
// if the store has them.
func (s *Spec) Name() string {
	d, _ := s.Deployed() // an invalid spec is named without them
	return s.nameWith(&d)
}

func (s *Spec) nameWith(d *subject.Deployed) string {
	faults := FaultsInName(cmp.Or(s.Nemesis, "none"))
	if s.scripted() { // its faults are not known when its directory is created
		faults = "script"
	}
	name := quorum.Sizes{N: d.N, R: d.R, W: d.W}.FileName(s.settingName())
	if w := s.nonDefaultWorkload(); w != "" {
		name += "-" + w
	}
	return fmt.Sprintf("%s-%s-%s-%d", s.World, name, faults[:min(len(faults), maxFaultsInName)], s.Seed)
}

func (s *Spec) setting() (*subject.Setting, error) {
	if s.Subject == nil {
		return nil, errors.New("the spec has no subject: set Spec.Subject")
	}
	return s.Subject.Setting(s.settingName())
}

// workloadNamed looks up a workload of the setting. The empty name means the default.
func (s *Spec) workloadNamed(name string) (workloads.Workload, error) {
	set, err := s.setting()
	if err != nil {
		return workloads.Workload{}, err
	}
	return s.Subject.Workload(name, set)
}

// nonDefaultWorkload returns the name of the workload, or "" if it is the setting's default.
func (s *Spec) nonDefaultWorkload() string {
	named, err := s.workloadNamed(s.Workload)
	byDefault, defaultErr := s.workloadNamed("")
	if err != nil || defaultErr != nil || named.Name == byDefault.Name {
		return ""
	}
	return named.Name
}
