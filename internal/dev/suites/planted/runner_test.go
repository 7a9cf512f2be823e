package planted

const (
	history = "harness/history"
	runner  = "internal/dev/suites/runner"
)

// truthful is the test that holds a history against what its clients noted themselves.
var truthful = guard{pkg: runner, test: "TestHistoryIsWhatClientsSaw"}

var inRunner = []bug{
	{"a write that timed out is recorded as failed", truthful.saying("the outcome is not what the client knew"),
		in("harness/run_client_invoke.go", "case IsDefinite(err), f.ReadOnly():", "case IsDefinite(err), f.ReadOnly(), errors.Is(err, context.DeadlineExceeded):")},
	{"a process goes on after an unknown outcome", guard{pkg: runner, test: "TestSimulatedRunsAreDeterministic", says: "was retired"},
		in("harness/run_client_invoke.go", "cs.renew(s)", "")},
	{"a connection is used again after a read without an answer", guard{pkg: runner, test: "TestReadWithoutAnswerFails", says: "each read needs a new connection"},
		in("harness/run_client_connect.go", "case !IsDefinite(err):", "case s.op.Outcome == history.Info:")},
	{"returns are stamped by the world's clock, calls by the run's", truthful.saying("the return is not stamped when it came"),
		in("harness/run_client_invoke.go", "s.op.Return = c.At - cs.start", "s.op.Return = c.At")},
	{"a call is stamped with the return before it", truthful.saying("the call is not stamped when it was made"),
		in("harness/run_client_invoke.go", "Call: now, Return: history.Never,", "Call: s.op.Return, Return: history.Never,")},
	{"operations in flight at the end are not waited for", truthful.saying("a completion is missing, of a run that ended with <nil>"),
		in("harness/run_load.go", "for l.clients.inFlight > 0 && l.now() < end {", "for l.clients.inFlight > 1 && l.now() < end {")},
	{"what comes back with an interruption is dropped", truthful.saying("a completion is missing, of a run that ended with context canceled"),
		in("harness/run_client_invoke.go", "\tcs.noteStall(due)\n", "\tif err != nil {\n\t\treturn nil, err\n\t}\n\tcs.noteStall(due)\n")},
	{"a fault's proof that says nothing counts", guard{pkg: runner, test: "TestFaultThatDidNotBite"}.at("nothing said"),
		in("harness/run_env.go", `if err == nil && evidence == "" {`, "if false {")},
	{"replicas that agree are not given the time to get a hint", guard{pkg: runner, test: "TestSettle", says: "the write was not waited for"},
		in("harness/run_end_settle.go", "firstOutdated(se.rec.History(), replicas); unsettled < 0", "-1; unsettled < 0")},
}

var inHistory = []bug{
	{"a chunk's checksum is not compared", guard{pkg: history, test: "TestDecodeEveryDamage", says: "damage is not noticed"},
		in(history+"/reader.go", "if chunkSum(head[:sum], c.payload.Bytes()) != binary.LittleEndian.Uint32(head[sum:]) {", "if sum < 0 {")},
	{"a chunk may be missing from the middle of a file", guard{pkg: history, test: "TestDecodeMissingChunks", says: "is missing or there twice"},
		in(history+"/reader.go", "c.numbered && n != c.number", "c.numbered && n < c.number")},
	{"a file that ends between two chunks is whole", guard{pkg: history, test: "TestDecodeEveryCut", says: "bytes pass for the whole"},
		in(history+"/reader.go", "if cut == nil && !d.ended {", "if false {")},
	{"the hash leaves out what was read", guard{pkg: history, test: "TestHashSeesEverything", says: "the same hash after changes"},
		in(history+"/hash.go", "int64(o.Arg2), int64(out)}", "int64(o.Arg2), 0 * int64(out)}")},
	{"an unknown outcome is imported as a failure", guard{pkg: history + "/exchange", test: "TestWhatMayHaveHappenedIsUnknown", says: "it may have happened"},
		in(history+"/exchange/builder.go", "return b.complete(e, history.Info, at)", "return b.complete(e, history.Fail, at)")},
}
