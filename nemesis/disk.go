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

// forgetting are the effects that make a node lose acknowledged data without detecting the loss.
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

// files returns the entry's file pattern, or "".
func (d Draw) files() harness.Files { return filesOption.Or(d, "") }

// inFiles returns the suffix that describes a fault's file pattern.
func inFiles(files harness.Files) string {
	if files == "" {
		return ""
	}
	return " in " + string(files)
}

// setDisks configures the disks of the nodes concurrently.
func setDisks(ctx context.Context, w harness.World, nodes []int, d harness.Disk, lease time.Duration) error {
	return each(ctx, w, nodes, func(ctx context.Context, _, n int) error { return w.SetDisk(ctx, n, d, lease) })
}

// healthy returns an error if a node's disk fails, blocks or ignores a call within feltWatch.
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

// refuses reports whether a node has exited because of damaged files, and so need not start again. It returns
// false if the world cannot report crashes.
func refuses(ctx context.Context, w harness.World, node int) bool {
	crashes, err := w.Crashes(ctx)
	return err == nil && slices.ContainsFunc(crashes, func(c harness.Crash) bool { return c.Node == node && c.Damaged })
}
