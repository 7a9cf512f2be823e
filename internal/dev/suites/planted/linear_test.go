package planted

const (
	linear = "checkers/internal/linear"
	online = "checkers/internal/online"
)

var (
	zoneCases   = guard{pkg: linear, test: "TestZoneConditions"}
	chainCases  = guard{pkg: linear, test: "TestChainConditions"}
	onWrites    = guard{pkg: linear, test: "TestDecisionsAgreeOnReadsAndWrites"}
	onRepeats   = guard{pkg: linear, test: "TestDecisionsAgreeOnRepeatedValues"}
	onSets      = guard{pkg: linear, test: "TestDecisionsAgreeOnCompareAndSet"}
	asItHappens = guard{pkg: online, test: "TestDecisionsAgreeOnline", says: "online, as "}
)

var inZones = []bug{
	{"a read may end before its write is called", zoneCases.at("read before write not looked at"),
		in(linear+"/zone.go", "o.Return < w.Call {", "w.Call < w.Call {")},
	{"a read that ends as its write is called is too early", zoneCases.at("read before write compared with <="),
		in(linear+"/zone.go", "o.Return < w.Call {", "o.Return <= w.Call {")},
	{"forward zones may overlap", zoneCases.at("forward zones not compared"),
		in(linear+"/zone.go", "if b.Finish < a.Start {", "if false {")},
	{"forward zones that touch overlap", zoneCases.at("forward zones compared with <="),
		in(linear+"/zone.go", "if b.Finish < a.Start {", "if b.Finish <= a.Start {")},
	{"a backward zone may lie inside a forward one", zoneCases.at("backward zone not looked at"),
		in(linear+"/zone.go", "c.Finish < f.Start {", "f == nil {")},
	{"a backward zone that ends with a forward one is inside it", zoneCases.at("backward zone compared with <= at its end"),
		in(linear+"/zone.go", "c.Finish < f.Start {", "c.Finish <= f.Start {")},
	{"a backward zone that begins with a forward one is inside it", zoneCases.at("backward zone compared with <= at its start"),
		in(linear+"/zone.go", "return all[forward[i]].Finish < t", "return all[forward[i]].Finish <= t")},
	{"the initial value has no zone", zoneCases.at("no cluster for the initial value"),
		in(linear+"/zone.go", "if initially.Last != NoOp {", "if false {")},
	{"the initial value is written at the first call", onWrites.saying("zones ("),
		in(linear+"/zone.go", "initially := Cluster{Value: initial, Finish: view.Beginning, Start: view.Beginning,",
			"initially := Cluster{Value: initial, Finish: v.At(0).Call, Start: v.At(0).Call,")},
	{"a write of unknown outcome ends when its client gives up", zoneCases.at("info write ends at its return"),
		in(linear+"/zone.go", "Value: o.Arg, Finish: o.End(), Start: o.Call,\n\t\t\tWrite:", "Value: o.Arg, Finish: o.Return, Start: o.Call,\n\t\t\tWrite:")},
	{"a write of unknown outcome counts as unread though it was read", onWrites.saying("zones () on "),
		in(linear+"/zone.go", "c.unread = false", "c.unread = c.unread")},
}

var inChains = []bug{
	{"a compare-and-set may replace what nobody wrote", chainCases.at("from nowhere"),
		in(linear+"/chain.go", "c.links[i].from = FromNothing", "c.links[i].from = NoLink")},
	{"a value may be replaced twice", chainCases.at("replaced twice"),
		in(linear+"/chain.go", "other != NoLink {", "false {")},
	{"a chain may run against time", chainCases.at("read before its compare-and-set"),
		in(linear+"/chain.go", "end < b.Start {", "false {")},
	{"links that touch run against time", chainCases.at("read of the replaced value, at the same time"),
		in(linear+"/chain.go", "end < b.Start {", "end <= b.Start {")},
	{"a chain may be a circle", chainCases.at("in a circle"),
		in(linear+"/chain.go", "if seen < 0 {", "if false {")},
	{"what a compare-and-set builds on need not have happened", chainCases.at("the unknown one happened since another builds on it"),
		in(linear+"/chain.go", "x = l.from\n", "break\n")},
}

