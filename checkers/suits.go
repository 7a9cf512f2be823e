package checkers

import (
	"errors"
	"fmt"
	"slices"
	"strings"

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
// meaningless. The error names the first foreign operation and a model that fits, if there is one.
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
		if !isForeign(m, h, o, opts) {
			continue
		}
		if o.F.Open() && h.Model != ModelWatch && openmodel.Named(h.Model) == nil {
			return openmodel.Missing(h.Model)
		}
		return fmt.Errorf("wrong model: operation %d is %s, which is not in the model %s%s",
			i, withArticle(o.F), m.Name, adviseModel(h, opts))
	}
	if len(h.Texts) > 0 && !m.Open() &&
		(m.Name == ModelCounter || m.Name == ModelBank || m.Name == ModelPriorityQueue) {
		return errors.New("wrong model: " + view.NotNumbers(m.Name, h))
	}
	return nil
}

func isForeign(m *models.Model, h *history.History, o *history.Op, opts Options) bool {
	_, _, err := m.Convert(h, o, opts)
	return errors.Is(err, models.ErrUnsupported)
}

func withArticle(f history.F) string {
	if strings.ContainsRune("aeiou", rune(f.String()[0])) {
		return "an " + f.String()
	}
	return "a " + f.String()
}

// adviseModel returns the end of an error, which names the model that the operations suggest unless it lacks one too.
func adviseModel(h *history.History, opts Options) string {
	named := opts.Model
	opts.Model = models.GuessModel(h)
	m, err := models.ModelFor(h, opts)
	lacks := func(o history.Op) bool { return isForeign(m, h, &o, opts) }
	if named == "" || named == opts.Model || (err == nil && slices.ContainsFunc(h.Ops, lacks)) {
		return ""
	}
	return "; try --model " + opts.Model
}
