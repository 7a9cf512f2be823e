package nightly

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// omissions returns those that a larger budget would remove, and the others.
func (s *Summary) omissions() (forTime, others []string) {
	for _, o := range s.evidence().Missing() {
		if o.Obstacle == "" {
			forTime = append(forTime, o.String())
		}
	}
	for _, text := range s.Skipped {
		if !slices.Contains(forTime, text) {
			others = append(others, text)
		}
	}
	return forTime, others
}

// omissionsLine counts the omissions. It quotes a single short one that time would not remove.
func (s *Summary) omissionsLine() report.Paragraph {
	forTime, others := s.omissions()
	const longestQuoted = 60
	var parts []string
	if forTime != nil {
		parts = append(parts, textfmt.Plural(len(forTime), "part")+" for lack of time (raise --for)")
	}
	if len(others) == 1 && len(others[0]) <= longestQuoted {
		parts = append(parts, others[0])
	} else if others != nil {
		parts = append(parts, textfmt.Plural(len(others), "part")+" for reasons that the report lists")
	}
	if parts == nil {
		return report.Paragraph{}
	}
	return report.Paragraph{Label: "Not tested", Text: strings.Join(parts, "; ") + "."}
}

func (s *Summary) omissionsSection() report.Section {
	forTime, others := s.omissions()
	return report.Titled("Skipped, and not covered by the verdict", report.List{Items: report.Items(others...)},
		report.List{Intro: "Raise --for to include these:", Items: report.Items(forTime...)})
}
