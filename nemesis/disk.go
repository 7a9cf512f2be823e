package nemesis

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness"
)

const diskKind = "disk"

func init() {
	Register(kindOf(diskKind, "have disks fail, fill up, spoil records or sync slowly", eioKind, fullKind, bitflipKind, slowDiskKind))
}

// filesOption confines a fault to the files of a pattern, see [harness.Disk].
var filesOption = NewAmount("files=PATTERN", func(pattern string) (harness.Files, error) {
	return harness.Files(pattern), harness.Files(pattern).Validate()
})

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
