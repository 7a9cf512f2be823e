package serve

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/internal/table"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/results/serve/internal/triage"
)

// report is a nightly run, a hunt or a matrix.
type report struct {
	triage.Source
	Verdict, About string
	scopes         []*found // the worlds, settings and quorums that it tested
}

// expected is shown as the verdict of a hunt that broke only claims that were not promised.
const expected = "expected"

func (r *report) addScope(world, setting string, q quorum.Sizes) {
	plan := results.Plan{Setting: setting, N: q.N, R: q.R, W: q.W}
	r.scopes = append(r.scopes, &found{Test: results.Test{World: world, Plan: plan}})
}

func (s *Server) onDisk(rel string) string { return filepath.Join(s.dir, filepath.FromSlash(rel)) }

// firstLink returns the address of the first of some files that a directory has.
func (s *Server) firstLink(dir string, names ...string) string {
	for _, name := range names {
		if rel := path.Join(dir, name); s.runs.isFile(rel) {
			return "/file/" + escape(rel)
		}
	}
	return ""
}

// readNights completes the reports of nightly runs, and adds their results to the log.
func (s *Server) readNights(nights []report, log *triage.Log) {
	for i := range nights {
		n := &nights[i]
		n.Link = s.firstLink(n.Path, rundir.PageFile, nightlyFile)
		if !s.runs.isFile(path.Join(n.Path, "summary.json")) {
			continue
		}
		summary, err := nightly.Load(s.onDisk(n.Path))
		if err != nil {
			n.Verdict, n.About = damaged, err.Error()
			continue
		}
		n.When, n.Verdict, n.About = summary.Started, summary.Word(), about(summary.Headline(), summary.Ledger)
		for world, x := range nightly.Scopes(summary) {
			n.addScope(world, x.Setting, quorum.Sizes{N: x.N, R: x.R, W: x.W})
		}
		var known []campaign.Known
		if all := path.Dir(n.Path); len(summary.Resolved)+len(summary.Retired) > 0 && s.runs.isFile(path.Join(all, campaign.ListFile)) {
			known, _ = campaign.ReadList(s.onDisk(all)) // A damaged list is no evidence.
		}
		passed := slices.DeleteFunc(known, func(k campaign.Known) bool { return k.Passed != summary.Date })
		log.AddNightly(n.Source, summary, passed)
	}
}

// readHunts completes the reports of hunts, and adds their results to the log.
func (s *Server) readHunts(hunts []report, log *triage.Log) {
	for i := range hunts {
		h := &hunts[i]
		h.Link = s.firstLink(h.Path, rundir.PageFile, "hunt.txt", huntFile)
		r, err := hunt.Load(s.onDisk(h.Path))
		if err != nil {
			h.Verdict, h.About = damaged, err.Error()
			continue
		}
		h.Verdict, h.About = r.Word(), about(describeHunt(r), r.Ledger())
		for _, q := range append(r.Total().Quorums, r.Quorums) {
			h.addScope(r.World, r.Setting, q)
		}
		var cases []campaign.Known
		if len(r.Known) > 0 { // A damaged case is no evidence.
			cases, _ = campaign.ReadCorpus(s.onDisk(path.Join(path.Dir(h.Path), campaign.CasesDir)))
		}
		if log.AddHunt(h.Source, r, cases) {
			h.Verdict = expected
		}
	}
}

// about returns the description of a campaign: its store, its headline, and either what it does not cover although it
// held, or why it is unknown. The ledger may be nil.
func about(headline string, l *ledger.Ledger) string {
	if l == nil {
		return headline
	}
	if l.Subject != "" {
		headline = l.Subject + ": " + headline
	}

	switch status := l.Status(); {
	case status == tally.Unknown:
		return strings.Join(append([]string{headline, "Undecided: " + l.Doubts()[0] + "."}, l.Remedies()...), " ")
	case status == tally.Held && len(l.Omissions()) > 0:
		return headline + " Not tested: " + ledger.Largest(l.Untested(), 200) + "."
	}
	return headline
}

func describeHunt(r *hunt.Report) string {
	var runs, broken, failed int
	for _, b := range r.Blocks {
		runs += b.Runs
		for _, f := range b.Failures {
			if f.Claim == "" {
				failed += f.Runs
			} else {
				broken += f.Runs
			}
		}
	}
	text := fmt.Sprintf("%s of %s broke a claim", textfmt.Count(broken), textfmt.Plural(runs, "run"))
	if failed > 0 {
		text += "; " + textfmt.Count(failed) + " could not be carried out"
	}
	if len(r.Regressions) > 0 {
		text += "; " + textfmt.Plural(len(r.Regressions), "known failure") + " recurred"
	}
	return text + "."
}

// readMatrices completes the reports of matrices from the JSON files beside their pages.
func (s *Server) readMatrices(matrices []report) {
	for i := range matrices {
		m := &matrices[i]
		if file := path.Join(path.Dir(m.Path), "matrix.json"); s.runs.isFile(file) {
			if err := m.readMatrix(s.onDisk(file)); err != nil {
				m.Verdict, m.About = damaged, err.Error()
			}
		}
	}
}

func (r *report) readMatrix(file string) error {
	var m struct {
		World  string
		Exit   int
		Ledger *ledger.Ledger
		Setups []results.Setup
		Cells  []struct {
			Row   string
			State table.State
		}
	}
	text, err := results.ReadFile(file)
	if err != nil {
		return err
	}
	if err := formats.Matrix.DecodeJSON(file, text, &m); err != nil {
		return err
	}
	for _, x := range m.Setups {
		r.addScope(m.World, x.Setting, x.Sizes)
	}
	broken := 0
	for _, c := range m.Cells {
		if c.State == results.Surprise {
			broken++
		}
		if m.Setups == nil { // Earlier releases recorded only labels, which start with the setting.
			setting, _, _ := strings.Cut(c.Row, " ")
			r.addScope(m.World, setting, quorum.Sizes{})
		}
	}
	r.Verdict = tally.Word(m.Exit)
	headline := fmt.Sprintf("%s of %s broke a promise.", textfmt.Count(broken), textfmt.Plural(len(m.Cells), "verdict"))
	r.About = about(headline, m.Ledger)
	return nil
}
