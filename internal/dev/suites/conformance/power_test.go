package conformance

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

// A loss of power finds so many files, each with a synced head and so many pages that are not synced.
const files, unsynced = 12, 3

// newcomer is one more file, whose name is not synced either.
const newcomer = "newcomer"

// listed is an empty file that only a sync of its directory has saved.
const listed = "listed"

// journaled is an empty file that only a later synced append to a different file has saved.
const journaled = "journaled"

// head fills a page, since Linux may split a write that crosses the end of one.
var head = bytes.Repeat([]byte{'h'}, len(page))

// tails returns what a loss of power leaves behind the head of each file. The heads must be there.
func (s *scene) tails(f harness.Fault) (left [][]byte) {
	node := f.Nodes()[0]
	s.tell(node, witness.Request{Op: witness.Rest})
	for i := range files {
		s.store(node, fmt.Sprint(exhibit, i), head)
	}
	s.tell(node, appendTo(listed, nil))
	s.tell(node, appendTo(control, nil))
	s.tell(node, fsync("."))
	if harness.VariantOf(f) == string(harness.LoseNames) { // in the others, listed depends on its directory
		s.tell(node, appendTo(journaled, nil))
		s.tell(node, appendTo(control, page))
		s.tell(node, fsync(control))
	}
	for i := range files * unsynced {
		s.tell(node, appendTo(fmt.Sprint(exhibit, i%files), page))
	}
	s.tell(node, appendTo(newcomer, page))
	s.downUnder(f)
	s.tell(node, read(listed))
	for i := range files {
		tail, ok := bytes.CutPrefix(s.tell(node, read(fmt.Sprint(exhibit, i))).Data, head)
		require.True(s, ok, "what was synced is there")
		left = append(left, tail)
	}
	return left
}

// intact returns how many whole pages a tail begins with, and what follows them.
func intact(tail []byte) (pages int, rest []byte) {
	for rest = tail; bytes.HasPrefix(rest, page); rest = rest[len(page):] {
		pages++
	}
	return pages, rest
}

// power: each file keeps a prefix of its own of what was not synced, and at most one torn write.
func power(s *scene, f *nemesis.Power) {
	var kept []int
	for _, tail := range s.tails(f) {
		pages, rest := intact(tail)
		require.LessOrEqual(s, len(rest), len(page))
		kept = append(kept, pages)
	}
	require.Less(s, slices.Min(kept), slices.Max(kept), "pages kept: %v", kept)
}

// powerUnsynced: nothing is left that was not synced.
func powerUnsynced(s *scene, f *nemesis.Power) {
	require.Empty(s, slices.Concat(s.tails(f)...))
	s.requireName(f, false)
}

// powerPrefix: each file keeps whole writes, and never all.
func powerPrefix(s *scene, f *nemesis.Power) {
	tails := s.tails(f)
	require.NotEmpty(s, slices.Concat(tails...))
	for _, tail := range tails {
		pages, rest := intact(tail)
		require.Less(s, pages, unsynced)
		require.Empty(s, rest)
	}
	s.requireName(f, true)
}

// powerTorn: each file keeps all but the end of its last write.
func powerTorn(s *scene, f *nemesis.Power) {
	for _, tail := range s.tails(f) {
		pages, rest := intact(tail)
		require.Equal(s, unsynced-1, pages)
		require.True(s, len(rest) > 0 && bytes.HasPrefix(page, rest), "%d bytes follow", len(rest))
	}
	s.requireName(f, true)
}

// powerPadded: each file keeps its length, and zeros follow the whole writes that are left.
func powerPadded(s *scene, f *nemesis.Power) {
	for _, tail := range s.tails(f) {
		pages, rest := intact(tail)
		require.Less(s, pages, unsynced)
		require.Equal(s, make([]byte, (unsynced-pages)*len(page)), rest)
	}
	s.requireName(f, true)
}

// powerNames: a file is gone if no sync followed its creation; the others keep all.
func powerNames(s *scene, f *nemesis.Power) {
	for _, tail := range s.tails(f) {
		require.Equal(s, bytes.Repeat(page, unsynced), tail)
	}
	s.tell(f.Targets[0], read(journaled))
	s.requireName(f, false)
}

// powerReorder: a name is gone although later ones survive, and one whose directory was synced stays.
func powerReorder(s *scene, f *nemesis.Power) {
	node := f.Targets[0]
	f.Files = newcomer + "*"
	s.tell(node, witness.Request{Op: witness.Rest})
	s.store(node, newcomer+"-synced", page)
	s.tell(node, appendTo(newcomer, page))
	s.tell(node, appendTo(control, page))
	s.downUnder(f)
	s.requireName(f, false)
	require.Equal(s, page, s.tell(node, read(control)).Data)
	require.Equal(s, page, s.tell(node, read(newcomer+"-synced")).Data)
}

func (s *scene) requireName(f harness.Fault, kept bool) {
	require.Equal(s, kept, s.ask(f.Nodes()[0], read(newcomer)).Err != "ENOENT", "a name that was not synced is there")
}
