package planted

import "github.com/assay-chaos/assay/checkers"

// inStore are the bugs in the reference store. A hunt has to find each.
var inStore = []area{
	{"quorums", quorums},
	{"durability", durability},
	{"caspaxos", caspaxos},
	{"members", members},
	{"tombstones", tombstones},
	{"repair", repair},
	{"siblings", siblings},
	{"engine", engine},
}

// missed are the bugs that a hunt does not find with its seeds: open gaps of the search.
var missed = []string{
	"a read whose write-back has failed answers all the same",
	"a refusal counts as an acknowledgement",
	"a mismatch is told while the own change is still about",
	"during a change only the old replicas count",
	"a change ends without waiting for records to be moved",
	"a node starts in the first view",
	"anti-entropy overwrites what was written while it fetched",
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
	caspaxosGo    = "store/replica/caspaxos.go"
	causalGo      = "store/replica/causal.go"
	collectGo     = "store/replica/collect.go"
	coordinatorGo = "store/replica/coordinator.go"
	localGo       = "store/replica/local.go"
	membershipGo  = "store/replica/membership.go"
	moveGo        = "store/replica/move.go"
	placementGo   = "store/replica/placement.go"
	repairGo      = "store/replica/repair.go"
	simlogGo      = "store/sut/simlog.go"
	simnodeGo     = "store/sut/simnode.go"
)
