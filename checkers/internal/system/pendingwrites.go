package system

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/internal/eventual"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/harness/history"
)

// mayBecome reports whether writes of unknown outcome may turn the result of one read into that of
// another. It returns true in doubt.
func (k *finalState) mayBecome(h *history.History, from, to finalRead) bool {
	if slices.Equal(from.values, to.values) {
		return true
	}

	var open []pendingWrite
	var transfers []*history.Op
	for _, w := range k.pending {
		if w.f == history.Transfer {
			transfers = append(transfers, w.op)
		} else if (w.f != history.Write && !to.collection) || !k.tookEffect(w, min(from.call, to.call)) {
			open = append(open, w)
		}
	}

	switch {
	case transfers != nil:
		return weak.MayTransfer(from.values, to.values, transfers)
	case from.collection || to.collection:
		return k.mayCollect(from.values, to.values, open)
	case slices.ContainsFunc(open, func(w pendingWrite) bool { return w.f == history.Add }):
		return mayCount(from.valueOr(0), to.valueOr(0), open)
	}
	return mayStore(h, from.valueOr(history.Nil), to.valueOr(history.Nil), open)
}

// valueOr returns the single value of a read, or a substitute if the key is absent.
func (r finalRead) valueOr(absent history.Value) history.Value {
	if len(r.values) == 0 {
		return absent
	}
	return r.values[0]
}

// mayCollect is mayBecome for sets, lists and siblings.
func (k *finalState) mayCollect(from, to history.List, open []pendingWrite) bool {
	added := make(map[history.Value]bool)
	replaceable := make(map[history.Value]bool)
	for _, w := range open {
		added[w.value] = added[w.value] || w.f != history.Remove
		for _, v := range w.replaces {
			replaceable[v] = true
		}
	}

	kept := slices.Clone(from)
	for _, w := range open {
		if w.f == history.Remove {
			kept = slices.DeleteFunc(kept, func(v history.Value) bool { return v == w.value && !slices.Contains(to, v) })
			continue
		}
		if w.f != history.Add && !k.siblings {
			return true
		}
		// A write that replaces siblings leaves its own value, unless that was replaced too.
		if w.value == history.Nil || replaceable[w.value] || slices.Contains(to, w.value) {
			removed := func(v history.Value) bool { return slices.Contains(w.replaces, v) && !slices.Contains(to, v) }
			kept = slices.DeleteFunc(kept, removed)
		}
	}

	for _, v := range to {
		if len(kept) > 0 && kept[0] == v {
			kept = kept[1:]
		} else if !added[v] {
			return false
		}
	}
	return len(kept) == 0
}

// mayCount is mayBecome for a counter.
func mayCount(from, to history.Value, open []pendingWrite) bool {
	var additions []int64
	for _, w := range open {
		if w.f != history.Add {
			return true
		}
		additions = append(additions, int64(w.value))
	}
	return eventual.Reachable(int64(from), int64(to), additions) != eventual.Impossible
}

// mayStore is mayBecome for registers, max-registers and strings.
func mayStore(h *history.History, from, to history.Value, open []pendingWrite) bool {
	text := func(v history.Value) string {
		if v < 0 || int64(v) >= int64(len(h.Texts)) {
			return ""
		}
		return h.Texts[v]
	}

	stored := history.List{from}
	var suffixes []string
	for _, w := range open {
		switch w.f {
		case history.Write:
			enables := func(other pendingWrite) bool { return other.f != history.Write || other.value == w.op.Arg }
			if w.op.F != history.CAS || w.op.Arg == from || from == history.Nil || slices.ContainsFunc(open, enables) {
				stored = append(stored, w.value)
			}
		case history.Raise:
			stored = append(stored, max(from, w.value))
		case history.Append:
			suffixes = append(suffixes, text(w.value))
		default:
			return true
		}
	}

	return slices.ContainsFunc(stored, func(v history.Value) bool {
		rest, extends := strings.CutPrefix(text(to), text(v))
		return (v == to && v != from) || (suffixes != nil && extends && consistsOf(rest, suffixes))
	})
}

// consistsOf reports whether a string is a concatenation of some parts, which may repeat.
func consistsOf(s string, parts []string) bool {
	reached := map[int]bool{0: true}
	for at := range len(s) {
		for _, part := range parts {
			if reached[at] && strings.HasPrefix(s[at:], part) {
				reached[at+len(part)] = true
			}
		}
	}
	return reached[len(s)]
}
