package planted

const (
	sim       = "harness/sim"
	lifecycle = "harness/internal/lifecycle"
	machine   = "harness/program/internal/machine"
)

// felt is the test in which each fault has to prove itself on a store under load.
var felt = guard{pkg: "nemesis", test: "TestFaultsAreFelt"}

var badLinks = guard{pkg: sim, test: "TestBadLinks"}

var inSimulator = []bug{
	{"a cut drops probes, and the nodes' own messages pass", felt.saying(", which is cut"),
		append(in(sim+"/net.go", "if l.cuts > 0 {", "if false {"), in(sim+"/world.go", "if l.cuts > 0 {", "if false {")...)},
	{"a cut lets through what is on its way", felt.saying(", which is cut"),
		in(sim+"/world.go", "if l.cuts > 0 {", "if false {")},
	{"a cut heals before its lease is over", felt.saying("should be cut, but: "),
		in(lifecycle+"/network.go", "After(lease)", "After(lease/30)")},
	{"a kill ends before its lease is over", felt.saying("in force: n0: its process still runs"),
		in(lifecycle+"/node.go", "lease, n.scheduleBoot)", "lease/30, n.scheduleBoot)")},
	{"a pause ends before its lease is over", felt.saying("in force: n1: is not paused"),
		in(lifecycle+"/process.go", "lease, n.machine.Resume)", "lease/30, n.machine.Resume)")},
	{"a clock is right before its lease is over", felt.saying("in force: n2: its clock is off by 0 s"),
		in(lifecycle+"/cluster.go", "clockLease, fault, lease,", "clockLease, fault, lease/30,")},
	{"a disk is healthy before its lease is over", felt.saying("in force: n1: its disk is healthy"),
		in(lifecycle+"/cluster.go", "diskLease, fault, lease,", "diskLease, fault, lease/30,")},
	{"a paused process works", felt.saying("went on working while paused"),
		in(sim+"/world.go", "if m.paused {", "if false {")},
	{"a clock is wrong for the probe only", felt.saying("as the node has read it: its clock is off by 0 s"),
		in(sim+"/machine.go", "m.w.Now() + int64(m.ClockOffset())", "m.w.Now()")},
	{"a disk is slow for the probe only", felt.saying("in force: n0: its own "),
		in(sim+"/disk.go", "+int64(delay)", "")},
	{"a spoiled record reads as before", felt.saying("every record reads as it was written"),
		in(sim+"/diskfault.go", "[offset:], page)", "[offset:], page[:0])")},
	{"a loss of power leaves the disk alone", felt.saying("none was both lied to and lost something"),
		in(sim+"/power.go", "\tm.disk.losePower(loss)\n", "")},
	{"a kill takes the power too", felt.saying("as in a power loss"),
		in(sim+"/machine.go", "\tm.felt.Lost +=", "\tm.disk.losePower(\"\")\n\tm.felt.Lost +=")},
	{"a loss of power undoes nothing", felt.saying("none was both lied to and lost something"),
		in(sim+"/disk.go", "c.prev.cut(c.prev.size())", "f.data")},
	{"a loss of power keeps everything", felt.saying("none was both lied to and lost something"),
		in("harness/internal/disk/journal/journal.go", "j.split(survivors(j, o),", "j.split(j.Len(),")},
	{"a bad link counts a loss, and delivers the message", badLinks.at("loss"),
		in(sim+"/linkfault.go", "\"lost\", from, to, id, msg)\n\t\treturn\n", "\"lost\", from, to, id, msg)\n")},
	{"a bad link counts a copy, and does not deliver it", badLinks.at("duplicate"),
		in(sim+"/linkfault.go", "deliver(at+bad.Lateness(), func() { bad.Copies++ })", "bad.Copies++")},
	{"a message that is held back holds up those behind it", badLinks.at("reorder"),
		in(sim+"/linkfault.go", "inOrder && !heldBack", "inOrder || heldBack")},
	{"a node that is killed while sending finishes its broadcast", guard{pkg: sim, test: "TestKillAtCutsABroadcastAnywhere", says: "{0x0:true}"},
		in(sim+"/trap.go", "m.trap.moment == harness.WhileSending", "m.trap.moment == harness.WhileSyncing")},
	{"a kill that waits for one moment takes any", guard{pkg: sim, test: "TestKillAtCutsABroadcastAnywhere", says: "{0x0:true, 0x1:true"},
		in(sim+"/trap.go", "p != nil && p.moment == at && ", "p != nil && ")},
	{"a kill that waits for a sync comes when the sync is over", guard{pkg: sim, test: "TestKillAtSaysWhetherItMetItsMoment", says: `does not contain "mark:ended-while-syncing"`},
		append(in(sim+"/disk.go", "\td.m.passes(harness.WhileSyncing)\n", "\t_ = harness.WhileSyncing\n"),
			in(sim+"/diskfault.go", "endSync(seq uint64) {\n", "endSync(seq uint64) {\n\td.m.passes(harness.WhileSyncing)\n")...)},
}

var inPrograms = []bug{
	{"a sync that failed has written all the same", guard{pkg: machine, test: "TestFailedSync", says: `actual  : "new`},
		in(machine+"/file.go", "done = func() { f.inode.syncFailed(written) }", "_ = written")},
	{"a program's disk counts a lie, and syncs", guard{pkg: machine, test: "TestLyingDisk", says: "what a loss of power leaves of a synced write"},
		in(machine+"/file.go", "if ignored {\n\t\tdone = func() {}\n", "if ignored {\n")},
}

var inNemesis = []bug{
	{"a fault on the leader does not count towards the limit", guard{pkg: "nemesis", test: "TestLimitsOnFaultyNodes", says: "kill:leader@2s,partition,disk,survivable"},
		in("nemesis/limit.go", "return leaders+len(faulty(known...))", "return len(faulty(known...))")},
	{"a node with lasting damage counts as healthy once the fault is over", guard{pkg: "nemesis", test: "TestLimitOutlastsHealing", says: "another node is struck after the damage"},
		in("nemesis/limit.go", " || p.at < q.at && lasts(p.fault) || q.at < p.at && lasts(q.fault)", "")},
}
