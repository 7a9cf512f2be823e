package models

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// textState is the text of one key; with any set, its known end only.
type textState struct {
	text string
	any  bool
}

var textSeed = maphash.MakeSeed()

// kvModel is of the texts of a history; one that has none is of numbers, and each
// is a text of its own.
func kvModel(texts []string) *Model {
	return &Model{
		Name:   verdict.ModelKV,
		PerKey: true,
		Hides: func(x, u *Step) bool {
			return x.F == history.Write && (u.F == history.Write || u.F == history.Append)
		},
		Keeps: func(x *Step) bool { return x.F == history.Append },
		Blank: unreadTexts,
		Convert: func(_ *history.History, o *history.Op, opts verdict.Options) (Step, bool, error) {
			s := Step{F: o.F, Known: o.Outcome == history.OK}
			v := o.Arg
			switch o.F {
			case history.Read:
				if !s.Known || (o.Out == history.Nil && opts.NilRead == verdict.NilAny) {
					return s, false, nil
				}
				v = o.Out
			case history.Write, history.Append:
				if o.Outcome == history.Fail {
					return s, false, nil
				}
			case history.Delete:
				v = history.Nil
				s.F = history.Write
			default:
				return s, false, unsupported(verdict.ModelKV, o)
			}
			text, known := textNamed(texts, v)
			if !known {
				return s, false, fmt.Errorf("%s refers to string %s, but the history has %d strings", o.F, v, len(texts))
			}
			s.text = text
			s.after = textState{text: s.text}
			return s, o.Outcome != history.Fail, nil
		},
		Initial: func(opts verdict.Options) any {
			text, _ := textNamed(texts, opts.Begins())
			return textState{text: text}
		},
		Unknown: func() any { return textState{any: true} },
		Apply: func(state any, s *Step) (bool, any) {
			t := state.(textState)
			switch s.F {
			case history.Read:
				if t.any {
					return strings.HasSuffix(s.text, t.text), s.after
				}
				return t.text == s.text, state
			case history.Write:
				return true, s.after
			}
			return true, textState{text: t.text + s.text, any: t.any}
		},
		Equal: func(a, b any) bool { return a.(textState) == b.(textState) },
		Hash:  func(a any) uint64 { return maphash.String(textSeed, a.(textState).text) },
		Size: func(s *Step, a any) uint64 {
			if s.F != history.Append {
				return 0
			}
			return 32 + uint64(len(a.(textState).text))
		},
		Print: func(_ *history.History, a any) string {
			t := a.(textState)
			if t.any {
				return fmt.Sprintf("…%q", t.text)
			}
			return fmt.Sprintf("%q", t.text)
		},
	}
}

// textNamed returns the text that a value stands for; what is absent reads as "".
func textNamed(texts []string, v history.Value) (string, bool) {
	switch {
	case v == history.Nil:
		return "", true
	case len(texts) == 0:
		return v.String(), true
	case v < 0 || int64(v) >= int64(len(texts)):
		return "", false
	}
	return texts[v], true
}

// unreadTexts says of texts whether nobody read one that begins with them.
func unreadTexts(steps []Step) func(state any) bool {
	var read []string
	for i := range steps {
		if steps[i].F == history.Read {
			read = append(read, steps[i].text)
		}
	}
	slices.Sort(read)
	return func(state any) bool {
		t := state.(textState)
		i, _ := slices.BinarySearch(read, t.text)
		return !t.any && (i == len(read) || !strings.HasPrefix(read[i], t.text))
	}
}
