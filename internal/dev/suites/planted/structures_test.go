package planted

const (
	monitor = "checkers/internal/monitor"
	txn     = "checkers/internal/txn"
)

// fewer is a tenth of the random histories that decisions are usually compared on.
var fewer = []string{"-histories", "10000"}

var (
	byOracle       = guard{pkg: monitor, test: "TestDecisionsAgreeWithTheOracle", flags: fewer}
	containerCases = guard{pkg: monitor, test: "TestContainersAreJudgedToldAndMinimized"}
	ifScarce       = guard{pkg: monitor, test: "TestDecisionsAgreeWhereWildcardsAreScarce", flags: fewer}
)

var inMonitors = []bug{
	{"an insertion of unknown outcome ends when its client gives up", byOracle.saying("the oracle says held, the monitor broken"),
		in(monitor+"/pairing.go", "b: o.End()", "b: o.Return")},
	{"one removal of unknown outcome takes many elements", byOracle.saying("is no linearization"),
		in(monitor+"/multiset.go", "max(e.a, left[0].at), left[1:]", "max(e.a, left[0].at), left[0:]")},
	{"enqueues that touch are in order", byOracle.saying("the oracle says held, the monitor broken"),
		in(monitor+"/queue.go", ".a <= c.elements[x].b", ".a < c.elements[x].b")},
	{"what lies above an element of a stack is not joined to it", byOracle.saying("is no linearization"),
		in(monitor+"/stack.go", "s.parent[run] = own", "_ = own")},
	{"the proof for a stack lacks the elements below", containerCases.at("no two are wrong/stack"),
		in(monitor+"/stack.go", "t.lowered[run] = v", "_ = v")},
	{"an element that is removed late is in nobody's way", ifScarce.saying("is no linearization"),
		in(monitor+"/priority.go", "late = append(late, g)", "_ = g")},
	{"the lenient pass removes no earlier than the strict one", containerCases.at("the orphan that got the late wildcard needs the early one/priority-queue"),
		in(monitor+"/priority.go", "w.at = earliest", "_ = earliest")},
	{"the lenient pass picks removals as the strict one does", containerCases.at("rivals of which one must wait/stack"),
		in(monitor+"/wildcards.go", "if !p.lenient {", "if true {")},
	{"the strict pass picks removals that are not called yet", ifScarce.saying("is no linearization"),
		in(monitor+"/wildcards.go", "if !p.lenient {", "if false {")},
	{"a part of a history keeps one removal of unknown outcome for all", byOracle.saying("the closed part"),
		in(monitor+"/projection.go", "p.wildcards[k].of", "p.wildcards[0].of")},
}

var inTransactions = []bug{
	{"a level holds when the time to search is over", guard{pkg: txn, test: "TestNothingHoldsOutOfTime", says: "there was no time to search"},
		in(txn+"/analysis.go", "if !p.decided {\n\t\t\t\treturn a.limits.exceeded(0)", "if !p.decided {\n\t\t\t\treturn \"\"")},
	{"a level holds of transactions that never meet", guard{pkg: txn, test: "TestNothingHoldsWithoutDependencies", says: "every read empty; strongest not refuted"},
		in(txn+"/result.go", "a.vacuous()", `""`)},
	{"transactions that touch are in order", guard{pkg: txn, test: "TestRealTimeReachesPastManyCalls", says: "G-single-realtime"},
		in(txn+"/arcs.go", ".call > tx.ret", ".call >= tx.ret")},
	{"transactions of one process that touch are in no order", guard{pkg: txn, test: "TestProcessOrdersEqualTimes", says: "strongest not refuted: strict-serializable"},
		in(txn+"/arcs.go", ".ret <= tx.call", ".ret < tx.call")},
	{"a history that was cut off counts as whole", guard{pkg: txn, test: "TestEndsOfAHistory", says: "the writer of 2 may have been cut off"},
		in(txn+"/check.go", "h.Cut == nil", "true")},
	{"a transaction of unknown outcome counts as aborted", guard{pkg: txn, test: "TestNoFalseAlarm", says: "G1a: "},
		in(txn+"/ingest.go", "o.Outcome == history.Fail", "o.Outcome != history.OK")},
}
