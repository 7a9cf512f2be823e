package accepted

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ingredient"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Suggestions are the entries that would accept some runs. Each is as narrow as its run allows, because an entry that
// is too narrow only fails a test again, and one that is too wide hides a bug. The zero value has none.
type Suggestions struct {
	entries List
	// origins describe the failure for which each entry was added.
	origins []string
}

// AddShrunk adds the entries for a shrunk run, which is taken to need all that shrinking has left. If original is not
// nil, it may show another bug, which those entries must not accept.
func (s *Suggestions) AddShrunk(shrunk Run, original *Run) {
	s.add(shrunk, ingredient.Principal(ingredient.Of(&shrunk.Spec)))
	if original == nil {
		return
	}

	for _, a := range s.entries.Judge(*original, nil, "").Accepted {
		a.Entry.exclude(&original.Spec, &shrunk.Spec)
	}
	s.Add(*original)
}

// AddCase adds the entries for a regression case. They do not accept the further faults of other cases of its claim,
// which may have been saved for other bugs.
func (s *Suggestions) AddCase(r Run, others []experiment.Spec) {
	s.Add(r)
	for _, e := range s.entries {
		for i := range others {
			if slices.Contains(others[i].Claims, e.Claims[0]) {
				e.exclude(&others[i], &r.Spec)
			}
		}
	}
}

// exclude keeps the entry for a run from accepting another run, if that has further faults.
func (e *Entry) exclude(other, own *experiment.Spec) {
	if e.Message != "" {
		return
	}

	further := xslices.Without(ingredient.Of(other), ingredient.Of(own)...)
	further = xslices.Without(further, ingredient.TornWrites, ingredient.Deletes, ingredient.ExtraNodes)
	if len(further) > 1 { // Nearly every fault includes the network.
		further = xslices.Without(further, ingredient.Network)
	}
	e.Without = xslices.AppendNew(e.Without, further...)
}

// Add adds the entries for a run that was not shrunk.
func (s *Suggestions) Add(r Run) {
	needs := faultsOf(&r)

	// Most faults of such a run are irrelevant, so what the first failure needs is a better guess. If the run has only
	// a part of that, such as its deletes, this part still narrows the entry.
	if len(s.entries) > 0 && len(s.entries[0].Needs) > 0 {
		first := s.entries[0].Needs
		shared := xslices.Intersect(first, ingredient.Of(&r.Spec))
		if len(shared) == len(first) {
			needs = first
		} else {
			needs = xslices.AppendNew(shared, needs...)
		}
	}
	s.add(r, needs)
}

// AddOthers adds several runs. It begins with those that have the fewest ingredients, whose entries may also accept
// the others.
func (s *Suggestions) AddOthers(runs []Run) {
	size := func(r Run) int { return len(ingredient.Of(&r.Spec)) }
	for _, r := range slices.SortedStableFunc(slices.Values(runs), func(a, b Run) int { return size(a) - size(b) }) {
		s.Add(r)
	}
}

// faultsOf returns the principal ingredients of a run's faults.
func faultsOf(r *Run) []string {
	return ingredient.Principal(xslices.Without(ingredient.Of(&r.Spec), ingredient.Deletes, ingredient.ExtraNodes))
}

func (s *Suggestions) add(r Run, needs []string) {
	for _, f := range r.Findings {
		j := s.entries.Judge(r, nil, "")
		if f.Claim == "" || !slices.Contains(j.Open, f) {
			continue
		}

		isCause := func(a Acceptance) bool { return follows(f, a.Findings[0]) }
		if at := slices.IndexFunc(j.Accepted, isCause); at >= 0 {
			e := j.Accepted[at].Entry
			e.Claims = xslices.AppendNew(e.Claims, f.Claim)
			continue
		}

		s.entries = append(s.entries, entryFor(&r.Spec, f, needs))
		s.origins = append(s.origins, fmt.Sprintf("seed %d: %s", r.Spec.Seed, f.Sentence))
	}
}

func entryFor(s *experiment.Spec, f ledger.Finding, needs []string) *Entry {
	e := &Entry{Subject: s.Subject.Name, Claims: []checkers.Claim{f.Claim}, Reason: "Not fixed yet."}

	// A message identifies its bug in every setting, whatever the faults were.
	if campaign.SelfEvident(f.Kind) {
		e.Message = f.Detail
		return e
	}

	e.Symptom = f.Code
	e.Needs = append([]string{}, needs...)
	if len(s.Subject.Settings) > 1 {
		e.Setting = s.Setting
	}
	return e
}

// follows reports whether a finding is an ordinary consequence of another. Wrong data may break several claims about
// data, and a node that has crashed does not recover. Anything else may be a second bug.
func follows(f, cause ledger.Finding) bool {
	if f.Claim == "" || campaign.SelfEvident(f.Kind) || f.Compare(cause.Kind) < 0 {
		return false
	}
	return aboutData(f.Claim) == aboutData(cause.Claim)
}

func aboutData(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	return d.Symptom == 0
}

// Lines returns the first few entries as they are written in a [File]. A comment precedes each but the first.
func (s *Suggestions) Lines() (lines []string) {
	const most, commentWidth = 6, 80
	for i, e := range s.entries[:min(len(s.entries), most)] {
		if i > 0 {
			origin := strings.Join(strings.Fields(s.origins[i]), " ")
			lines = append(lines, "# Possibly another bug, with "+textfmt.Clip(origin, commentWidth))
		}
		lines = append(lines, e.lines()...)
	}
	return lines
}

// lines returns the keys that a suggestion can have.
func (e *Entry) lines() []string {
	var lines []string
	add := func(key, value string) {
		if value != "" {
			lines = append(lines, "  "+key+": "+scalar(value))
		}
	}
	addList := func(key string, values []string) {
		if values != nil {
			lines = append(lines, "  "+key+": ["+strings.Join(values, ", ")+"]")
		}
	}

	add("subject", e.Subject)
	add("setting", e.Setting)
	addList("claims", xslices.Strings(e.Claims))
	add("message", e.Message)
	add("symptom", string(e.Symptom))
	addList("needs", e.Needs)
	addList("without", e.Without)
	add("reason", e.Reason)

	lines[0] = "-" + lines[0][1:]
	return lines
}

// scalar returns a text as one line of YAML that a terminal shows unchanged.
func scalar(text string) string {
	quoted := strconv.Quote(text)
	plain, err := yaml.Marshal(text)
	if err == nil && string(plain) == text+"\n" && quoted == `"`+text+`"` {
		return text
	}
	return quoted
}
