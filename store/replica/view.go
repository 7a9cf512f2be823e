package replica

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fxamacker/cbor/v2"
)

// View lists the members of the cluster. Views have consecutive epochs, and each is chosen by consensus; see
// reconfigure.go.
//
//	settled        joint                     settled
//	epoch 4        epoch 5                   epoch 6
//	0 1 2    ───▶  0 1 2 → 0 1 3     ───▶    0 1 3
//	               quorums of both
//	               records move
//
// In a joint view a request needs a quorum of both the old and the new replicas of its key. (Joint consensus of Raft,
// Ongaro and Ousterhout, USENIX ATC 2014; for registers Lynch and Shvartsman, RAMBO, DISC 2002.)
type View struct {
	_       struct{} `cbor:",toarray"`
	Epoch   uint64
	Members []Member // ascending by ID; in a joint view, the new members
	Before  []Member // in a joint view, the old members; otherwise nil
	// Retired are the IDs of removed nodes. They are never reused, because messages in flight would be attributed to
	// the new node, and its stamps would collide with the old node's.
	Retired uint64 // a bit each, the lowest for node 0
	// Floor is below every logical stamp that is issued in this view, see
	// collect.go.
	Floor int64
}

// Member is a node of a View.
type Member struct {
	_    struct{} `cbor:",toarray"`
	ID   NodeID
	Addr string // for drivers: where the others reach it
	// Lost, in Before, means that the node's disk is gone, so the change does not wait for its records.
	Lost bool
}

// Change adds and removes any number of members at once.
type Change struct {
	Add    []Member // ID and Addr
	Remove []NodeID
	// Lost means that the disks of the removed nodes are gone. With W = 1 they may have had the only copy of a write,
	// and with R = 1 they may answer reads by themselves; so without Lost the change waits for them.
	Lost bool
}

// reserved is the prefix of this package's internal keys.
const reserved = "\x00assay/"

const (
	// viewKey stores this node's current view. It is not replicated.
	viewKey = reserved + "view"
	// registerKey is the register on which the members agree on the next
	// view: a key of CASPaxos whose replicas are all members.
	registerKey = reserved + "views"
)

// joint reports whether a change is in progress.
func (v *View) joint() bool { return v.Before != nil }

// find returns the member with a number, nil if there is none.
func (v *View) find(id NodeID) *Member { return find(v.Members, id) }

func find(members []Member, id NodeID) *Member {
	for i := range members {
		if members[i].ID == id {
			return &members[i]
		}
	}
	return nil
}

// member returns a node that belongs to the cluster, staying or leaving or joining;
// nil if it does not.
func (v *View) member(id NodeID) *Member {
	if m := v.find(id); m != nil {
		return m
	}
	return find(v.Before, id)
}

// firstView returns the one that a cluster begins with.
func firstView(c *Config) View {
	if c.Gossip == 0 {
		return View{Members: numbered(c)}
	}
	if c.Join {
		return View{}
	}
	return View{Epoch: 1, Members: numbered(c)}
}

func numbered(c *Config) []Member {
	members := make([]Member, c.Nodes)
	for i := range members {
		members[i].ID = NodeID(i)
		if i < len(c.Addrs) {
			members[i].Addr = c.Addrs[i]
		}
	}
	return members
}

// after returns the joint view that applies a change to a settled view, or an error if the change is invalid.
func (v *View) after(ch *Change, c *Config) (View, error) {
	next := View{Epoch: v.Epoch + 1, Before: slices.Clone(v.Members), Retired: v.Retired, Floor: v.Floor}
	for i := range next.Before {
		m := &next.Before[i]
		if !slices.Contains(ch.Remove, m.ID) {
			next.Members = append(next.Members, *m)
			continue
		}
		m.Lost = ch.Lost
		next.Retired |= 1 << m.ID
	}
	for _, id := range ch.Remove {
		if v.find(id) == nil {
			return View{}, fmt.Errorf("node %d is no member: the members are %s", id, v)
		}
	}
	for _, m := range ch.Add {
		switch {
		case m.ID >= MaxNodes:
			return View{}, fmt.Errorf("node %d cannot be added: the numbers of nodes are 0 to %d", m.ID, MaxNodes-1)
		case v.find(m.ID) != nil || find(next.Members, m.ID) != nil:
			return View{}, fmt.Errorf("node %d is a member already, or named twice: "+
				"give the new node a number of its own; the members are %s", m.ID, v)
		case next.Retired&(1<<m.ID) != 0:
			return View{}, fmt.Errorf("node %d has left the cluster, and its number is not used again: give the new node another one", m.ID)
		}
		next.Members = append(next.Members, Member{ID: m.ID, Addr: m.Addr})
	}
	slices.SortFunc(next.Members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	if most := c.mostReplicas(); len(next.Members) < most {
		return View{}, fmt.Errorf("%d members would be left, and keys have %d replicas: add nodes in the same change",
			len(next.Members), most)
	}
	return next, nil
}

// done reports whether the view already includes the change.
func (v *View) done(ch *Change) bool {
	for _, m := range ch.Add {
		if have := v.find(m.ID); have == nil || have.Addr != m.Addr {
			return false
		}
	}
	for _, id := range ch.Remove {
		if v.find(id) != nil || v.Retired&(1<<id) == 0 {
			return false
		}
	}
	return true
}

// settled returns the view that ends a joint one.
func (v *View) settled() View {
	return View{Epoch: v.Epoch + 1, Members: v.Members, Retired: v.Retired, Floor: v.Floor}
}

// bumped returns the view that begins a new epoch with the same members.
func (v *View) bumped(floor int64) View {
	next := v.settled()
	next.Floor = max(next.Floor, floor)
	return next
}

// same reports whether two views have the same members, and no change in progress.
func (v *View) same(other *View) bool {
	return !v.joint() && !other.joint() && slices.Equal(v.Members, other.Members)
}

// valid reports whether a view, which may be untrusted, is well formed.
func (v *View) valid() bool {
	return v.Epoch > 0 && len(v.Members) > 0 && ascending(v.Members) && ascending(v.Before) &&
		(v.Before == nil || len(v.Before) > 0)
}

func ascending(members []Member) bool {
	for i, m := range members {
		if m.ID >= MaxNodes || i > 0 && members[i-1].ID >= m.ID {
			return false
		}
	}
	return true
}

// encode returns the stored form of a view. Equal views have equal encodings.
func (v *View) encode() []byte {
	b, err := cbor.Marshal(v)
	if err != nil {
		panic("replica: a view cannot be encoded: " + err.Error()) // it has plain fields only
	}
	return b
}

func decodeView(b []byte) (View, error) {
	var v View
	if err := cbor.Unmarshal(b, &v); err != nil {
		return View{}, fmt.Errorf("replica: a stored view cannot be read: %w", err)
	}
	if !v.valid() {
		return View{}, fmt.Errorf("replica: the stored view %s is invalid", &v)
	}
	return v, nil
}

// String returns the members as in "0 1 2", or "0 1 2 → 0 1 3" while they change.
func (v *View) String() string {
	if v.joint() {
		return numbers(v.Before) + " → " + numbers(v.Members)
	}
	return numbers(v.Members)
}

func numbers(members []Member) string {
	var b strings.Builder
	for i, m := range members {
		if i > 0 {
			b.WriteByte(' ')
		}
		fmt.Fprint(&b, m.ID)
	}
	return b.String()
}
