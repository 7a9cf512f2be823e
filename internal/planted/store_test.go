package planted

import "github.com/assay-chaos/assay/checkers"

var abd = breaks{claim: checkers.Linearizable, setting: "abd"}

// inStore are the bugs in the reference store.
var inStore = []area{
	{"quorums", []bug{
		{"a read does not write back", abd, in("store/replica/coordinator.go", "case !x.rules.WriteBack, x.best", "case true, x.best")},
	}},
}
