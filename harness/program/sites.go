package program

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/domain/fileclass"
)

var _ harness.SiteWorld = (*World)(nil)

// mostFileSites bounds the sites of a server that names its files at random. Further files share the object "other".
const mostFileSites = 1000

// A site counts the passes of one [harness.Site].
type site struct {
	name   string
	passes uint64         // of all nodes
	byNode []harness.Site // without Name and Node
}

// A siteKey is a site as a machine reports it.
type siteKey struct {
	point  harness.SitePoint
	object string
}

// siteTable has the sites that the nodes have passed.
type siteTable struct {
	byKey  map[siteKey]*site
	byName map[string]*site
}

// unlistable matches the characters that have a meaning in a fault list or a pattern.
var unlistable = regexp.MustCompile(`[^\w./-]`)

// find returns the site of a key, in a world of so many nodes.
func (t *siteTable) find(key siteKey, nodes int) *site {
	if s := t.byKey[key]; s != nil {
		return s
	}
	if t.byKey == nil {
		t.byKey, t.byName = map[siteKey]*site{}, map[string]*site{}
	}
	name := string(key.point) + "/" + key.object
	if strings.HasPrefix(key.object, "/") {
		name = string(key.point) + unlistable.ReplaceAllString(fileclass.Of(key.object, "N"), "_")
		if t.byName[name] == nil && len(t.byName) >= mostFileSites {
			name = string(key.point) + "/other"
		}
	}
	if t.byName[name] == nil {
		t.byName[name] = &site{name: name, byNode: make([]harness.Site, nodes)}
	}
	t.byKey[key] = t.byName[name]
	return t.byName[name]
}

// Sites implements [harness.SiteWorld]. It also works after Close.
func (w *World) Sites() (all []harness.Site) {
	for name, s := range w.sites.byName {
		for node, passed := range s.byNode {
			if passed.Name, passed.Node = name, node; passed.Count > 0 {
				all = append(all, passed)
			}
		}
	}
	slices.SortFunc(all, func(a, b harness.Site) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Node, b.Node)) })
	return all
}

// Reached returns "site:NAME" for each site that a node has passed, sorted.
func (w *World) Reached() (all []string) {
	for name := range w.sites.byName {
		all = append(all, "site:"+name)
	}
	slices.Sort(all)
	return all
}

// nodeSites implements machine.Sites for the processes of a node.
type nodeSites struct{ *node }

func (n nodeSites) Pass(now int64, point harness.SitePoint, object string) (end func()) {
	s := n.w.sites.find(siteKey{point, object}, len(n.w.nodes))
	own := &s.byNode[n.id]
	if own.Count == 0 {
		own.First = now
	}
	s.passes++
	own.Count, own.Last = own.Count+1, now
	if n.w.crashPoints != nil {
		n.w.crashPoints.pass(n.node, s, now)
	}
	if n.trap == nil {
		return nil
	}
	return n.trap.pass(n.node, s, now)
}

func (n nodeSites) Shrinks(path string) {
	s := n.w.sites.find(siteKey{harness.BeforeTruncate, path}, len(n.w.nodes))
	s.byNode[n.id].Shrinks = true
}

func (n nodeSites) Delay(failpoint string) time.Duration {
	if n.delay.Choose == nil {
		return 0
	}
	return n.delay.Choose(string(harness.Failpoint) + "/" + failpoint)
}

func (n nodeSites) IsClient(machine int) bool { return machine == len(n.w.nodes) }
