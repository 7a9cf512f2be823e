package checkers

import (
	"errors"
	"time"

	"github.com/assay-chaos/assay/checkers/internal/crosscheck"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Engine selects the checker that decides [Linearizable]; see [JudgeOptions].
type Engine = verdict.Engine

// The engines. Package verdict documents them.
const (
	BothEngines     = verdict.BothEngines
	AssayEngine     = verdict.AssayEngine
	PorcupineEngine = verdict.PorcupineEngine
)

// CrossCheck counts the keys on which Porcupine agrees with assay's algorithms.
type CrossCheck = verdict.CrossCheck

// CrossCheckOf returns the cross-check among the results of one history, or the zero value.
func CrossCheckOf(results []Result) CrossCheck { return ResultOf(results, Linearizable).CrossCheck }

// Disagreement returns an error if Porcupine contradicted assay's algorithms. That is a bug in assay,
// and the verdict on [Linearizable] is then unknown.
func Disagreement(results []Result) error {
	if r := ResultOf(results, Linearizable); r.CrossCheck.Disagreed > 0 {
		return errors.New(r.Reason)
	}
	return nil
}

// linearizable returns the checker of [Linearizable] that o.Engine selects.
func (o JudgeOptions) linearizable() Checker {
	return linear.OfRegisters(func(h *history.History, b Budget) Result {
		if err := o.Engine.Validate(); err != nil {
			return view.Unsuitable(Linearizable, err.Error())
		}
		second := o.porcupine(b)
		if o.Engine == PorcupineEngine {
			return o.explained(h, second.Decide(h), second.Budget)
		}
		r := CheckModel(h, o.Linearizable.Model, o.Linearizable, b)
		if o.Engine == AssayEngine {
			return r
		}
		return second.Compare(h, r)
	})
}

// porcupine prepares Porcupine's part of a check that begins now.
func (o JudgeOptions) porcupine(b Budget) crosscheck.Checker {
	if b.Time > 0 {
		b.Deadline = time.Now().Add(b.Time)
	}
	return crosscheck.Checker{Options: o.Linearizable, Budget: b, Sample: o.SampleKeys, First: linear.CheckPart}
}

// explained adds the offending operations to a violation that Porcupine found, because Porcupine names
// none. It never changes the verdict.
func (o JudgeOptions) explained(h *history.History, r Result, b Budget) Result {
	if r.Verdict != Broken {
		return r
	}
	if own := CheckModel(h, o.Linearizable.Model, o.Linearizable, b.Next()); own.Verdict == Broken && own.Key == r.Key {
		r.Code, r.Ops, r.Rule, r.ByProgramOrder = own.Code, own.Ops, own.Rule, own.ByProgramOrder
	}
	return r
}

// CheckStream is the function [CheckStream] with o.Linearizable and o.Engine. The cross-check covers the
// first keys of the stream. Porcupine alone needs the whole history, so it returns history.ErrNoStream.
func (o JudgeOptions) CheckStream(read func(history.Sink) (cut, err error), b Budget) (res Result, cut, err error) {
	if err := o.Engine.Validate(); err != nil {
		return res, nil, err
	}
	switch o.Engine {
	case PorcupineEngine:
		return res, nil, history.ErrNoStream
	case AssayEngine:
		return CheckStream(read, o.Linearizable, b)
	}
	second, excerpt := o.porcupine(b), crosscheck.Excerpt{Source: read}
	if res, cut, err = CheckStream(excerpt.Read, o.Linearizable, b); err == nil {
		res = second.CompareExcerpt(&excerpt, res)
	}
	return res, cut, err
}
