package anomalies

import (
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
)

// An overwrite is an isolated change of a register whose previous value is certain.
type overwrite struct {
	*op
	old, new history.Value
}

func (r *run) overwriteAt(o *op) (overwrite, bool) {
	isWrite := o.F == history.Write || o.F == history.CAS || o.F == history.Delete
	if !isWrite || !r.isolated(o) {
		return overwrite{}, false
	}
	previous := r.before(o, changes)
	w := overwrite{op: o, old: leftBy(previous), new: leftBy(o)}
	return w, w.old != w.new && (previous == nil || r.isolated(previous))
}

func leftBy(o *op) history.Value {
	switch {
	case o == nil || o.F == history.Delete:
		return history.Nil
	case o.F == history.CAS:
		return o.Arg2
	}
	return o.Arg
}

func read(key int32, v history.Value) op { return op{F: history.Read, Key: key, Out: v} }

// Each kind of overwrite selects the places of an anomaly.
func updates(w overwrite) bool { return w.old != history.Nil && w.new != history.Nil }
func creates(w overwrite) bool { return w.old == history.Nil }
func removes(w overwrite) bool { return w.new == history.Nil }

// at plants at the overwrites of a kind.
func at(kind func(overwrite) bool, plant func(*run, overwrite) bool) planter {
	return func(r *run, o *op) bool {
		w, ok := r.overwriteAt(o)
		return ok && kind(w) && plant(r, w)
	}
}

// registerAnomalies returns each anomaly alone, and followed by a write of the value that was wrongly read.
func registerAnomalies(deletes bool) []anomaly {
	all := []anomaly{
		{"phantom", claims{checkers.NoPhantoms}, at(updates, readPhantom)},
		{"read of a failed write", claims{checkers.NoPhantoms}, at(updates, readFailed)},
		{"comeback", claims{checkers.NoComebacks, checkers.Sequential}, at(updates, readBackwards)},
		{"very stale read", claims{checkers.BoundedStaleness}, at(updates, readOld(time.Second))},
		{"writes seen out of order", claims{checkers.MonotonicWrites}, at(updates, missEarlierWrite)},
		{"write seen without its cause", claims{checkers.WritesFollowReads}, at(updates, missCause)},
		{"own write not replaced", claims{checkers.ReplacesSeen}, at(updates, readOwnReplaced)},
		{"two swaps of one value", claims{checkers.NoDuplicates}, at(updates, swapTwice)},
	}
	addStaleReads := func(name string, kind func(overwrite) bool) {
		all = append(all,
			anomaly{"stale read after " + name, claims{checkers.FreshReads}, at(kind, readOld(0))},
			anomaly{"own " + name + " missed", claims{checkers.ReadYourWrites}, at(kind, missOwnWrite)},
			anomaly{name + " seen and then missed", claims{checkers.MonotonicReads}, at(kind, readBackwards)})
	}
	addStaleReads("update", updates)
	addStaleReads("creation", creates)
	if deletes {
		addStaleReads("delete", removes)
		all = append(all, anomaly{"resurrection", claims{checkers.NoResurrections}, at(removes, readBackwards)})
	}
	for _, a := range all {
		all = append(all, anomaly{a.name + ", rewritten", a.breaks, thenRewrite(a.plant)})
	}
	return all
}

// thenRewrite makes the process of the last planted operation write what it saw, after all other operations.
func thenRewrite(plant planter) planter {
	return func(r *run, o *op) bool {
		if !plant(r, o) {
			return false
		}
		last := r.inserted[len(r.inserted)-1]
		write := op{F: history.Write, Key: last.Key, Arg: last.Out, Out: history.Nil}
		if last.F == history.CAS {
			write.Arg = last.Arg
		} else if last.Out == history.Nil {
			write.F = history.Delete
		}
		r.insert(max(r.History.End(), last.Return), last.Process, write)
		return true
	}
}

func readPhantom(r *run, w overwrite) bool {
	r.insert(w.Return, outsider, read(w.Key, unwritten))
	return true
}

func readFailed(r *run, w overwrite) bool {
	w.Outcome, w.Out = history.Fail, history.Nil
	r.insert(w.Return, outsider, read(w.Key, w.new))
	return true
}

func readOld(delay time.Duration) func(*run, overwrite) bool {
	return func(r *run, w overwrite) bool {
		r.insert(w.Return+int64(delay), outsider, read(w.Key, w.old))
		return true
	}
}

func missOwnWrite(r *run, w overwrite) bool {
	r.insert(w.Return, w.Process, read(w.Key, w.old))
	return true
}

func readOwnReplaced(r *run, w overwrite) bool {
	write := func(v history.Value) op { return op{F: history.Write, Key: w.Key, Arg: v, Out: history.Nil} }
	r.insert(w.Return, outsider, write(unwritten), write(unwritten+1), read(w.Key, unwritten))
	return true
}

func readBackwards(r *run, w overwrite) bool {
	r.insert(w.Call-10, outsider, read(w.Key, w.old))
	r.insert(w.Return, outsider, read(w.Key, w.new), read(w.Key, w.old))
	return true
}

func missEarlierWrite(r *run, w overwrite) bool { return missDependency(r, w, w.op) }

func missCause(r *run, w overwrite) bool {
	seen := r.find(func(o *op) bool {
		return o.F == history.Read && o.Key == w.Key && o.Out == w.new && o.Process != w.Process
	})
	return seen != nil && missDependency(r, w, seen)
}

// missDependency reads a write to another key that follows cause in its session, and then misses w.
func missDependency(r *run, w overwrite, cause *op) bool {
	effect := r.find(func(o *op) bool {
		return o.F == history.Write && o.Key != w.Key && o.Process == cause.Process && o.Call > cause.Return
	})
	if effect != nil {
		r.insert(effect.Return, outsider, read(effect.Key, effect.Arg), read(w.Key, w.old))
	}
	return effect != nil
}

func swapTwice(r *run, w overwrite) bool {
	swap := func(to history.Value) op {
		return op{F: history.CAS, Key: w.Key, Arg: w.new, Arg2: to, Out: history.Nil}
	}
	r.insert(w.Return, outsider, swap(unwritten), swap(unwritten+1))
	return true
}
