package history

// foundAbsent is the Out of a delete or a remove with [Op.FoundAbsent].
const foundAbsent = Nil + 5

// SetFoundAbsent records that the store did not confirm a delete or a remove, but answered that the key or the element
// was absent. A client calls it in Invoke, and returns no error.
//
// In a linearizable store such an answer is equivalent to a success. Any other store may have answered from a stale
// replica, with or without writing a tombstone. The checkers of weaker claims therefore let the operation explain an
// absence, but never require one.
func (o *Op) SetFoundAbsent() {
	if o.F == Delete || o.F == Remove {
		o.Out = foundAbsent
	}
}

// FoundAbsent reports whether an operation was marked by [Op.SetFoundAbsent].
func (o *Op) FoundAbsent() bool { return (o.F == Delete || o.F == Remove) && o.Out == foundAbsent }

// Acknowledged reports whether the store confirmed an operation: it is OK, and not [Op.FoundAbsent].
func (o *Op) Acknowledged() bool { return o.Outcome == OK && !o.FoundAbsent() }

// marked reports whether Out holds a mark instead of an output.
func (o *Op) marked() bool { return o.PartialContext() || o.FoundAbsent() }
