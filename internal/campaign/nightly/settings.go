package nightly

import (
	"maps"
	"slices"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// settingsTable has a row for each setting, because the other tables add them up. It is empty for a single setting.
func (s *Summary) settingsTable() report.Table {
	evidence := s.evidence()
	totals := map[string]tally.Tally{}
	runs := map[ledger.Scope]int{}
	for series, count := range evidence.Counts {
		if series.Setting == "" {
			continue
		}
		if series.Extra { // Such a run is an omission, and says nothing against its setting.
			count.Undecided = 0
		}
		totals[series.Setting] = totals[series.Setting].Plus(count.Tally)
		runs[series.Scope] += count.Runs
	}
	if len(totals) < 2 {
		return report.Table{}
	}

	worlds := evidence.Worlds()
	header := []string{"setting"}
	for _, world := range worlds {
		header = append(header, "runs in "+label.WorldTag(world))
	}

	rows := [][]string{append(header, "broken", "unknown", "failed")}
	for _, setting := range slices.Sorted(maps.Keys(totals)) {
		row := []string{label.Setting(evidence.Subject, setting)}
		for _, world := range worlds {
			row = appendFigures(row, runs[ledger.Scope{World: world, Setting: setting}])
		}
		t := totals[setting]
		rows = append(rows, appendFigures(row, t.Broken, t.Undecided, t.Failed))
	}
	return report.Table{Rows: rows, Names: 1}
}
