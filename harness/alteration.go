package harness

// An Alteration is an external change to a node's files. See [World.AlterDisk].
type Alteration struct {
	Op    AlterOp
	Files Files
	// Bytes is the most that [Truncate] removes, and Seed selects the file.
	Bytes int64
	Seed  uint64
}

// AlterOp is a kind of [Alteration].
type AlterOp string

// The alterations.
const (
	// TakeSnapshot copies the current contents of the files, and changes nothing.
	TakeSnapshot AlterOp = "snapshot"
	// Rollback restores the latest snapshot, once. Files created since then are removed.
	Rollback AlterOp = "rollback"
	// Truncate removes the end of one file, chosen at random and weighted by its amount of data.
	// Trailing zeros are removed but not counted, because logs are often preallocated.
	Truncate AlterOp = "truncate"
)

// Damage is what an [Alteration] changed, found by comparing the files before and after.
type Damage struct {
	Files []string // sorted
	Bytes uint64   // removed or changed
	// Hits has the changed range of each regular file among Files.
	Hits []DiskHit `json:",omitempty"`
}

// AddDamage records damage to stored data: the number of places, and the total bytes.
func (f *Felt) AddDamage(places int, bytes uint64) {
	f.Damaged += uint64(places)
	f.DamagedBytes += bytes
}

// Betrayed reports whether the node may have lost data that it had synced: its files were damaged,
// or its disk both ignored syncs and lost writes.
func (f Felt) Betrayed() bool { return f.Damaged > 0 || f.IgnoredSyncs > 0 && f.Lost+f.LostNames > 0 }
