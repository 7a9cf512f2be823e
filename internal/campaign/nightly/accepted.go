package nightly

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// AcceptedFile is where the command looks for accepted failures, in the working directory.
const AcceptedFile = "assay-accepted.yaml"

// An acceptance selects failures that do not fail the job: one by its name, or all that need some ingredients
// or log some line.
type acceptance struct {
	Failure string `yaml:"failure"`
	// Needs may also narrow a name. It is empty, but not nil, for a failure that is stated to need nothing.
	Needs []string `yaml:"needs"`
	// Logged is one of the subject's expected log patterns, which every run of the failure must have matched.
	Logged string `yaml:"logged"`
	// Claims are all that the failure may break.
	Claims []checkers.Claim `yaml:"claims"`
	Reason string           `yaml:"reason"`
	// Until is the last date on which it applies, or "".
	Until string `yaml:"until"`
}

// The limits of an [AcceptedFile]. The decoder compares, and may report, every pair of keys in a mapping.
const (
	maxAcceptedSize = 1 << 20
	maxAcceptedKeys = 10
)

// readAccepted returns the acceptances in a file, or none if it does not exist.
func readAccepted(path string) ([]acceptance, error) {
	text, err := rangecheck.ReadFile(path, maxAcceptedSize)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	all, err := parseAccepted(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

func hasTooManyKeys(n *yaml.Node) bool {
	tooMany := n.Kind == yaml.MappingNode && len(n.Content) > 2*maxAcceptedKeys
	return tooMany || slices.ContainsFunc(n.Content, hasTooManyKeys)
}

func parseAccepted(text []byte) (all []acceptance, err error) {
	trees := yaml.NewDecoder(bytes.NewReader(text))
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.KnownFields(true)
	for {
		var tree yaml.Node
		if trees.Decode(&tree) == nil && hasTooManyKeys(&tree) {
			return nil, errors.New("an entry has too many keys: begin each entry with a dash")
		}
		var document []acceptance
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return all, nil
		case err != nil:
			return nil, fmt.Errorf("expected a list of entries such as "+
				"{failure: NAME, claims: [linearizable], reason: TEXT, until: 2027-03-31}: %.500w", err)
		}
		for _, a := range document {
			if err := a.check(); err != nil {
				return nil, fmt.Errorf("entry %d: %w", len(all)+1, err)
			}
			all = append(all, a)
		}
	}
}

func (a *acceptance) check() error {
	switch {
	case a.Failure == "" && len(a.Needs) == 0 && a.Logged == "":
		return errors.New("give failure, with a name from the report, or needs, or logged")
	case len(a.Claims) == 0:
		return errors.New("claims is missing: list those that the failure may break")
	case strings.TrimSpace(a.Reason) == "":
		return errors.New("reason is missing")
	}
	if _, err := time.Parse(time.DateOnly, a.Until); a.Until != "" && err != nil {
		return fmt.Errorf("until %q is not a date: use the form 2027-03-31", a.Until)
	}
	if faults := xslices.Intersect(a.Needs, []string{"partition", "pause", "link", "kill"}); faults != nil {
		return fmt.Errorf("%s is no ingredient: write restart for a kill, and network for the others", faults[0])
	}
	if unknown := xslices.Without(a.Claims, checkers.Claims()...); unknown != nil {
		return fmt.Errorf("unknown claim %q; see help claims", unknown[0])
	}
	return nil
}

// selects reports whether the acceptance is about a failure. A failure that was not examined has only been seen with
// the ingredients that all of its runs had.
func (a *acceptance) selects(name string, g *group) bool {
	if a.Failure != "" {
		return a.Failure == name
	}
	return a.absentNeed(g) == "" && !a.lacksLine(g)
}

// lacksLine reports whether some run of a failure did not log the line that the acceptance requires.
func (a *acceptance) lacksLine(g *group) bool {
	lacks := func(s *sighting) bool { return !slices.Contains(s.logged, a.Logged) }
	return a.Logged != "" && slices.ContainsFunc(g.members, lacks)
}

// absentNeed returns a needed ingredient without which a failure has occurred, or "".
func (a *acceptance) absentNeed(g *group) string {
	for _, need := range a.Needs {
		if slices.ContainsFunc(g.members, func(s *sighting) bool { return !s.profile.Has(need) }) {
			return need
		}
	}
	return ""
}

// obstacle returns why the acceptance of a failure does not apply on a date, or "".
func (a *acceptance) obstacle(f *Failure, g *group, date string) string {
	further := slices.DeleteFunc(slices.Clone(f.Claims), func(c checkers.Claim) bool {
		implied := minor(c) && slices.Contains(a.Claims, checkers.Linearizable) && f.Claims[0] == checkers.Linearizable
		return implied || slices.Contains(a.Claims, c)
	})
	switch {
	case a.Until != "" && a.Until < date:
		return "its acceptance ended on " + a.Until
	case f.Claims == nil:
		return "a run that cannot be carried out tests nothing"
	case len(further) > 0:
		return "its acceptance does not list " + checkers.ListClaims(further)
	case a.Needs == nil && !g.members[0].repeatable() && !campaign.SelfEvident(g.symptoms[0]):
		return "in real time, only its ingredients distinguish it from another bug: add them to its acceptance, " +
			"as in needs: [power], or write needs: [] if it occurs without faults"
	case a.absentNeed(g) != "":
		return "it also occurred without " + a.absentNeed(g) + ", so it may be another bug"
	case a.lacksLine(g):
		return fmt.Sprintf("not all of its runs matched the log-expect pattern %q", a.Logged)
	}
	return ""
}

// acceptsByName reports whether a failure is a known one that an acceptance names.
func (n *night) acceptsByName(g *group) bool {
	if g.entry == nil || g.entry.Label == "" {
		return false
	}
	return slices.ContainsFunc(n.accepted, func(a acceptance) bool { return a.Failure == g.entry.Label })
}

// accept marks the accepted failures, once all are known.
func (n *night) accept() {
	for _, a := range n.accepted {
		used := false
		for i, g := range n.current {
			f := &n.summary.Failures[i]
			if !a.selects(f.Name, g) {
				continue
			}
			used = true
			if why := a.obstacle(f, g, n.cfg.Date); why != "" {
				f.qualify("Not accepted, because " + why + ".")
				continue
			}
			f.Accepted = strings.TrimSpace(a.Reason)
			if a.Until != "" {
				f.Accepted += " (until " + a.Until + ")"
			}
		}
		unlisted := a.Failure != "" && !n.names[a.Failure]
		switch {
		case used:
		case unlisted && len(n.summary.Failures) > 0:
			n.note("%s accepts %s, but the list of known failures (%s) is missing or lacks that name, "+
				"so the failure may have a new one: commit the list together with the acceptances",
				n.cfg.Accepted, a.Failure, filepath.Join(n.cfg.Dir, campaign.ListFile))
		case a.Failure == "" && a.Logged != "":
			n.note("%s accepts failures whose runs all match the log-expect pattern %q, but there were none",
				n.cfg.Accepted, a.Logged)
		default:
			n.note("%s accepts %s, which did not occur", n.cfg.Accepted,
				cmp.Or(a.Failure, "failures that need "+textfmt.List(a.Needs)))
		}
	}
	for i, g := range n.current {
		const doubt = "there was no time to check that all runs counted as %s are that failure; %s"
		lead := g.members[0]
		unexamined := lead.repeatable() && !lead.examined && !g.settled() && !campaign.SelfEvident(lead.symptom)
		switch f := &n.summary.Failures[i]; {
		case !unexamined && len(g.doubtful()) == 0 && len(n.missingControls(f, g)) == 0:
		case f.Accepted != "":
			n.ledger.Gap(doubt, f.Name, n.raiseFor(n.budgetToExamine(g)))
		default:
			n.note(doubt, f.Name, n.raiseFor(n.budgetToExamine(g)))
		}
	}
	if _, anyHeld := n.ledger.AlwaysBroken(); !anyHeld && n.summary.onlyAccepted() {
		n.ledger.Gap("no promise held in any run, so nothing but the accepted failures was tested")
	}
}

// onlyAccepted reports whether there are failures, and all are accepted.
func (s *Summary) onlyAccepted() bool {
	open := slices.ContainsFunc(s.Failures, func(f Failure) bool { return f.Accepted == "" })
	return len(s.Failures) > 0 && !open
}

// masked describes where a further bug could not have shown, because an accepted failure broke every run.
func (s *Summary) masked() []string {
	if !s.onlyAccepted() {
		return nil
	}
	sentences, _ := s.evidence().AlwaysBroken()
	return sentences
}

// unaccepted returns the ledger without the violations that only accepted failures had.
func (s *Summary) unaccepted() *ledger.Ledger {
	l := *s.Ledger
	l.Failures = maps.Clone(l.Failures)
	maps.DeleteFunc(l.Failures, func(key ledger.Key, _ ledger.Failure) (accepted bool) {
		for _, f := range s.Failures {
			if slices.Contains(f.Test.Failures, key.Kind) {
				if f.Accepted == "" {
					return false
				}
				accepted = true
			}
		}
		return accepted
	})
	return &l
}
