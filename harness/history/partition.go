package history

import (
	"cmp"
	"slices"
	"strconv"
)

// Link is one direction between two nodes, or between a node and the [Clients].
type Link struct{ From, To int }

// Clients stands for all clients at one end of a [Link].
const Clients = -1

// OfClients reports whether the clients are at one of its ends.
func (l Link) OfClients() bool { return l.From == Clients || l.To == Clients }

// String returns "n0→n1" or "clients→n1".
func (l Link) String() string { return endName(l.From) + "→" + endName(l.To) }

func endName(end int) string {
	if end == Clients {
		return "clients"
	}
	return "n" + strconv.Itoa(end)
}

// Partition is which links a fault cut.
type Partition struct {
	Among []int  `json:"among"` // the nodes that could be cut off from each other, ascending
	Links []Link `json:"links"` // those that were cut
}

// Sides returns the groups of nodes that the partition kept apart, the smallest first. It returns nil unless the groups
// are disconnected from each other and fully connected within, so for a cut in one direction, a bridge, a ring, a cut
// of clients, and no partition at all.
func (p *Partition) Sides() [][]int {
	if p == nil || slices.ContainsFunc(p.Links, Link.OfClients) {
		return nil
	}
	cut := make(map[int][]int, len(p.Among)) // whom a node does not reach, ascending
	for _, l := range p.Links {
		cut[l.From] = append(cut[l.From], l.To)
	}
	for from, to := range cut {
		slices.Sort(to)
		cut[from] = slices.Compact(to)
	}
	// The nodes that n reaches form its side, provided that they all reach the same nodes.
	var sides [][]int
	placed := make(map[int]bool, len(p.Among))
	for _, n := range p.Among {
		if placed[n] {
			continue
		}
		var side []int
		for _, m := range p.Among {
			if _, is := slices.BinarySearch(cut[n], m); is {
				continue
			}
			if placed[m] || !slices.Equal(cut[m], cut[n]) {
				return nil
			}
			side = append(side, m)
		}
		if !slices.Contains(side, n) {
			return nil
		}
		for _, m := range side {
			placed[m] = true
		}
		sides = append(sides, side)
	}
	if len(sides) < 2 {
		return nil
	}
	slices.SortStableFunc(sides, func(a, b []int) int { return cmp.Compare(len(a), len(b)) })
	return sides
}
