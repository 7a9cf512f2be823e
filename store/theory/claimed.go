package theory

import "github.com/assay-chaos/assay/checkers"

// Claimed returns what is commonly, and sometimes wrongly, claimed of a setting: that overlapping quorums are
// strongly consistent, that others are eventually consistent, and that sloppy quorums are always available.
func Claimed(s Setting) []checkers.Claim {
	claimed := []checkers.Claim{checkers.NoLostWrites, checkers.Recovers}
	if s.overlap() {
		claimed = append(claimed, checkers.FreshReads)
	}
	if s.overlap() && !s.Sloppy && !s.Causal {
		claimed = append(claimed, checkers.Linearizable)
	} else {
		claimed = append(claimed, checkers.Converges)
	}
	if s.Sloppy {
		claimed = append(claimed, checkers.Available)
	}
	return checkers.SortClaims(claimed)
}
