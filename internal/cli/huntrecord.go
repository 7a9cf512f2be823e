package cli

import (
	"os"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/results"
)

// huntRecord saves a hunt while it runs, so that a killed process loses no failure.
type huntRecord struct {
	dir     *results.Dir // nil until the first run has ended
	unmark  func()
	current bool // the saved report has all failures
	// unshrunk has the regression cases that were saved when their failures were found.
	unshrunk map[ledger.Key]string
}

// open creates the directory of the hunt, unless it has one, and marks it as unfinished.
func (rec *huntRecord) open(out string, r *hunt.Report) error {
	if rec.dir != nil {
		return nil
	}
	dir, err := results.Create(out, r.Name())
	if err != nil {
		return err
	}
	rec.dir = dir
	rec.unmark, err = campaign.HuntMarker.Set(dir.Path())
	return err
}

func (rec *huntRecord) close() {
	if rec.unmark != nil {
		rec.unmark()
	}
}

// checkpoint saves the report after the first run, and after each new failure.
func (rec *huntRecord) checkpoint(out string, r *hunt.Report) error {
	if rec.current {
		return nil
	}
	rec.current = true
	if err := rec.open(out, r); err != nil {
		return err
	}
	return hunt.Checkpoint(r, rec.dir.Path())
}

// replace removes the unshrunk case of a failure that now has another file.
func (rec *huntRecord) replace(f *hunt.Failure, file string) error {
	old := rec.unshrunk[f.Key()]
	if old == "" || old == file {
		return nil
	}
	return os.RemoveAll(old) // another hunt may have removed it
}

// saveAsFound makes the hunt announce and save each failure at once. An error does not end the hunt, whose final
// report is saved again.
func (h *huntFlags) saveAsFound(say *teller) {
	h.record.unshrunk = map[ledger.Key]string{}
	h.Found = func(f *hunt.Failure) {
		h.record.current = false
		// Shards do not update the known failures, because all shards must see the same ones.
		if f.Claim != "" && f.Case == "" && h.Shard.Of == 1 {
			file, err := h.writePlan(f, h.knownDir())
			if err != nil {
				complain(err)
			}
			h.record.unshrunk[f.Key()] = file
		}
		if h.KeepGoing { // otherwise the report follows at once
			say.line("%s", textfmt.Printable(f.String()))
		}
	}
	show := h.Progress
	h.Progress = func(r *hunt.Report) {
		if err := h.record.checkpoint(h.out, r); err != nil {
			complain(err)
		}
		if show != nil {
			show(r)
		}
	}
}
