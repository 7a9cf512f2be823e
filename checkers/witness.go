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

// WitnessClaims returns the claims that have a [Witness], strongest first.
func WitnessClaims() []Claim {
	return []Claim{Linearizable, verdict.StrictSerializable, verdict.Serializable.Session(), verdict.Serializable}
}

// Witness returns an order of the operations that satisfies c, one of [WitnessClaims], as indices into
// History.Ops. It omits uninformative operations, and those of unknown outcome that are assumed not to
// have happened. The order is verified against the model and, if the claim requires it, against real
// time and sessions.
//
// It returns an error if no order exists or the budget runs out.
func Witness(h *history.History, c Claim, opts Options, b Budget) ([]int, error) {
	if why := view.Malformed(h); why != "" {
		return nil, errors.New(why)
	}
	switch c {
	case Linearizable:
		return linear.Witness(h, opts, b)
	case verdict.StrictSerializable, verdict.Serializable.Session(), verdict.Serializable:
		return serial.Witness(h, opts, serial.Respect{
			Sessions: c != verdict.Serializable, RealTime: c == verdict.StrictSerializable,
		}, b)
	}
	return nil, fmt.Errorf("%s has no witness: use one of %s", c, ListClaims(WitnessClaims()))
}
