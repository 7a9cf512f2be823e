package simstore

import (
	"slices"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
)

// Spread implements [sim.Replicator]. The stamps of siblings have no order, so they tell no version.
// Uneven quorums would report an exposure for nearly every request, and take the guidance from other runs.
func (s *System) Spread(w *sim.World, id int, key string, answer any, copies []sim.Copy) (sim.Spread, bool) {
	told, ok := answer.(replica.Reply)
	at, up := w.Node(id).(*node)
	if !ok || !up || key == "" || s.profile.Causal() || s.profile.unevenQuorums || told.Err != nil && !mismatched(told) {
		return sim.Spread{}, false
	}
	key = s.profile.StoredKey(key)
	valued := false // some replica has a value that is no newer than what was told
	var room [replica.MaxNodes]replica.NodeID
	for _, r := range at.core.Placement().AppendReplicas(room[:0], key) {
		c := sim.Copy{Node: int(r)}
		// One in another epoch does not answer.
		if n, up := w.Node(c.Node).(*node); up && n.core.View().Epoch == at.core.View().Epoch {
			now, synced, err := n.log.versions(key)
			valued = valued || now.valueUpTo(told.Stamp) || synced.valueUpTo(told.Stamp)
			switch {
			case err != nil: // it refuses
			case now.stamp.Less(told.Stamp):
				c.State = sim.Stale
			case synced.stamp.Less(told.Stamp):
				c.State = sim.Unsynced
			}
		}
		copies = append(copies, c)
	}
	if !valued { // a tombstone that was collected is not missed
		for i := range copies {
			copies[i].State = sim.Synced
		}
	}
	return sim.Spread{Heard: told.Reached, Replicas: copies}, true
}

// version is a record without its value.
type version struct {
	stamp  replica.Stamp
	absent bool
}

func versionIn(rec *replica.Record) version { return version{rec.Stamp, rec.Absent()} }

func (v version) valueUpTo(s replica.Stamp) bool { return !v.absent && !s.Less(v.stamp) }

// replaced is a version whose successor is not synced yet.
type replaced struct {
	version
	of  *entry
	end int // of the successor in the log
}

// versions returns what the log has of a key now, and what it would after a loss of power. The error says
// that the record is damaged.
func (l *simLog) versions(key string) (now, synced version, err error) {
	e := l.newest[key]
	if e == nil {
		return version{absent: true}, version{absent: true}, nil
	}
	rec, err := l.read(key, e)
	if i := slices.IndexFunc(l.unsynced, func(r replaced) bool { return r.of == e }); i >= 0 {
		return versionIn(rec), l.unsynced[i].version, err
	}
	return versionIn(rec), versionIn(rec), err
}

// synced is told that so many bytes of the log are durable.
func (l *simLog) synced(size int) {
	l.unsynced = slices.DeleteFunc(l.unsynced, func(r replaced) bool { return r.end <= size })
}