var inSearch = []bug{
	{"a configuration covers another whatever it has left to do", onWrites.saying("the search (plain, narrow: "),
		in(linear+"/config.go", "if w&^o.bits[i] != 0 {", "if w&^o.bits[i] != 0 && i < 0 {")},
	{"a search that merged configurations proves that there is an order", onWrites.saying("the search (plain, narrow: "),
		in(linear+"/sweep.go", "case e.alive && !(merge && e.lossy):", "case e.alive:")},
	{"a search that dropped configurations proves that there is no order", onWrites.saying("the search (plain, narrow: "),
		in(linear+"/sweep.go", "case !e.alive && !(!merge && e.lossy):", "case !e.alive:")},
	{"an operation of unknown outcome takes effect more than once", onRepeats.saying("the search (plain, narrow: "),
		in(linear+"/sweep.go", "c.count(k) < s.avail[k]", "true")},
	{"a merging search goes on after it lost patience", onWrites.saying("the search (plain, narrow: "),
		in(linear+"/sweep.go", "if merge && next.cut", "if false")},
	{"a search that lost patience counts as complete", onWrites.saying("the search (plain, narrow: "),
		in(linear+"/sweep.go", "done.lossy, done.cut = true, true", "done.cut = true")},
	{"a value that is seen as it is first written is seen too early", onWrites.saying("saw a value before it was written"),
		in(linear+"/necessary.go", "o.since > s.End", "o.since >= s.End")},
	{"a value that is written twice counts as unique", onRepeats.saying("two values had to be in force at one time"),
		in(linear+"/necessary.go", "if n[at] > 1 ||", "if n[at] > 2 ||")},
	{"an unread write is dropped though it may have made a compare-and-set fail", onSets.saying("porcupine, tightened, on "),
		in("checkers/internal/models/steps.go", "seen, end := blind, history.Never", "seen, end := blind && false, history.Never")},
}

var inOnline = []bug{
	{"a stream lets a read end before its write is called", guard{pkg: online, test: "TestStreamOfCallsOutOfOrder", says: "was called, but depends on it, but "},
		in(online+"/online.go", "if op.Return < l.call {", "if false {")},
	{"a completion is judged before the calls of its instant", asItHappens,
		in(online+"/online.go", "case op.Return < o.bound:", "case true:")},
	{"what open operations may still read is forgotten", asItHappens,
		in(online+"/online.go", "t = min(t, call)\n", "_ = call\n")},
	{"a value may be read after it was replaced", asItHappens,
		in(online+"/onlinechain.go", "l.next != none && call > o.live[l.next].onward", "false")},
	{"a stream lets a value be replaced twice", asItHappens,
		in(online+"/onlinechain.go", "if before.next != none {", "if false {")},
	{"chains are not compared", asItHappens,
		in(online+"/onlinechain.go", "g.f < c.s && c.f < g.s {", "false {")},
	{"a chain that ends at another's last call comes before it", asItHappens,
		in(online+"/onlinechain.go", "g.f < c.s && c.f < g.s {", "g.f <= c.s && c.f < g.s {")},
	{"a chain whose last call is at another's end comes after it", asItHappens,
		in(online+"/onlinechain.go", "g.f < c.s && c.f < g.s {", "g.f < c.s && c.f <= g.s {")},
	{"a chain is compared with too few before it", asItHappens,
		in(online+"/onlinechain.go", "&& r.window[i].top > c.f; i--", "&& r.window[i].top > c.s; i--")},
	{"a chain is forgotten for one that it only touches", asItHappens,
		in(online+"/onlinechain.go", "if c.f >= t || c.f >= other {", "if c.f >= t || c.f > other {")},
	{"a chain is forgotten for one that has not ended", asItHappens,
		in(online+"/onlinechain.go", "case c.f >= t:", "case false:")},
	{"a chain is forgotten for itself", asItHappens,
		in(online+"/onlinechain.go", "if w.chain == who {", "if who == none {")},
	{"a replaced value is forgotten an instant early", asItHappens,
		in(online+"/onlinechain.go", ".onward < t; x = c.head", ".onward <= t; x = c.head")},
	{"a write that was read is left out as unread", guard{pkg: online, test: "TestStreamWithManyUnreadWrites", says: "saw a value that had already been replaced"},
		in(online+"/unread.go", "delete(unread, valueOf{e.Op.Key, value})", "_ = value")},
	{"a write that was replaced is left out as unread", guard{pkg: online, test: "TestStreamAgrees", says: ", but "},
		in(online+"/unread.go", "delete(unread, valueOf{e.Op.Key, e.Op.Arg})", "_ = unread")},
}
