package planted

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
)

var quorums = []bug{
	{"a read does not write back", abd, in(coordinatorGo,
		"case !x.rules.WriteBack, x.best", "case true, x.best")},
	{"a read answers before its write-back is stored by W", abd, in(coordinatorGo,
		"r.mark(markWriteBack)\n", "r.reply(x)\n")},
	{"replicas with an older record count as holders of the newest", abd, in(coordinatorGo,
		"if x.best.join(&m.Record) {\n\t\t\tx.holders = 0\n\t\t}", "x.best.join(&m.Record)")},
	{"a read whose write-back has failed answers all the same", abd, in(coordinatorGo,
		"\t\tr.fail(x, x.answered.len(), fmt", "\t\tif x.op == Get && x.round == roundStore {\nr.reply(x)\ncontinue\n}\nr.fail(x, x.answered.len(), fmt")},
	{"a write waits for one replica less", abd, in(coordinatorGo,
		"!x.replied && x.voters.enough(x.answered, x.w)", "!x.replied && x.voters.enough(x.answered, x.w-1)")},
	{"a query waits for one replica less", abd, in(coordinatorGo,
		"x.voters.enough(x.answered, x.r)", "x.voters.enough(x.answered, x.r-1)")},
	{"an acknowledgement that comes twice counts twice", abd, slices.Concat(repeatsPass, in(coordinatorGo,
		"x.round == roundStore:\n\t\tx.answered.add(from)", "x.round == roundStore:\nif x.answered.has(from) {\nx.w--\n}\nx.answered.add(from)"))},
	{"a reply to a query that comes twice counts twice", abd, slices.Concat(repeatsPass, in(coordinatorGo,
		"x.round == roundQuery:\n\t\tx.answered.add(from)", "x.round == roundQuery:\nif x.answered.has(from) {\nx.r--\n}\nx.answered.add(from)"))},
	{"a late reply to the query counts as an acknowledgement", abd, in(coordinatorGo,
		"x == nil || x.round != m.Round ||", "x == nil ||",
		"case m.Type == MsgStored && x.round == roundStore:", "case x.round == roundStore:")},
	{"a reply to an earlier start of the node counts", abd, in(coordinatorGo,
		"if m.Boot != r.boot {", "if false {")},
	{"a new stamp has the counter of the highest one", abd, in(coordinatorGo,
		"r.storeNew(x, r.counter+1)", "r.storeNew(x, r.counter)")},
	{"a new stamp ignores what the query has found", abd, in(coordinatorGo,
		"\t\tr.see(m.Record.Stamp)\n", "")},
	{"stamps with one counter are equal", abd, in("store/replica/api.go",
		"case s.Node != t.Node:\n\t\treturn s.Node < t.Node", "case true:\nreturn false")},
	{"two writes of one coordinator can have one stamp", abd, in(coordinatorGo,
		"Boot: r.boot, Seq: r.lastSeq}", "Boot: r.boot}")},
	{"wall-clock stamps have whole milliseconds", breaks{claim: checkers.FreshReads, setting: "majority-lww"}, in(coordinatorGo,
		"r.storeNew(x, r.now.Wall)", "r.storeNew(x, r.now.Wall/1e6)")},
	{"a replica stores whatever comes last", abd, in(localGo,
		"if old := rec; rec.join(&m.Record) {", "if old := rec; rec.Stamp != m.Record.Stamp {\nrec = m.Record")},
	{"a write that timed out is told as not done", abd, in(coordinatorGo,
		"Definite: x.op == Get || x.round == roundQuery,", "Definite: true,")},
	{"the R of a request is ignored", abd, in(coordinatorGo,
		"cmp.Or(q.R, u.R)", "u.R")},
	{"the W of a request is ignored", abd, in(coordinatorGo,
		"cmp.Or(q.W, u.W)", "u.W")},
	{"a coordinator that is no replica of the key votes", abd, in(coordinatorGo,
		"\tx.r, x.w = cmp", "x.voters.add(r.cfg.ID)\nx.r, x.w = cmp")},
	{"a request from the pool keeps the holders of the one before", abd, in(coordinatorGo,
		"*x = request{}", "*x = request{holders: x.holders, best: x.best}")},
	{"a value is cut off at 32 KiB", abd, in(coordinatorGo,
		"Value:   x.value,", "Value: x.value[:min(len(x.value), 32<<10)],")},
	{"a node that a request found silent is never asked again", breaks{claim: checkers.Recovers, setting: "abd"}, slices.Concat(
		in(coordinatorGo, "left := x.voters.all() &^ (x.answered | x.refused)", "left := x.voters.all() &^ (x.answered | x.refused | r.silent)"),
		in("store/replica/replica.go", "\tr.silent.remove(from)\n", ""))},
}

