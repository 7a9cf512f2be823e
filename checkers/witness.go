package checkers

import (
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/serial"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// WitnessClaims returns the claims that have a [Witness], the stronger ones first.
func WitnessClaims() []Claim {
	return []Claim{Linearizable, verdict.StrictSerializable, verdict.Serializable.Session(), verdict.Serializable}
}

// Witness returns an order that explains a history by one of [WitnessClaims], as places in
// History.Ops. Operations that say nothing are not in it, nor those of unknown outcome that are
// taken not to have happened. It has been replayed on the model, and held against real time and
// sessions where the claim is about those.
//
// The error says that there is none, or that the budget ran out first.
func Witness(h *history.History, c Claim, opts Options, b Budget) ([]int, error) {
	if why := view.Malformed(h); why != "" {
		return nil, errors.New(why)
	}
	switch c {
	case Linearizable:
		return linear.Witness(h, opts, b)
	case verdict.StrictSerializable, verdict.Serializable.Session(), verdict.Serializable:
		return serial.Witness(h, opts, serial.Respect{Sessions: c != verdict.Serializable, RealTime: c == verdict.StrictSerializable}, b)
	}
	return nil, fmt.Errorf("%s has no witness; these have: %s", c, ListClaims(WitnessClaims()))
}
