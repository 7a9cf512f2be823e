package checkers

import "github.com/assay-chaos/assay/checkers/internal/weak"

var conservedClaim = Definition{
	Claim:      Conserved,
	Meaning:    "every read of a bank returns the same total",
	Source:     "Jepsen's bank",
	Models:     []string{ModelBank},
	Concurrent: true,
	Checker:    func(o JudgeOptions) Checker { return weak.BankWith(o.Bank, o.Linearizable) },
	ImpliedBy:  []Claim{Linearizable},
	evidence:   reportedOps,
}
