package harness

// An Alteration is done to the files of a node behind its back: see [World.AlterDisk].
type Alteration struct {
	Op    AlterOp
	Files Files
	// Bytes is how much [Truncate] cuts off at most, and Seed chooses its file.
	Bytes int64
	Seed  uint64
}

// AlterOp is a sort of [Alteration].
type AlterOp string

// The alterations.
const (
	// TakeSnapshot copies the files as they read at this moment, and changes nothing.
	TakeSnapshot AlterOp = "snapshot"
	// Rollback brings the latest snapshot back, once. Files that were made since are removed.
	Rollback AlterOp = "rollback"
	// Truncate cuts off the end of one file; the more data it has, the likelier it is the
	// one. Zeros at its end go too and do not count, since logs are often preallocated.
	Truncate AlterOp = "truncate"
)

// Damage is what an [Alteration] has changed, found by reading the files before and after.
type Damage struct {
	Files []string // sorted
	Bytes uint64   // that are gone, or are others
}

// AddDamage counts damage at rest: in so many places, and so many bytes in all.
func (f *Felt) AddDamage(places int, bytes uint64) {
	f.Damaged += uint64(places)
	f.DamagedBytes += bytes
}

// Betrayed reports whether the node may miss something that it had made durable: its files
// were damaged, or its disk has both ignored syncs and lost writes.
func (f Felt) Betrayed() bool { return f.Damaged > 0 || f.IgnoredSyncs > 0 && f.Lost+f.LostNames > 0 }
