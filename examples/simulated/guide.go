package main

import "github.com/assay-chaos/assay/harness/sim"

// With these two methods a hunt sees when the backups lack what a client was told, and strikes then.
var _ sim.Replicator = Store{}

// Classify tells which key a message or request is about.
func (Store) Classify(msg any) (key, kind string) {
	switch m := msg.(type) {
	case read:
		return m.key, "read"
	case write:
		return m.key, "write"
	}
	return "", ""
}

// Spread is given what a node passed to Host.Reply, and the key that Classify named for its request.
func (Store) Spread(w *sim.World, _ int, key string, answer any, copies []sim.Copy) (sim.Spread, bool) {
	told, ok := answer.(string)
	for i := range w.Nodes() {
		c := sim.Copy{Node: i, State: sim.Synced} // also one that is down: it misleads nobody
		if n, up := w.Node(i).(*node); up && n.data[key] != told {
			c.State = sim.Stale
		}
		copies = append(copies, c)
	}
	return sim.Spread{Replicas: copies}, ok
}
