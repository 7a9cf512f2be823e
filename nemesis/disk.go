package nemesis

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

const diskKind = "disk"

// diskTraits are the traits that every variant has.
const diskTraits = harness.OnFiles | harness.Restarts

// forgetting are the effects after which a node may lack what it acknowledged, and cannot tell.
const forgetting = harness.Zeroes | harness.IgnoresSyncs | harness.Truncates | harness.RollsBack

// lasts reports whether the nodes of a fault stay faulty when it is healed.
func lasts(f harness.Fault) bool { return traitsOf(f).Any(forgetting) }

var diskFaults = Kind{
	Name:    diskKind,
	Doc:     "make disks fail, fill up, sync slowly, hang, ignore syncs, or corrupt or lose data",
	Options: diskOptions,
}

// filesOption confines a fault to the files of a pattern, see [harness.Disk].
var filesOption = NewAmount("files=PATTERN", func(pattern string) (harness.Files, error) {
	return harness.Files(pattern), harness.Files(pattern).Validate()
})

// diskOptions are those that every variant has.
var diskOptions = []Option{Target, filesOption.Option}

// files returns the pattern among the options.
func (d Draw) files() harness.Files { return filesOption.Or(d, "") }

// inFiles ends the description of a fault that is confined to some files.
func inFiles(files harness.Files) string {
	if files == "" {
		return ""
	}
	return " in " + string(files)
}

// setDisks changes the disks of some nodes at the same time.
func setDisks(ctx context.Context, w harness.World, nodes []int, d harness.Disk, lease time.Duration) error {
	return each(ctx, w, nodes, func(ctx context.Context, _, n int) error { return w.SetDisk(ctx, n, d, lease) })
}

// healthy watches a node's disk neither fail a call, nor block or ignore one.
func healthy(ctx context.Context, w harness.World, node int) error {
	before, err := feltOf(ctx, w, node, harness.Disk{})
	if err != nil {
		return err
	}
	if err := w.Sleep(ctx, feltWatch); err != nil {
		return err
	}
	switch now, err := w.Felt(ctx, node); {
	case err != nil:
		return err
	case now.Failed != before.Failed:
		return errors.New("its calls still fail")
	case now.Hung != before.Hung:
		return errors.New("its calls still hang")
	case now.IgnoredSyncs != before.IgnoredSyncs:
		return errors.New("its syncs are still ignored")
	}
	return nil
}

// refuses reports whether a node has ended over damaged files, so that it need not start again.
// Where the world cannot tell, no node has that excuse.
func refuses(ctx context.Context, w harness.World, node int) bool {
	crashes, err := w.Crashes(ctx)
	return err == nil && slices.ContainsFunc(crashes, func(c harness.Crash) bool { return c.Node == node && c.Damaged })
}
