package serve

import (
	"path"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/results/serve/internal/triage"
)

// report is a nightly run, a hunt or a matrix.
type report struct {
	triage.Source
	Verdict, About string // empty for a matrix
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
		n.Link = s.firstLink(n.Path, rundir.PageFile, "summary.md")
		if !s.runs.isFile(path.Join(n.Path, "summary.json")) {
			continue
		}
		summary, err := nightly.Load(s.onDisk(n.Path))
		if err != nil {
			n.Verdict, n.About = damaged, err.Error()
			continue
		}
		n.When, n.Verdict, n.About = summary.Started, summary.Word(), summary.Headline()
		var known []campaign.Known
		if all := path.Dir(n.Path); len(summary.Resolved) > 0 && s.runs.isFile(path.Join(all, campaign.ListFile)) {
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
		h.Link = s.firstLink(h.Path, rundir.PageFile, "hunt.txt", "hunt.json")
		r, err := hunt.Load(s.onDisk(h.Path))
		if err != nil {
			h.Verdict, h.About = damaged, err.Error()
			continue
		}
		total := r.Total()
		h.Verdict = r.Word()
		h.About = textfmt.Plural(len(total.Failures), "failure") + " in " + textfmt.Plural(total.Runs, "run") + "."
		var cases []campaign.Known
		if len(r.Known) > 0 { // A damaged case is no evidence.
			cases, _ = campaign.ReadCorpus(s.onDisk(path.Join(path.Dir(h.Path), campaign.CasesDir)))
		}
		log.AddHunt(h.Source, r, cases)
	}
}
