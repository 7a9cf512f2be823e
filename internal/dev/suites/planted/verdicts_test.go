package planted

const (
	weak    = "checkers/internal/weak"
	system  = "checkers/internal/system"
	minimal = "checkers/internal/minimal"
)

var inWeakClaims = []bug{
	{"a session has to read its write of unknown outcome", guard{pkg: weak, test: "TestSessionsAgreeWithOracle", says: "read-your-writes by real-time: "},
		in(weak+"/sessions.go", "if r.acknowledged(i) {", "if r.accesses[i].wrote {")},
	{"of two writes that touch the first is older", guard{pkg: weak, test: "TestSessionsAgreeWithOracle", says: "older than its own"},
		in(weak+"/sessions.go", "end < r.op(than).Call", "end <= r.op(than).Call")},
	{"a write is lost though a replica that may have it was not read", guard{pkg: "checkers", test: "TestLostWrites"}.at("a replica could not be read"),
		in(weak+"/ending.go", "len(e.states) > 0 && e.silent == 0", "len(e.states) > 0")},
}

var inSystemClaims = []bug{
	{"a run counts as tested with half of its faults proved", guard{pkg: "checkers", test: "TestTestedAgainstTheAccount"}.at("half of a kind unproved"),
		in(system+"/proofs.go", "2*k.proved > k.asked", "2*k.proved >= k.asked")},
	{"refusals count as operations that tested something", guard{pkg: "checkers", test: "TestTested"}.at("no writes during faults"),
		in(system+"/tested.go", "o.Served() {\n\t\t\tkind :=", "o.Outcome != history.Info {\n\t\t\tkind :=")},
	{"convergence is judged though a replica could not be read", guard{pkg: "checkers", test: "TestConverges"}.at("one was not read"),
		in(system+"/convergence.go", "case silent > 0:", "case silent > len(replicas)/2:")},
	{"a node that serves only after the bound has recovered", guard{pkg: "checkers", test: "TestRecovers", says: "too late"},
		in(system+"/recovery.go", "case s.first <= r.bound:", "case s.first <= r.end:")},
	{"reads that are served hide writes that are stuck", guard{pkg: system, test: "TestProgresses", says: "one key takes no write: no healthy node or key stalled"},
		in(system+"/progress.go", "{{false, o.F.ReadOnly(), int32(o.Node)}, {true, o.F.ReadOnly(), o.Key}}", "{{false, false, int32(o.Node)}, {true, false, o.Key}}")},
	{"progress is not asked for with as many faults as are survivable", guard{pkg: system, test: "TestProgresses", says: "an election: clients were never active"},
		in(system+"/progress.go", "len(s.faulty) <= opts.Survives", "len(s.faulty) < opts.Survives")},
	{"calls that fail by chance are a node that is stuck", guard{pkg: system, test: "TestProgressIsWeighedAgainstChance", says: "bad luck: node 1 stalled"},
		in(system+"/progress.go", "p.weigh(u, usual[u.reads].failing())", "p.weigh(u, 0)")},
	{"a stretch counts in which no call could have hung for long enough", guard{pkg: system, test: "TestAStuckNodeIsNeverHeld", says: "no healthy node or key stalled"},
		in(system+"/progress.go", "o.Call+p.timeout <= s.to", "o.Call <= s.to")},
	{"an outage is forgotten that is one call short when its stretch ends", guard{pkg: system, test: "TestAStuckNodeIsNeverHeld", says: "no healthy node or key stalled"},
		in(system+"/progress.go", "== stuckCalls-1 {", "== stuckCalls {")},
	{"one crash that is excused excuses all", guard{pkg: "checkers", test: "TestNoCrash"}.at("that excuses no other"),
		in(system+"/crash.go", "case len(crashed) > 0:", "case len(crashed) > 0 && len(crashed) == len(a.Crashes):")},
}

var inMinimizing = []bug{
	{"a small history may lack the writes that its reads saw", guard{pkg: minimal, test: "TestMinimalViolations"}.at("a failed write is seen"),
		in(minimal+"/minimize.go", "smaller = m.grounds.closed(union(m.pinned, flat(kept)))", "smaller = union(m.pinned, flat(kept))")},
	{"a part that is not decided counts as broken", guard{pkg: minimal, test: "TestMinimalViolations", says: "returned broken and then unknown for the same operations"},
		in(minimal+"/minimize.go", "m.work -= r.Work\n\tif r.Verdict == verdict.Broken {", "m.work -= r.Work\n\tif r.Verdict != verdict.Held {")},
}

