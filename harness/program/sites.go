package program

import (
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

var _ harness.SiteWorld = (*World)(nil)

// Sites implements [harness.SiteWorld]. It also works after Close.
func (w *World) Sites() []harness.Site { return w.sites.Passed() }

// Reached returns "site:NAME" for each site that a node has passed, sorted.
func (w *World) Reached() (all []string) {
	for name := range w.sites.ByName {
		all = append(all, "site:"+name)
	}
	slices.Sort(all)
	return all
}

// nodeSites implements machine.Sites for the processes of a node.
type nodeSites struct{ *node }

func (n nodeSites) Pass(now int64, point harness.SitePoint, object string) (end func()) {
	if n.notSites.Cover(object) {
		return nil
	}

	s := n.w.sites.Find(point, object, len(n.w.nodes))
	s.Pass(n.id, now)
	if n.w.crashPoints != nil {
		n.w.crashPoints.pass(n.node, s, now)
	}
	if n.trap == nil {
		return nil
	}
	return n.trap.pass(n.node, s, now)
}

func (n nodeSites) Shrinks(path string) {
	if n.notSites.Cover(path) {
		return
	}

	s := n.w.sites.Find(harness.BeforeTruncate, path, len(n.w.nodes))
	s.ByNode[n.id].Shrinks = true
}

func (n nodeSites) Delay(failpoint string) time.Duration {
	if n.delay.Choose == nil {
		return 0
	}
	return n.delay.Choose(string(harness.Failpoint) + "/" + failpoint)
}

func (n nodeSites) IsClient(machine int) bool { return machine == len(n.w.nodes) }
