package checkers

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
)

// ModelOf returns the model that the operations of a history suggest.
func ModelOf(h *history.History) string { return models.GuessModel(h) }

// Suits returns an error if a history does not fit the model in opts, in which case a verdict would be
// meaningless. The error names the first foreign operation and a model that has it.
func Suits(h *history.History, opts Options) error {
	if slices.Contains(verdict.EventualCounters(), openmodel.Builtin(opts.Model)) {
		return eventual.Suits(h, opts)
	}
	m, err := models.ModelFor(h, opts)
	if err != nil {
		return err
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		if _, _, err := m.Convert(h, o, opts); !errors.Is(err, models.ErrUnsupported) {
			continue
		}
		if o.F.Open() && h.Model != ModelWatch && openmodel.Named(h.Model) == nil {
			return openmodel.Missing(h.Model)
		}
		if other := models.GuessModel(h); other != m.Name {
			return fmt.Errorf("wrong model: operation %d is a %s, which is not in the model %s; try --model %s",
				i, o.F, m.Name, other)
		}
		return fmt.Errorf("wrong model: operation %d is a %s, which is not in the model %s", i, o.F, m.Name)
	}
	if len(h.Texts) > 0 && !m.Open() &&
		(m.Name == ModelCounter || m.Name == ModelBank || m.Name == ModelPriorityQueue) {
		return errors.New("wrong model: " + view.NotNumbers(m.Name, h))
	}
	return nil
}
