package planted

import "github.com/assay-chaos/assay/checkers"

var members = []bug{
	{"a new member serves before it has its records", abd, in(placementGo,
		"(v.before == v.now || (s&v.before).len() >= size)", "true")},
	{"during a change only the old replicas count", abd, in(placementGo,
		"(s&v.now).len() >= size && (v.before == v.now || (s&v.before).len() >= size)", "(s&v.before).len() >= size")},
	{"during a change a majority of the new acceptors is enough", paxos, in(placementGo,
		"(v.before == v.now || 2*(s&v.before).len() > v.before.len())", "true")},
	{"during a change a majority of the old acceptors is enough", paxos, in(placementGo,
		"2*(s&v.now).len() > v.now.len() && (v.before == v.now || 2*(s&v.before).len() > v.before.len())", "2*(s&v.before).len() > v.before.len()")},
	{"records are not moved", abd, in(moveGo,
		"return u.Sloppy || v.before != v.now && v.before.has(r.cfg.ID)", "return u.Sloppy && v.before != v.now")},
	{"values that were agreed on are not moved", paxos, in(moveGo,
		"if u == &ownRules {", "if u.Protocol == CASPaxos {")},
	{"a change ends without waiting for records to be moved", abd, in("store/replica/reconfigure.go",
		"row.Moved == v.Epoch {", "row.Moved <= v.Epoch {")},
	{"a record is moved once one new replica has it", abd, in(moveGo,
		"x.r = x.w\n", "x.r, x.w = x.w, 1\n")},
	{"only the first page of records is moved", abd, in(moveGo,
		"p.from, p.scanned = h, false", "p.from, p.scanned = h, true")},
	{"a record that could not be moved is not tried again", abd, in(moveGo,
		"\t\tp.todo = append(p.todo, key)\n\t\treturn\n", "")},
	{"tombstones are not moved", abd, in(moveGo,
		"if rec.IsZero() {", "if rec.Absent() {")},
	{"messages of an older view are handled", abd, in(membershipGo,
		"case m.Epoch != r.epoch():", "case m.Epoch > r.epoch():")},
	{"a request under way keeps the replicas of the old view", abd, in(membershipGo,
		"\t\t\tx.voters = r.placement.voters(x.message.Key)\n", "")},
	{"a node starts in the first view", abd, in(membershipGo,
		"if found {\n\t\treturn decodeView(rec.Value)", "if found && !cfg.Join {\nreturn firstView(cfg), nil\n} else if found {\nreturn decodeView(rec.Value)")},
}

var tombstones = []bug{
	{"a replica does not tell of a tombstone", abd, in(localGo,
		"if !rec.IsZero() {\n\t\tif r.inDoubt", "if !rec.Absent() {\nif r.inDoubt")},
	{"a tombstone that is read is not written back", abd, in(coordinatorGo,
		"case !x.rules.WriteBack, x.best.IsZero(),", "case !x.rules.WriteBack, x.best.Absent(),")},
	{"a delete leaves no tombstone", abd, in(localGo,
		"\tif rec.Deleted {\n\t\tr.entomb(key)", "if rec.Deleted {\nrec = Record{}")},
	{"a start skips the tombstones in the log", abd, in(simlogGo,
		"} else {\n\t\t\tl.found(", "} else if !rec.Deleted {\nl.found(")},
	{"a tombstone is collected by its age alone", abd, in(collectGo,
		"\t\tif !r.alive(s.pop()) {\n\t\t\treturn\n\t\t}", "s.pop()",
		"p.step, p.at = collectBury, r.now.Mono", "p.step, p.at, p.todo = collectForget, r.now.Mono, 0")},
	{"a tombstone is collected once W replicas have it", abd, in(collectGo,
		"jobBury, rec, x.voters.now.len()", "jobBury, rec, x.w")},
	{"a tombstone is collected while older messages are on their way", abd, in(collectGo,
		"= collectFence, r.epoch(), 0, 0", "= collectForget, r.epoch(), 0, 0")},
	{"collecting a tombstone takes out what was written since", abd, in(collectGo,
		"|| !rec.Deleted || rec.Stamp != m.Record.Stamp ||", "||")},
}

var repair = []bug{
	{"anti-entropy leaves tombstones out", converges, in(repairGo,
		"case !x.push:", "case rec.Deleted:\ncase !x.push:",
		"if old := rec; rec.join(theirs) {", "if old := rec; !theirs.Deleted && rec.join(theirs) {")},
	{"anti-entropy always takes the same peer", converges, in(repairGo,
		"others.after(p.peer)", "others.after(r.cfg.ID)")},
	{"anti-entropy compares keys, not their versions", converges, in("store/replica/tree.go",
		"h := mix(hash, uint64(s.Counter))", "s = Stamp{}\nh := mix(hash, 0)")},
	{"anti-entropy skips the first part of each range", converges, in(repairGo,
		"i >= 0; i-- {", "i > 0; i-- {")},
	{"anti-entropy ends with the first peer that is silent", converges, in(repairGo,
		"== repairTries {\n\t\t\tp.stats.Abandoned++\n\t\t\tr.repairEnd()", "== repairTries {\np.wake = 0\nr.repair = nil")},
	{"anti-entropy overwrites what was written while it fetched", abd, in(repairGo,
		"if old := rec; rec.join(theirs) {", "if old := rec; rec.Stamp != theirs.Stamp {\nrec = *theirs")},
	{"a node's timer goes off once", converges, in(simnodeGo,
		"\tn.wake = 0\n", "")},
	{"read repair leaves out replicas that answer late", breaks{claim: checkers.ConvergesWhenRead, setting: "read-repair-only"}, in("store/replica/readrepair.go",
		"if x.answered|x.refused != x.voters.all() && x.deadline > r.now.Mono {", "if false {")},
	{"a hint is dropped although its replicas were not reached", breaks{claim: checkers.NoLostWrites, setting: "sloppy-majority"}, in("store/replica/handoff.go",
		"if d.held == r.placement.voters(d.key).all() {", "if true {")},
}

var siblings = []bug{
	{"a put replaces siblings that its client has not seen", noSiblingLost, in(causalGo,
		"s.merge(&Siblings{Context: seen})", "s.merge(&Siblings{Context: seen.union(s.Context)})")},
	{"a merge drops siblings that the other replica does not know", noSiblingLost, in(causalGo,
		"if order == 0 || !o.Context.includes(mine[0].Dot) {", "if order == 0 {")},
	{"dots are used again after a restart", noSiblingLost, in("store/replica/mint.go",
		"Dot{Node: r.cfg.ID, Boot: r.boot, Seq", "Dot{Node: r.cfg.ID, Boot: 1, Seq")},
	{"a dot is told before it is durable", breaks{claim: checkers.FreshReads, setting: "causal-siblings"}, in("store/replica/mint.go",
		"r.sendDurable(seq, from", "r.sendDurable(0*seq, from")},
}

var noSiblingLost = breaks{claim: checkers.NoLostWrites, setting: "causal-siblings"}
