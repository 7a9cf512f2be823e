package theory

import (
	_ "embed" // the measured rates
	"fmt"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject"
)

// The table is made by a test that runs what it tells of; see the package comment,
// "Canaries".
//
//go:embed rates.txt
var measured string

// Measured returns how often matrix runs broke the claim of a [RateKey]. The rate is zero if the claim is
// promised or was never measured.
func Measured(key string) subject.Rate { return rates()[key] }

// RateKey returns the key of a matrix cell in the table of rates.
func RateKey(s Setting, c checkers.Claim, faults []nemesis.Spec) string {
	mix := nemesis.List(faults)
	if mix == "" {
		mix = "none"
	}
	return fmt.Sprintf("%s | %s | %s", c, s, mix)
}

// rates parses the table, which has one line "claim | setting | faults | broken/runs" per cell.
var rates = sync.OnceValue(func() map[string]subject.Rate {
	all := map[string]subject.Rate{}
	for line := range strings.Lines(measured) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		name, rate, _ := strings.CutLast(line, " | ")
		var r subject.Rate
		if _, err := fmt.Sscanf(rate, "%d/%d", &r.Broken, &r.Runs); err != nil {
			panic(fmt.Sprintf("theory: rates.txt, %q: %v", line, err)) // it is part of the program
		}
		all[name] = r
	}
	return all
})
