package replica

import (
	"math/bits"

	"github.com/cespare/xxhash/v2"
)

// KeyHash returns the hash that orders keys for anti-entropy and [Storage.Scan]. All nodes and disks must agree on it:
// it is XXH64 with seed 0, and never changes.
func KeyHash(key string) uint64 { return xxhash.Sum64String(key) }

// The shape of a [tree]. It is the same at all nodes, however many keys they hold: 2^20 leaves, or about ten keys per
// leaf with ten million keys.
const (
	treeDepth  = 5 // of a leaf; the root's is 0
	treeBits   = 4 // hash bits per level
	treeFanout = 1 << treeBits
	leafShift  = 64 - treeDepth*treeBits // low hash bits that vary within a leaf
	leafMask   = 1<<leafShift - 1
)

// tree is a Merkle tree over a replica's keys and their stamps (Merkle, CRYPTO 1987). Two replicas have the same sum
// for a range of key hashes if they hold the same versions of the same keys there, and otherwise different sums, except
// with probability 2^-64.
//
//	depth 0            ┌──────── root ────────┐
//	depth 1            0    1    …    e    f        16 ranges
//	  …                     │
//	depth 5                 10000 … 1ffff           2^20 leaves
//	                        keys with these hashes
//
// The sum of a range is the XOR of its keys' sums (Bellare and Micciancio, EUROCRYPT 1997, call it an incremental
// hash). So a write costs one XOR at each depth, and the tree need not store its keys. XOR does not resist deliberate
// collisions, but peers are trusted anyway.
//
// Inner nodes are created only for ranges with several leaves in use: a small
// replica has a small tree, and a full one takes about 10 MB.
type tree struct {
	root treeNode
	sum  uint64 // of everything
}

type treeNode struct {
	sums [treeFanout]uint64
	kids *treeKids // nil while empty, and above the leaves
}

// treeKids are the parts of a node's range. A part without a node has its whole sum in one leaf.
type treeKids struct {
	nodes  [treeFanout]*treeNode
	leaves [treeFanout]uint32
}

// span is the range of key hashes that share their first depth*treeBits bits with from.
type span struct {
	depth uint8
	from  uint64
}

// child returns the i-th part of a span above the leaves.
func (s span) child(i int) span {
	return span{depth: s.depth + 1, from: s.from | uint64(i)<<(64-treeBits*int(s.depth+1))}
}

// last returns the highest hash of a span.
func (s span) last() uint64 { return s.from | (1<<(64-treeBits*int(s.depth)) - 1) }

// digit returns the index of the child that contains a hash, for a node at the given depth.
func digit(hash uint64, depth int) int {
	return int(hash >> (64 - treeBits*(depth+1)) & (treeFanout - 1))
}

// add XORs a difference into the sums of a key hash.
func (t *tree) add(hash, difference uint64) {
	t.sum ^= difference
	t.root.add(0, hash, difference)
}

func (n *treeNode) add(depth int, hash, difference uint64) {
	for leaf := uint32(hash >> leafShift); ; depth++ {
		i := digit(hash, depth)
		before := n.sums[i]
		n.sums[i] ^= difference
		if depth == treeDepth-1 {
			return
		}
		if n.kids == nil {
			n.kids = new(treeKids)
		}
		k := n.kids
		if k.nodes[i] == nil {
			if before == 0 || k.leaves[i] == leaf {
				k.leaves[i] = leaf
				return
			}
			k.nodes[i] = new(treeNode)
			k.nodes[i].add(depth+1, uint64(k.leaves[i])<<leafShift, before)
			k.leaves[i] = 0
		}
		n = k.nodes[i]
	}
}

// sums returns the sums of a span's children. The span must not be a leaf.
func (t *tree) sums(s span) (sums [treeFanout]uint64) {
	n := &t.root
	for depth := range int(s.depth) {
		if n.kids == nil {
			return sums
		}
		i := digit(s.from, depth)
		if n.kids.nodes[i] == nil {
			if only := uint64(n.kids.leaves[i]) << leafShift; (span{s.depth, only}).last() == s.last() {
				sums[digit(only, int(s.depth))] = n.sums[i]
			}
			return sums
		}
		n = n.kids.nodes[i]
	}
	return n.sums
}

// leaf returns the sum of the leaf of a key hash.
func (t *tree) leaf(hash uint64) uint64 {
	sums := t.sums(span{depth: treeDepth - 1, from: hash})
	return sums[digit(hash, treeDepth-1)]
}

// versionSum is what one version of a key adds to the sums: 0 for none.
func versionSum(hash uint64, s Stamp) uint64 {
	if s == (Stamp{}) {
		return 0
	}
	h := mix(hash, uint64(s.Counter))
	h = mix(h, uint64(s.Node))
	h = mix(h, s.Boot)
	return mix(h, s.Seq)
}

// mix folds a word into a hash, as wyhash does: a wide product of both, with
// constants of the golden ratio so that zeros do not stay zero.
func mix(h, x uint64) uint64 {
	hi, lo := bits.Mul64(h^0x9e3779b97f4a7c15, x^0xbf58476d1ce4e5b9)
	return bits.RotateLeft64(h, 23) ^ hi ^ lo
}