var inResults = []bug{
	{"a claim that is unknown does not spoil those that held", guard{pkg: "checkers", test: "TestJudge", says: "one that could not be judged"},
		in("checkers/verdict/verdict.go", "{Unknown: 1, Held: 0, Broken: 2}", "{Unknown: 0, Held: 1, Broken: 2}")},
	{"a run that fails afterwards hides a broken claim", guard{pkg: "results/internal/command", test: "TestExitStatus", says: "a counterexample is never masked"},
		in("results/internal/command/command.go", "case v == checkers.Broken:", "case v == checkers.Broken && err == nil:")},
	{"a matrix counts an unknown run as one that held", guard{pkg: "internal/campaign/matrix", test: "TestClaimThatNobodyJudged", says: "the run counts as unknown"},
		in("internal/campaign/matrix/cell.go", "\te.Unknown = e.Runs - e.Broken - v.Held.Count\n", "")},
	{"merging forgets the shards that an earlier merge missed", guard{pkg: "internal/campaign/hunt", test: "TestShardsAndJobsChangeNoByte", says: "merging again changes nothing"},
		in("internal/campaign/hunt/merge.go", "append(all.Lost, s.Lost...)", "all.Lost")},
	{"a second attempt at a shard hides the violation of the first", guard{pkg: "internal/campaign/hunt", test: "TestNoAttemptHidesAViolation", says: "runs hides the violation"},
		in("internal/campaign/hunt/merge.go", "len(r.Violations())-len(other.Violations()), ", "")},
	{"the bound of a rate is half of what it has to be", guard{pkg: "internal/campaign/hunt", test: "TestBoundsAreRight", says: "the rate is above its bound"},
		in("internal/campaign/hunt/verdict.go", "confidence.Unseen(a.Drawn)", "confidence.Unseen(2*a.Drawn)")},
	{"guided runs count towards the bound on what was missed", guard{pkg: "internal/campaign/hunt", test: "TestShardsAndJobsChangeNoByte", says: "guided runs do not count"},
		in("internal/campaign/hunt/verdict.go", "if r.drawn(i) {", "if true {")},
	{"shrinking follows a violation of another claim", guard{pkg: "internal/run/experiment", test: "TestShrinkKeepsToTheClaim", says: "a crash alone breaks no order"},
		in("internal/run/experiment/shrinkrun.go", "if !k.kind.In(out.Results) {", "if out.Verdict != checkers.Broken {")},
	{"shrinking leaves the conditions under which a claim is promised", guard{pkg: "internal/run/experiment", test: "TestShrinkKeepsToThePromise", says: "the fewest nodes of which it is promised"},
		in("internal/run/experiment/shrinkrun.go", " || (k.promised && !run.deployed.Expect(k.kind.Claim).Holds)", "")},
}

var (
	green     = guard{pkg: "internal/campaign/hunt", test: "TestWhatItTakesToBeGreen"}
	everySort = guard{pkg: "internal/campaign/hunt", test: "TestEverySortOfRunKeepsToWhatWasAskedFor"}
)

var inHunts = []bug{
	{"a hunt is green though its claim was seldom decided", green.at("too often undecided"),
		in("internal/campaign/hunt/tally.go", "a.Unknown + b.Unknown", "b.Unknown")},
	{"a fault counts as tested by runs that tested too little", green.at("a fault in idle runs"),
		in("internal/campaign/hunt/tally.go", "t.Faults[kind] = t.Tested", "t.Faults[kind] = t.Runs")},
	{"merging forgets that a shard was interrupted", guard{pkg: "internal/campaign/hunt", test: "TestMergingKeepsWhatSpoilsAShard", says: "merging forgets what spoils shard"},
		in("internal/campaign/hunt/merge.go", "all.Interrupted || s.Interrupted", "s.Interrupted")},
	{"guided runs count towards the bound on a rate", guard{pkg: "internal/campaign/hunt", test: "TestBoundsRestOnDrawnRunsThatHeld", says: "other runs count for the rate"},
		in("internal/campaign/hunt/verdict.go", "Unseen(a.Drawn)", "Unseen(a.Held)")},
	{"runs that count as drawn are guided", guard{pkg: "internal/campaign/hunt", test: "TestDrawnRunsDoNotDependOnOthers", says: "counts as drawn"},
		in("internal/campaign/hunt/block.go", "!b.report.drawn(run.Index)", "!b.Unguided")},
	{"runs in which a claim cannot fail count for its rate", guard{pkg: "internal/campaign/hunt", test: "TestWhatIsNotedOfARun", says: "counts for its rate"},
		in("internal/campaign/planner/space.go", " && w.Counts(run, c) && (", " && run != nil && (")},
	{"the bound on a new behaviour is wrong twice as often", guard{pkg: "internal/campaign/confidence", test: "TestNovelty", says: "0.05^(1/100)"},
		in("internal/campaign/confidence/confidence.go", "math.Log(risk)", "math.Log(2*risk)")},
	{"a strike takes faults that the user has left out", everySort.at("faults"),
		in("internal/campaign/hunt/target.go", "w.MayTarget", "func(nemesis.Spec) bool { return true }")},
	{"a hunt damages disks unasked", everySort.at("no damage unless it is named"),
		in("internal/campaign/planner/pool.go", "return traits.Any(harness.NotHunted) &&", "return false &&")},
}
