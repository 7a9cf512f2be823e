package checkers

import (
	"io"

	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/minimal"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// AvailableWith returns the checker of [Available].
//
// Deprecated: Use [Judge] with [Available] and [JudgeOptions].
func AvailableWith(opts AvailabilityOptions) Checker { return system.AvailableWith(opts) }

// RecoversWith returns the checker of [Recovers].
//
// Deprecated: Use [Judge] with [Recovers] and [JudgeOptions].
func RecoversWith(opts RecoveryOptions) Checker { return system.RecoversWith(opts) }

// ServesBySideWith returns the checker of [ServesBySide].
//
// Deprecated: Use [Judge] with [ServesBySide] and [JudgeOptions].
func ServesBySideWith(opts SideOptions) Checker { return system.ServesBySideWith(opts) }

// TestedWith returns the checker of [Tested].
//
// Deprecated: Use [Judge] with [Tested] and [JudgeOptions].
func TestedWith(opts TestedOptions) Checker { return system.TestedWith(opts) }

// BankWith returns the checker of [Conserved].
//
// Deprecated: Use [Judge] with [Conserved] and [JudgeOptions].
func BankWith(opts BankOptions) Checker { return weak.BankWith(opts, Options{}) }

// BoundedStalenessWith returns the checker of [BoundedStaleness].
//
// Deprecated: Use [Judge] with [BoundedStaleness] and [JudgeOptions].
func BoundedStalenessWith(opts StalenessOptions) Checker { return weak.BoundedStalenessWith(opts) }

// MonotonicReadsWith returns the checker of [MonotonicReads].
//
// Deprecated: Use [Judge] with [MonotonicReads] and [JudgeOptions].
func MonotonicReadsWith(opts SessionOptions) Checker { return weak.MonotonicReadsWith(opts) }

// MonotonicWritesWith returns the checker of [MonotonicWrites].
//
// Deprecated: Use [Judge] with [MonotonicWrites] and [JudgeOptions].
func MonotonicWritesWith(opts SessionOptions) Checker { return weak.MonotonicWritesWith(opts) }

// ReadYourWritesWith returns the checker of [ReadYourWrites].
//
// Deprecated: Use [Judge] with [ReadYourWrites] and [JudgeOptions].
func ReadYourWritesWith(opts SessionOptions) Checker { return weak.ReadYourWritesWith(opts) }

// WritesFollowReadsWith returns the checker of [WritesFollowReads].
//
// Deprecated: Use [Judge] with [WritesFollowReads] and [JudgeOptions].
func WritesFollowReadsWith(opts SessionOptions) Checker { return weak.WritesFollowReadsWith(opts) }

// NoComebacksWith returns the checker of [NoComebacks].
//
// Deprecated: Use [Judge] with [NoComebacks] and [JudgeOptions].
func NoComebacksWith(opts Options) Checker { return weak.NoComebacksWith(opts) }

// NoDuplicatesWith returns the checker of [NoDuplicates].
//
// Deprecated: Use [Judge] with [NoDuplicates] and [JudgeOptions].
func NoDuplicatesWith(opts Options) Checker { return weak.NoDuplicatesWith(opts) }

// NoPhantomsWith returns the checker of [NoPhantoms].
//
// Deprecated: Use [Judge] with [NoPhantoms] and [JudgeOptions].
func NoPhantomsWith(opts Options) Checker { return weak.NoPhantomsWith(opts) }

// NoResurrectionsWith returns the checker of [NoResurrections].
//
// Deprecated: Use [Judge] with [NoResurrections] and [JudgeOptions].
func NoResurrectionsWith(opts Options) Checker { return weak.NoResurrectionsWith(opts) }

// SequentialWith returns the checker of [Sequential].
//
// Deprecated: Use [Judge] with [Sequential] and [JudgeOptions].
func SequentialWith(opts Options) Checker { return weak.SequentialWith(opts) }

// CheckConvergesWhenRead checks [ConvergesWhenRead].
//
// Deprecated: Use [Judge] with [ConvergesWhenRead].
func CheckConvergesWhenRead(in Input, b Budget) Result { return system.CheckConvergesWhenRead(in, b) }

// CheckCounted checks [Counted].
//
// Deprecated: Use [Judge] with [Counted].
func CheckCounted(in Input, b Budget) Result { return weak.CountedWith(Options{})(in, b) }

// CheckSets checks [NoLostElements].
//
// Deprecated: Use [Judge] with [NoLostElements].
func CheckSets(in Input, b Budget) Result { return weak.CheckSets(in, b) }

// AvailabilityBySide measures availability on each side of each partition.
//
// Deprecated: Use the [Result] that [Judge] returns for [ServesBySide].
func AvailabilityBySide(h *history.History) []Side {
	return system.AvailabilityBySide(Input{History: h})
}

// MeasureSets counts the stable, lost and unread elements of all sets.
//
// Deprecated: Use the [Result] that [Judge] returns for [NoLostElements].
func MeasureSets(h *history.History) SetElements { return weak.MeasureSets(h) }

// MeasureStaleness measures how stale the reads are, if the history allows that.
//
// Deprecated: Use the [Result] that [Judge] returns for [BoundedStaleness].
func MeasureStaleness(h *history.History, opts Options) (Staleness, bool) {
	return weak.MeasureStaleness(h, opts)
}

// MeasureVisibility measures how soon acknowledged writes are read.
//
// Deprecated: Use the [Result] that [Judge] returns for [BoundedStaleness].
func MeasureVisibility(h *history.History, opts Options, model *PBS) []Visibility {
	return weak.MeasureVisibility(h, opts, model)
}

// PBSFromLatencies estimates a staleness model from the latencies of a history.
//
// Deprecated: Use the [Result] that [Judge] returns for [BoundedStaleness].
func PBSFromLatencies(h *history.History, n, r, w int) *PBS { return weak.PBSFromLatencies(h, n, r, w) }

// Minimize reduces a violation to few operations that check still rejects.
//
// Deprecated: Use [JudgeOptions.Minimize].
func Minimize(in Input, check Checker, r Result, opts MinimizeOptions) (Minimal, error) {
	return minimal.Minimize(in, check, r, opts)
}

// ErrNotMinimizable is the error of [Minimize] for a violation that does not
// consist of single operations.
//
// Deprecated: Use [JudgeOptions.Minimize].
var ErrNotMinimizable = minimal.ErrNotMinimizable

// Minimal is the result of [Minimize].
//
// Deprecated: Use [JudgeOptions.Minimize].
type Minimal = minimal.Minimal

// Why is the reason for a [Precedence].
//
// Deprecated: Use constants such as [EndedBefore] without naming their type.
type Why = minimal.Why

// Quantile is a quantile of a [Figure].
//
// Deprecated: Use [verdict.Quantile].
type Quantile = verdict.Quantile

// SetElements is the result of [MeasureSets].
//
// Deprecated: Use the [Result] that [Judge] returns for [NoLostElements].
type SetElements = weak.SetElements

// Side is the availability on one side of a partition.
//
// Deprecated: Use the [Result] that [Judge] returns for [ServesBySide].
type Side = system.Side

// Staleness is the result of [MeasureStaleness].
//
// Deprecated: Use the [Result] that [Judge] returns for [BoundedStaleness].
type Staleness = weak.Staleness

// Rule names the way in which a history is not linearizable.
//
// Deprecated: Use the [Result] that [Judge] returns for [Linearizable].
type Rule = linear.Rule

// The values of [Rule].
//
// Deprecated: Use the [Result] that [Judge] returns for [Linearizable].
const (
	ReadFromNowhere = linear.ReadFromNowhere
	ReadBeforeWrite = linear.ReadBeforeWrite
	ForwardOverlap  = linear.ForwardOverlap
	BackwardInside  = linear.BackwardInside
	SetFromNowhere  = linear.SetFromNowhere
	SetTwice        = linear.SetTwice
	SetInCircle     = linear.SetInCircle
	ChainOrder      = linear.ChainOrder
	SeenFromNowhere = linear.SeenFromNowhere
	SeenTwice       = linear.SeenTwice
	NoOneOrder      = linear.NoOneOrder
	LevelOrder      = linear.LevelOrder
	TooMany         = linear.TooMany
	OtherTotal      = linear.OtherTotal
)

// Source opens a history file from its beginning.
//
// Deprecated: [CheckStream] takes a function that feeds a [history.Sink], such as
// [Source.Stream].
type Source func() (io.ReadCloser, error)

// Stream opens the history, which must be in assay's own format, and feeds it to a sink.
func (s Source) Stream(to history.Sink) (cut, err error) {
	r, err := s()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return history.Stream(r, to)
}
