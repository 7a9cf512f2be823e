package verdict

// Claim names a property that a system may guarantee. checkers.Define returns its definition.
type Claim string

// The built-in claims.
const (
	Tested       Claim = "tested"
	Linearizable Claim = "linearizable"
	FreshReads   Claim = "no-stale-read"
	NoLostWrites Claim = "no-lost-write"
	Converges    Claim = "converges"
	Available    Claim = "available"
	Recovers     Claim = "recovers"

	Sequential        Claim = "sequential-per-key"
	ReadYourWrites    Claim = "read-your-writes"
	MonotonicReads    Claim = "monotonic-reads"
	MonotonicWrites   Claim = "monotonic-writes"
	WritesFollowReads Claim = "writes-follow-reads"
	ReplacesSeen      Claim = "replaces-seen"
	BoundedStaleness  Claim = "bounded-staleness"
	NoPhantoms        Claim = "no-phantom"
	NoComebacks       Claim = "no-comeback"
	NoResurrections   Claim = "no-resurrection"
	NoDuplicates      Claim = "no-duplicate"
	ConvergesWhenRead Claim = "converges-when-read"
	ServesBySide      Claim = "serves-by-side"
	Progresses        Claim = "progresses"
	NoCrash           Claim = "no-crash"
	NoForbiddenLog    Claim = "no-forbidden-log"
	Invariants        Claim = "invariants"
	Assertions        Claim = "assertions"

	NoLostElements Claim = "no-lost-element"
	AddWins        Claim = "add-wins"
	Counted        Claim = "counted"
	Conserved      Claim = "conserved"

	ConsistentLog     Claim = "consistent-log"
	EventuallyCounted Claim = "eventually-counted"

	WatchOrdered       Claim = "watch-ordered"
	WatchUnique        Claim = "watch-unique"
	WatchComplete      Claim = "watch-complete"
	WatchAtomic        Claim = "watch-atomic"
	WatchInRange       Claim = "watch-in-range"
	WatchNoPhantoms    Claim = "watch-no-phantom"
	MonotonicRevisions Claim = "monotonic-revisions"
	RevisionReads      Claim = "revision-reads"
)
