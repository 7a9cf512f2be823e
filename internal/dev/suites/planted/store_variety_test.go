package planted

import "github.com/assay-chaos/assay/checkers"

// inputs need a variation: other quorums, keyspaces, contexts, or unusual keys and values.
var inputs = []bug{
	{"a write waits for R replicas if W is larger", abd, in(coordinatorGo,
		"cmp.Or(q.W, u.W)", "min(cmp.Or(q.R, u.R), cmp.Or(q.W, u.W))")},
	{"a query waits for a majority at most", abd, in(coordinatorGo,
		"cmp.Or(q.R, u.R)", "min(cmp.Or(q.R, u.R), u.majority())")},
	{"the shortest prefix selects the keyspace", abd, in("store/replica/config.go",
		"cmp.Compare(len(b.Prefix), len(a.Prefix))", "cmp.Compare(len(a.Prefix), len(b.Prefix))")},
	{"writes under way are found by their key without its keyspace", abd, in("store/replica/gate.go",
		"seq, ok := g.byKey[key]\n", "seq, ok := g.byKey[key]\nfor _, e := range g.entries[g.head:] {\nif !ok && path.Base(e.write.Key) == path.Base(key) {\nseq, ok = g.byKey[e.write.Key]\n}\n}\n",
		"package replica\n", "package replica\nimport \"path\"\n")},
	{"the context of a put includes siblings that its client has not seen", noSiblingLost, in("store/replica/mint.go",
		"x.mint.seen.union(just(p.Stamp.dot()))", "x.best.siblings().Context")},
	{"an empty value is stored as a tombstone", abd, in(coordinatorGo,
		"Deleted: x.op == Delete,", "Deleted: len(x.value) == 0,")},
	{"a value loses a newline at its end", abd, in(coordinatorGo,
		"Value:   x.value,", "Value: []byte(strings.TrimSuffix(string(x.value), \"\\n\")),")},
	{"the length of a value has 16 bits", abd, in(coordinatorGo,
		"Value:   x.value,", "Value: x.value[:uint16(len(x.value))],")},
	{"a key is cut off at 255 bytes", abd, in(coordinatorGo,
		"Boot: r.boot, Key: q.Key}", "Boot: r.boot, Key: q.Key[:min(len(q.Key), 255)]}")},
}

var diskErrors = []bug{
	{"a write that failed is acknowledged", abd, in("store/replica/replica.go",
		"r.refuse(to, &m)", "r.send(to, &m)")},
	{"a record that cannot be read counts as never written", abd, in(localGo,
		"\tif err != nil || !found {\n", "if err != nil && !errors.Is(err, ErrCorrupt) {\nreturn Record{}, 0, nil\n} else if err != nil || !found {\n")},
	{"a failed sync is retried", breaks{claim: checkers.NoCrash, setting: "abd"}, in("internal/simstore/simfailure.go",
		"\t\tn.rewriteAt = 0\n\t\tn.copyLog()", "n.rewriteAt = 0\nn.disk.Sync(bootToken)")},
}
