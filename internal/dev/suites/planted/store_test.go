package planted

import "github.com/assay-chaos/assay/checkers"

// inStore are the bugs in the reference store. A hunt has to find each, except that of earlyMismatch.
var inStore = []area{
	{"quorums", quorums},
	{"durability", durability},
	{"caspaxos", caspaxos},
	{"members", members},
	{"tombstones", tombstones},
	{"repair", repair},
	{"siblings", siblings},
	{"inputs", inputs},
	{"disk errors", diskErrors},
	{"engine", engine},
}

// What most of them break.
var (
	abd       = breaks{claim: checkers.Linearizable, setting: "abd"}
	paxos     = breaks{claim: checkers.Linearizable, setting: "caspaxos"}
	converges = breaks{claim: checkers.Converges, setting: "abd"}
)

// The files that several of them are in.
const (
	acceptorGo    = "store/replica/acceptor.go"
	batchGo       = "store/replica/batch.go"
	lineageGo     = "store/replica/lineage.go"
	turnsGo       = "store/replica/turns.go"
	caspaxosGo    = "store/replica/caspaxos.go"
	causalGo      = "store/replica/causal.go"
	collectGo     = "store/replica/collect.go"
	coordinatorGo = "store/replica/coordinator.go"
	localGo       = "store/replica/local.go"
	membershipGo  = "store/replica/membership.go"
	moveGo        = "store/replica/move.go"
	placementGo   = "store/replica/placement.go"
	repairGo      = "store/replica/repair.go"
	simlogGo      = "internal/simstore/simlog.go"
	simnodeGo     = "internal/simstore/simnode.go"
)
