package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// The shapes of a partition.
const (
	shapeOne      = "one"      // one node alone
	shapeHalves   = "halves"   // two parts of (nearly) equal size
	shapeMajority = "majority" // a random minority against the rest
	shapeBridge   = "bridge"   // two parts, and one node that sees both
	shapeRing     = "ring"     // majorities-ring: every node sees a majority, no two the same one
	shapeOneWay   = "one-way"  // one node can receive but not send
	shapeDeaf     = "deaf"     // one node can send but not receive
	shapeIsolated = "isolated" // for an entry with a target and no shape
)

// Partition cuts links between nodes, or between the clients and nodes.
type Partition struct {
	ID    string
	Shape string
	// Text describes the sides for display: "n0 n1 | n2".
	Text  string
	Among []int // all participating nodes, ascending
	Links []harness.Link

	// The system's traffic on all links when they were cut and when they were restored, or nil if the world
	// cannot count it.
	cut, restored []harness.Traffic
	applied       int64 // when the links were cut
	// cutByOthers are the links of overlapping partitions, which need not be open.
	cutByOthers []harness.Link
	ownClients  bool // only a script's own clients use the links, so nothing can probe them
}

var (
	drawnShapes = []string{shapeOne, shapeHalves, shapeMajority, shapeBridge, shapeRing, shapeOneWay}
	nodeShapes  = append(slices.Clone(drawnShapes), shapeDeaf)
)

var partitionKind = Kind{
	Name:         "partition",
	Doc:          "cut the network between nodes",
	Variants:     append(slices.Clone(nodeShapes), ofClients, ofReplies),
	OnlyNamed:    []string{shapeDeaf, ofClients, ofReplies},
	Options:      []Option{Target.For("", ofClients, ofReplies), OneOf(leader, same).For(nodeShapes...)},
	conflicts:    partitionConflicts,
	VariantNeeds: map[string]harness.Capability{ofClients: harness.CanCutClients, ofReplies: harness.CanCutClients},
	VariantTraits: map[string]harness.Traits{
		ofReplies: harness.Partitions | harness.NotHunted, shapeDeaf: harness.Partitions | harness.NotHunted,
	},
	untold: drawnShapes, // a shape may be replaced by another
	Needs:  harness.CanCut,
	Traits: harness.Partitions,
	On:     Network,
	InAll:  true,
	Draw:   drawPartition,
	New:    func() harness.Fault { return &Partition{} },
}

func drawPartition(d Draw) harness.Fault {
	if namesClients(d) {
		return drawClientPartition(d)
	}
	nodes := len(d.Members)
	if nodes < 2 || len(d.Free) < nodes {
		return nil
	}
	if d.Variant == "" && d.Target() != "" || d.Variant == shapeMajority && d.placed() { // a majority of the role
		return isolate(d)
	}
	if d.Variant == shapeOneWay && d.wholeGroup() {
		return cutOutgoing(d)
	}
	shape := d.Variant
	if shape == "" {
		shapes := []string{shapeOne, shapeHalves, shapeMajority, shapeOneWay}
		if nodes >= 4 {
			shapes = append(shapes, shapeBridge)
		}
		if nodes >= 5 {
			shapes = append(shapes, shapeRing)
		}
		shape = shapes[d.Rand.IntN(len(shapes))]
	}
	order := d.Rand.Perm(nodes)
	for i := range order {
		order[i] = d.Members[order[i]]
	}
	return NewPartition(d.ID, shape, slices.Concat(d.chosen, allBut(order, d.chosen)))
}

// isolate cuts the target off from the other nodes, or each node from each if there are no others.
func isolate(d Draw) harness.Fault {
	side := d.Targets()
	p := &Partition{ID: d.ID, Shape: shapeIsolated, Among: slices.Clone(d.Members)}
	switch rest := allBut(d.Members, side); {
	case len(rest) == 0 || d.Has("all") && !d.placed():
		p.Links, p.Text = p.all(), strings.ReplaceAll(nodeList(p.Among), " ", " | ")
	case side == nil:
		return nil
	default:
		p.split(side, rest)
	}
	return p
}

func allBut(nodes, except []int) []int {
	return slices.DeleteFunc(slices.Clone(nodes), func(n int) bool { return slices.Contains(except, n) })
}

