package console

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results"
)

func (c *Console) check(ctx context.Context, args []string) error {
	claims := []checkers.Claim{checkers.Linearizable, checkers.FreshReads}
	if len(args) > 0 {
		var err error
		names := strings.Fields(strings.ReplaceAll(strings.Join(args, " "), ",", " "))
		claims, err = checkers.ParseClaims(strings.Join(names, ","), checkers.Claims())
		if err != nil {
			return err
		}
	}

	if slices.Contains(claims, checkers.NoLostWrites) {
		return errors.New("no-lost-write needs the end of a run: to see a lost write, type heal, check converges, get and check")
	}

	c.reportCrashes(ctx)

	// No history shows these claims.
	ofCluster := map[checkers.Claim]func(context.Context) (checkers.Verdict, string){
		checkers.Converges: c.checkConvergence,
		checkers.NoCrash:   c.checkCrashes,
	}

	var ofHistory []checkers.Claim
	for _, claim := range claims {
		check := ofCluster[claim]
		if check == nil {
			ofHistory = append(ofHistory, claim)
			continue
		}

		verdict, reason := check(ctx)
		c.verdict = checkers.Worst(c.verdict, verdict)
		c.printf("%s is %s: %s", claim, verdict, reason)
	}

	if len(ofHistory) == 0 {
		return nil
	}
	return c.checkHistory(ofHistory)
}

func (c *Console) checkHistory(claims []checkers.Claim) error {
	title := "The typed operations"
	own, shared := c.journal.split()
	unchecked := journal(xslices.Filter(shared, operation.isAnswer))
	if len(unchecked) > 0 {
		title = "The other typed operations"
		c.verdict = checkers.Worst(c.verdict, checkers.Unknown)
		c.printf("unknown for %s: %s followed a possible write by another client, which is not in the history",
			textfmt.Clip(strings.Join(xslices.Map(unchecked.keys(), quote), ", "), 200), textfmt.Plural(len(unchecked), "get"))
	}

	if !slices.ContainsFunc(own, operation.isAnswer) {
		c.verdict = checkers.Worst(c.verdict, checkers.Unknown)
		if len(unchecked) == 0 {
			c.printf("unknown: there is nothing to check until a get has succeeded")
		}
		return nil
	}

	history, err := own.history(c.faults)
	if err != nil {
		return err
	}
	theory := c.theory(claims)
	found, err := c.Check(title, history, theory)
	if err != nil {
		return err
	}

	c.verdict = checkers.Worst(c.verdict, checkers.Overall(found))
	for _, t := range theory {
		if checkers.ResultOf(found, t.Claim).Verdict == checkers.Broken {
			c.printPromise(t)
		}
	}
	return nil
}

// theory returns what the setting promises of some claims under the faults so far.
func (c *Console) theory(claims []checkers.Claim) []results.Theory {
	s := c.Spec
	s.Nemesis = strings.Join(xslices.Map(c.faults, func(f *fault) string { return f.entry }), ",")

	return xslices.Map(claims, func(claim checkers.Claim) results.Theory {
		expected, _ := s.Expect(claim) // The run has accepted each of these faults.
		return results.Theory{Claim: claim, Promised: expected.Holds, Reason: expected.Reason}
	})
}

func (c *Console) printPromise(t results.Theory) {
	switch {
	case t.Promised:
		c.printf("The setting promises %s under these faults, so this is a bug of the store.", t.Claim)
	case t.Reason == "":
		c.printf("The setting does not promise %s under these faults.", t.Claim)
	default:
		c.printf("The setting does not promise %s: %s.", t.Claim, t.Reason)
	}
}
