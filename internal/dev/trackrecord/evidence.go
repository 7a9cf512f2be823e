package trackrecord

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// Evidence is what a broken run must show to count as a find. Every expression must match, and
// ^ and $ match in every line.
type Evidence struct {
	// Log is matched against "assay logs --all" for the claim: node logs, faults and the counterexample.
	Log patterns `yaml:"log"`
	// Report is matched against the failure report, without line wrapping.
	Report patterns `yaml:"report"`
	// Explain is matched against the functions of the call sites that "assay explain" shows, and the first
	// ten of its ranking. That is costly, so one find suffices.
	Explain patterns `yaml:"explain"`
}

func (e *Evidence) empty() bool { return len(e.Log)+len(e.Report)+len(e.Explain) == 0 }

// patterns are valid regular expressions. In YAML, a single one may be a scalar.
type patterns []string

func (p *patterns) UnmarshalYAML(n *yaml.Node) error {
	list := []string{n.Value}
	if n.Kind != yaml.ScalarNode {
		if err := n.Decode(&list); err != nil {
			return err
		}
	}
	for _, text := range list {
		re, err := regexp.Compile(text)
		if err != nil {
			return fmt.Errorf("line %d: %w", n.Line, err)
		}
		if re.MatchString("") {
			return fmt.Errorf("line %d: the expression %q matches an empty text, so it shows nothing", n.Line, text)
		}
	}
	*p = list
	return nil
}

// Quote is a line that evidence has matched.
type Quote struct {
	Source string `json:"source"` // log, report or explain
	Text   string `json:"text"`
}

// missing is the error for a run that lacks some evidence.
type missing struct{ source, pattern string }

func (m missing) Error() string {
	return fmt.Sprintf("no match for the %s evidence %q", m.source, m.pattern)
}

// quote returns the first and the last line of each pattern's first match, or a [missing].
func (p patterns) quote(source, text string) (quotes []Quote, err error) {
	for _, pattern := range p {
		at := regexp.MustCompile("(?m)" + pattern).FindStringIndex(text)
		if at == nil {
			return nil, missing{source, pattern}
		}
		match := strings.TrimRight(text[at[0]:at[1]], "\n")
		starts := []int{at[0] + len(match) - len(strings.TrimLeft(match, "\n"))}
		if i := strings.LastIndexByte(match, '\n'); at[0]+i >= starts[0] {
			starts = append(starts, at[0]+i+1)
		}
		for _, start := range starts {
			if q := (Quote{source, lineAt(text, start)}); !slices.Contains(quotes, q) {
				quotes = append(quotes, q)
			}
		}
	}
	return quotes, nil
}

// lineAt returns the line that contains an offset. Of a long line it keeps the part around the offset.
func lineAt(text string, offset int) string {
	const mostBefore, most = 160, 400
	before := []rune(text[strings.LastIndexByte(text[:offset], '\n')+1 : offset])
	if len(before) > mostBefore {
		before = append([]rune("…"), before[len(before)-mostBefore:]...)
	}
	after, _, _ := strings.Cut(text[offset:], "\n")
	return textfmt.Printable(textfmt.Clip(strings.Join(strings.Fields(string(before)+after), " "), most))
}

// unwrapped is a width at which no line of a report is wrapped.
const unwrapped = 1 << 16

// evidenceIn matches the evidence of the logs and the report in a run directory.
func (m *measurement) evidenceIn(ctx context.Context, dir string) (quotes []Quote, err error) {
	if p := m.Evidence.Log; len(p) > 0 {
		logs, err := m.output(ctx, []string{"logs", dir, "--all", "--claims", string(m.Claim)}, results.ExitHeld)
		if err != nil {
			return nil, err
		}
		if quotes, err = p.quote("log", string(logs)); err != nil {
			return nil, err
		}
	}
	if p := m.Evidence.Report; len(p) > 0 {
		run, err := results.Load(dir)
		if err != nil {
			return nil, err
		}
		more, err := p.quote("report", results.StoryIn(run, unwrapped))
		return append(quotes, more...), err
	}
	return quotes, nil
}

// rankedFunctions is how many of the functions of an explanation count as evidence.
const rankedFunctions = 10

// explained matches the evidence of explain in a run directory.
func (m *measurement) explained(ctx context.Context, dir string) ([]Quote, error) {
	var e rundir.Explanation
	args := append(m.subcommand("explain"), dir, "--claims", string(m.Claim))
	if err := m.decode(ctx, args, &e, results.ExitHeld, results.ExitUnknown); err != nil {
		return nil, err
	}
	var names strings.Builder
	for i := 0; e.Life != nil && i < len(e.Life.Steps); i++ {
		for _, f := range e.Life.Steps[i].Stack.CallSite() {
			names.WriteString(f.Function + "\n")
		}
	}
	for i := 0; e.Ranking != nil && i < min(len(e.Ranking.Functions), rankedFunctions); i++ {
		names.WriteString(e.Ranking.Functions[i].Function + "\n")
	}
	return m.Evidence.Explain.quote("explain", names.String())
}