// repeatsPass lets the coordinator see answers of replicas that have answered.
var repeatsPass = in(coordinatorGo, "|| x.answered.has(from) || x.refused.has(from)", "|| x.refused.has(from)")

var durability = []bug{
	{"a store is acknowledged before it is durable", abd, in(localGo,
		"r.sendDurable(seq, from, &answer)\n}\n\n// refuse", "r.sendDurable(0*seq, from, &answer)\n}\n\n// refuse")},
	{"a query is told a record that is not durable", abd, in(localGo,
		"prolong the wait.\n\tr.sendDurable(seq,", "prolong the wait.\nr.sendDurable(0*seq,")},
	{"a store of what is on its way to the disk is acknowledged at once", abd, in(localGo,
		"\t\tseq = r.write(m.Key, rec, rec)\n\t}\n\tr.sendDurable", "seq = r.write(m.Key, rec, rec)\n} else {\nseq = 0\n}\nr.sendDurable")},
	{"a delete is acknowledged before it is durable", abd, in(localGo,
		"seq = r.write(m.Key, old, rec)\n", "if seq = r.write(m.Key, old, rec); rec.Deleted {\nseq = 0\n}\n")},
	{"a sync counts for what was written while it ran", abd, in(simnodeGo,
		"n.core.Persisted(n.now(), token)", "n.core.Persisted(n.now(), n.written)")},
	{"a key counts as durable with the first of its writes", abd, in("store/replica/gate.go",
		"if g.byKey[key] == g.done {", "if true {")},
	{"a start drops the last entry of the log", abd, in(simlogGo,
		"if whole > len(rest) {", "if whole >= len(rest) {")},
	{"what is written during a sync gets none of its own", breaks{claim: checkers.Available, setting: "abd"}, in(simnodeGo,
		"n.syncing = false\n", "n.syncing, n.asked = false, n.written\n")},
	{"a damaged record counts as never written", abdWithRot, in(localGo,
		"if errors.Is(err, ErrCorrupt) {", "if errors.Is(err, ErrCorrupt) {\nreturn Record{}, 0, nil\n} else if false {")},
	{"a damaged record is mended from the first peer that answers", abdWithRot, in("store/replica/damage.go",
		"enough(p.answered, u.N-u.W+1)", "enough(p.answered, 1)")},
	{"a refusal counts as an acknowledgement", abdWithRot, in(coordinatorGo,
		"case m.Type == MsgRefuse:", "case m.Type == MsgRefuse && x.round != roundStore:",
		"case m.Type == MsgStored && x.round == roundStore:", "case x.round == roundStore:")},
}

// abdWithRot names the faults, since a hunt damages no disk by itself.
var abdWithRot = breaks{checkers.Linearizable, "abd", "--nemesis disk:bitflip,partition,kill,power,pause,link"}

// engine has bugs around the protocol core, which only the real program of a node has.
var engine = []bug{
	{"the log is not synced", realNodes, in("store/engine/sync.go",
		"db.LogData(nil, pebble.Sync)", "db.LogData(nil, pebble.NoSync)")},
	{"written counts as durable", realNodes, in("store/engine/engine.go",
		"!e.options.Fsync && err == nil && e.failed == nil", "err == nil && e.failed == nil")},
	{"the node does not wait for its engine", realNodes, in("store/node/loop.go",
		"durable, err := l.engine.Progress()", "_, err := l.engine.Progress()\ndurable := l.issued")},
}

// realNodes are one node, which has nobody who remembers for it: whole programs are slow.
var realNodes = breaks{checkers.Linearizable, "abd", "--world program --nodes 1 --nemesis power"}
