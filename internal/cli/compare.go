package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/results"
)

const compareHelp = `Compare two runs or two nightly runs. Significant differences are marked ≠.

For run directories it shows the tests, the verdicts, and availability and
latency by phase. For nightly directories it shows the failures, the settings
whose verdict changed, and changes in availability that chance does not explain.`

func compareCommand() *cobra.Command {
	var page string
	var asJSON bool
	c := &cobra.Command{
		Use:   "compare FIRST SECOND",
		Short: "compare two runs or two nightly runs",
		Long:  compareHelp,
		Example: `  assay compare runs/sim-abd-3-2-2-kill-1 runs/sim-abd-3-2-2-kill-2
  assay compare results/nightly/2026-11-24 results/nightly/2026-11-25`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			cmp, err := compare(args[0], args[1])
			if err != nil && !slices.ContainsFunc(args, isNotQuorums) {
				return fmt.Errorf("compare takes run directories: to compare quorums, use matrix --quorums %s",
					strings.Join(args, ","))
			}
			if err != nil {
				return fmt.Errorf("compare: %w", err)
			}
			if page != "" {
				if err := results.WriteFile(page, cmp.HTML); err != nil {
					return err
				}
			}
			if asJSON {
				return printIndented(c.OutOrStdout(), compareResultOf(cmp))
			}
			width, _ := columns(c.OutOrStdout())
			var text strings.Builder
			if err := cmp.Text(&text, width); err != nil {
				return err
			}
			as := hint{"As a page", "add --html FILE"}
			if page != "" {
				as.text = page
			}
			if _, err := fmt.Fprintln(c.OutOrStdout(), textfmt.Terminal(text.String())); err != nil {
				return err
			}
			return answer(c.OutOrStdout(), differ(cmp), as)
		},
	}
	c.Flags().StringVar(&page, "html", "", "also write the comparison to this file as a page")
	c.Flags().BoolVar(&asJSON, "json", false, "print the tables as JSON")
	return c
}

// compareResult is the output of compare --json.
type compareResult struct {
	First   string         `json:"first"`
	Second  string         `json:"second"`
	Differs bool           `json:"differs"`
	Tables  []compareTable `json:"tables"`
}

type compareTable struct {
	Heading string       `json:"heading"`
	Columns []string     `json:"columns"`
	Rows    []compareRow `json:"rows"`
}

type compareRow struct {
	Cells   []string `json:"cells"`
	Differs bool     `json:"differs"` // significantly
}

func compareResultOf(c *results.Comparison) compareResult {
	r := compareResult{First: c.Names[0], Second: c.Names[1]}
	for _, p := range c.Parts {
		table := compareTable{p.Heading, p.Columns, []compareRow{}}
		for _, row := range p.Rows {
			table.Rows = append(table.Rows, compareRow{row.Cells, row.Changed})
			r.Differs = r.Differs || row.Changed
		}
		r.Tables = append(r.Tables, table)
	}
	return r
}

// differ summarizes the significant differences of a comparison.
func differ(c *results.Comparison) string {
	var where []string
	n := 0
	for _, p := range c.Parts {
		if changed := xslices.Count(p.Rows, func(r results.ComparisonRow) bool { return r.Changed }); changed > 0 {
			n += changed
			where = append(where, strings.ToLower(p.Heading))
		}
	}
	if n == 0 {
		return "There is no significant difference."
	}
	return textfmt.Counted(n, "row differs", "rows differ") + ", in: " + strings.Join(where, "; ") + "."
}

// compare compares two runs, or two nightly runs.
func compare(first, second string) (*results.Comparison, error) {
	isNight := func(dir string) bool {
		_, err := os.Stat(filepath.Join(dir, "summary.json"))
		return err == nil
	}
	if a, b := isNight(first), isNight(second); a != b {
		return nil, fmt.Errorf("%s and %s are a run and a nightly run: give two of the same kind", first, second)
	} else if a {
		x, y, err := loadBoth(nightly.Load, first, second)
		if err != nil {
			return nil, err
		}
		return nightly.Compare(x, y), nil
	}
	x, y, err := loadBoth(results.Load, first, second)
	if err != nil {
		return nil, err
	}
	return results.CompareRuns(x, y)
}

func loadBoth[T any](load func(dir string) (T, error), first, second string) (x, y T, err error) {
	if x, err = load(first); err == nil {
		y, err = load(second)
	}
	return x, y, err
}

var quorumsPattern = regexp.MustCompile(`^\d+/\w+/\w+$`)

func isNotQuorums(arg string) bool { return !quorumsPattern.MatchString(arg) }