// NewPartition returns a partition of the given shape. The nodes take their positions in order, a
// permutation of the cluster's nodes. If there are too few nodes, a simpler shape is used.
func NewPartition(id, shape string, order []int) *Partition {
	n := len(order)
	if shape == shapeRing && n < 4 {
		shape = shapeBridge // three nodes in a ring all see each other
	}
	if shape == shapeBridge && n < 3 {
		shape = shapeOne
	}
	p := &Partition{ID: id, Shape: shape, Among: sorted(order)}
	switch shape {
	case shapeHalves:
		p.split(order[:n/2], order[n/2:])
	case shapeMajority:
		k := max(minority(n), 1)
		p.split(order[:k], order[k:])
	case shapeBridge:
		// order[0] is the bridge.
		k := 1 + (n-1)/2
		p.split(order[1:k], order[k:])
		p.Text = nodeList(sorted(order[1:k])) + " | " + nodeList(order[:1]) + " sees both | " +
			nodeList(sorted(order[k:]))
	case shapeRing:
		// Each node stays connected to enough of its nearest neighbours to form a majority. Distance is
		// symmetric, so the links are too.
		reach := (n/2 + 1) / 2
		for i, a := range order {
			for j, b := range order {
				gap := (j - i + n) % n
				if gap = min(gap, n-gap); gap > reach {
					p.Links = append(p.Links, harness.Link{From: a, To: b})
				}
			}
		}
		p.Text = "ring " + nodeList(order)
	case shapeOneWay:
		for _, b := range order[1:] {
			p.Links = append(p.Links, harness.Link{From: order[0], To: b})
		}
		p.Text = nodeList(order[:1]) + " is not heard by " + nodeList(sorted(order[1:]))
	case shapeDeaf:
		for _, b := range order[1:] {
			p.Links = append(p.Links, harness.Link{From: b, To: order[0]})
		}
		p.Text = nodeList(order[:1]) + " does not hear " + nodeList(sorted(order[1:]))
	default:
		p.Shape = shapeOne
		p.split(order[:1], order[1:])
	}
	slices.SortFunc(p.Links, func(a, b harness.Link) int {
		return cmp.Or(a.From-b.From, a.To-b.To)
	})
	return p
}

// split cuts everything between two sides.
func (p *Partition) split(a, b []int) {
	p.Links = append(p.Links, linksBetween(a, b)...)
	p.Text = nodeList(sorted(a)) + " | " + nodeList(sorted(b))
}

func sorted(nodes []int) []int {
	return slices.Sorted(slices.Values(nodes))
}

// Kind implements harness.Fault.
func (p *Partition) Kind() string { return partitionKind.Name }

// String returns the shape and the sides.
func (p *Partition) String() string { return p.Shape + ": " + p.Text }

// Nodes returns the nodes at either end of a cut link.
func (p *Partition) Nodes() []int { return ends(p.Links) }

// ends returns the nodes at either end of some links, ascending.
func ends(links []harness.Link) []int {
	var nodes []int
	for _, l := range links {
		nodes = append(nodes, l.From, l.To)
	}
	return allBut(xslices.SortedSet(nodes), []int{harness.Clients})
}

// Partition implements harness.Partitioning.
func (p *Partition) Partition() *history.Partition {
	return &history.Partition{Among: p.Among, Links: p.Links}
}

// Apply implements harness.Fault.
func (p *Partition) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	p.applied = w.Now()
	err := w.Cut(ctx, p.ID, p.Links, lease)
	if err == nil {
		p.cut, err = p.traffic(ctx, w)
	}
	return err
}

// ProveApplied probes all links and verifies that exactly the cut links drop the probes, and that
// none of the system's messages cross them.
func (p *Partition) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	if p.cutsClients() {
		return p.clientsStopped(ctx, w, feltWatch, false)
	}
	evidence, _, err := p.inForce(ctx, w)
	return evidence, err
}

// ProveInForce probes again, and requires that some of the system's messages were blocked.
func (p *Partition) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	if p.cutsClients() {
		return p.clientsStopped(ctx, w, feltPatience, true)
	}
	evidence, stopped, err := p.inForce(ctx, w)
	if err == nil && p.cut != nil && stopped == 0 {
		err = fmt.Errorf("the system has sent nothing over the links that are cut: %w", harness.ErrIdle)
	}
	return proved(err, evidence)
}

// inForce verifies the partition, and counts the system's messages that it has blocked.
func (p *Partition) inForce(ctx context.Context, w harness.World) (evidence string, stopped uint64, err error) {
	earlier, err := p.traffic(ctx, w)
	if err != nil {
		return "", 0, err
	}
	evidence, err = p.probe(ctx, w, p.Links)
	switch {
	case err != nil:
		return "", 0, err
	case p.cut == nil:
		return evidence + unseen, 0, nil
	}
	now, err := p.traffic(ctx, w)
	if err != nil {
		return "", 0, err
	}
	stopped, arrived, err := p.own(ctx, w, now, earlier, p.cut, p.Links)
	evidence, err = proved(err, fmt.Sprintf("%s; of the system's own messages %d were stopped there, "+
		"and %d arrived elsewhere", evidence, stopped, arrived))
	return evidence, stopped, err
}

// Heal implements harness.Fault.
func (p *Partition) Heal(ctx context.Context, w harness.World) error {
	err := w.Restore(ctx, p.ID)
	if err == nil {
		p.restored, err = p.traffic(ctx, w)
	}
	return err
}

// ProveHealed verifies that probes and the system's messages arrive on all links.
func (p *Partition) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	if p.cutsClients() {
		return p.clientsBack(ctx, w)
	}
	evidence, err := p.probe(ctx, w, nil)
	if err != nil || p.restored == nil {
		return proved(err, evidence)
	}
	earlier, wrong := p.restored, error(nil)
	err = watch(ctx, w, feltWatch, func() (bool, error) {
		now, err := p.traffic(ctx, w)
		if err != nil {
			return false, err
		}
		_, _, wrong = p.own(ctx, w, now, earlier, p.restored, nil)
		earlier = now
		return !slices.ContainsFunc(delta(now, p.restored), func(t harness.Traffic) bool {
			return t.Delivered == 0
		}), nil
	})
	return proved(errors.Join(err, wrong), evidence)
}

// all returns every link that the partition could cut.
func (p *Partition) all() []harness.Link {
	if p.cutsClients() {
		return clientLinks(p.Among)
	}
	var links []harness.Link
	for _, a := range p.Among {
		for _, b := range p.Among {
			if a != b {
				links = append(links, harness.Link{From: a, To: b})
			}
		}
	}
	return links
}

// traffic counts the system's own messages on all links so far; nil if this world
// cannot.
func (p *Partition) traffic(ctx context.Context, w harness.World) ([]harness.Traffic, error) {
	t, err := w.Traffic(ctx, p.all())
	if errors.Is(err, errors.ErrUnsupported) && !p.cutsClients() {
		return nil, nil
	}
	return t, err
}

// delta returns the traffic between two samples.
func delta(now, since []harness.Traffic) []harness.Traffic {
	d := slices.Clone(now)
	for i := range d {
		d[i].Sent -= since[i].Sent
		d[i].Delivered -= since[i].Delivered
	}
	return d
}

// convincing is how many messages a link must lose to count as cut. A single message can be lost by chance.
const convincing = 10

// own checks the system's traffic after the sample since. Cut links must deliver nothing. Open links must
// deliver something, unless all their messages were sent after the sample earlier. It returns the numbers of
// messages sent on cut links and delivered on open ones.
func (p *Partition) own(
	ctx context.Context, w harness.World, now, earlier, since []harness.Traffic, cut []harness.Link,
) (stopped, arrived uint64, err error) {
	late, got := delta(earlier, since), delta(now, since)
	due := w.Now() + int64(zoneDelay(w))
	var wrong []string
	for i, l := range p.all() {
		switch cut := slices.Contains(cut, l); {
		case cut && got[i].Delivered > 0:
			wrong = append(wrong, fmt.Sprintf("%d arrived on %s, which is cut", got[i].Delivered, l))
		case cut:
			stopped += got[i].Sent
		case slices.Contains(p.cutByOthers, l):
		case got[i].Delivered == 0 && late[i].Sent >= convincing &&
			!p.silenceExplained(ctx, w, l, now[i].Delivered, due):
			wrong = append(wrong, fmt.Sprintf("none of %d arrived on %s, which is not cut", late[i].Sent, l))
		default:
			arrived += got[i].Delivered
		}
	}
	if wrong != nil {
		return 0, 0, fmt.Errorf("of %s own messages %s", whose(p), strings.Join(wrong, ", "))
	}
	return stopped, arrived, nil
}

// probe verifies that exactly the given links are cut.
func (p *Partition) probe(ctx context.Context, w harness.World, cut []harness.Link) (string, error) {
	links := p.all()
	arrived, err := w.Probe(ctx, links)
	if err != nil {
		return "", fmt.Errorf("probing the network: %w", err)
	}
	var wrong []string
	open := len(links) - len(cut)
	for i, l := range links {
		want := !slices.Contains(cut, l)
		if want && !arrived[i] && slices.Contains(p.cutByOthers, l) {
			open--
			continue
		}
		if arrived[i] != want {
			what := "dropped"
			if arrived[i] {
				what = "delivered"
			}
			wrong = append(wrong, fmt.Sprintf("n%d→n%d %s", l.From, l.To, what))
		}
	}
	if wrong != nil {
		return "", fmt.Errorf("of %d links %d should be cut, but: %s", len(links), len(cut), strings.Join(wrong, ", "))
	}
	return fmt.Sprintf("probes dropped on %d links and delivered on %d, as asked", len(cut), open), nil
}

// Validate returns an error if the fields of a stored fault are invalid.
func (p *Partition) Validate() error {
	if len(p.Among) < 2 && !p.cutsClients() {
		return errors.New("a partition needs at least two nodes in Among: the schedule may be from an earlier version")
	}
	if len(p.Links) == 0 {
		return errors.New("a partition needs at least one entry in Links")
	}
	all := p.all()
	for _, l := range p.Links {
		if !slices.Contains(all, l) {
			return fmt.Errorf("a partition among %s cuts the link from n%d to n%d", nodeList(p.Among), l.From, l.To)
		}
	}
	return nil
}
