package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/words"
)

const diskKind = "disk"

func init() {
	Register(kindOf(diskKind, "have disks fail, fill up, spoil records or sync slowly", eioKind, fullKind, bitflipKind, slowDiskKind))
}

// filesOption confines a fault to the files of a pattern, see [harness.Disk].
const (
	filesPrefix = "files="
	filesOption = filesPrefix + "PATTERN"
)

// checkOptions refuses what cannot follow the name of a variant.
func (k *Kind) checkOptions(s Spec, options []string) error {
	var sized, confined bool
	for _, o := range options {
		if k.options == nil {
			return fmt.Errorf("the fault %s:%s has no options", s.Kind, s.Variant)
		}
		if pattern, ok := strings.CutPrefix(o, filesPrefix); ok && pattern != "" {
			if err := harness.Files(pattern).Validate(); err != nil {
				return fmt.Errorf("the fault %s: %w", s, err)
			}
			o = filesOption
		}
		if !slices.Contains(k.options, o) {
			return words.Unknown("option of "+s.Kind+":"+s.Variant, o, k.options)
		}
		size, files := slices.Contains(sizes, o), o == filesOption
		if size && sized || files && confined {
			return fmt.Errorf("the fault %s says twice what it strikes: make two entries of it", s)
		}
		sized, confined = sized || size, confined || files
	}
	return nil
}

// disks is Targets for a variant whose size is an option.
func (d Draw) disks(usual ...string) []int {
	d.Variant = ""
	for _, o := range d.options {
		if slices.Contains(sizes, o) {
			d.Variant = o
		}
	}
	return d.Targets(usual...)
}

// files returns the pattern among the options.
func (d Draw) files() harness.Files {
	for _, o := range d.options {
		if pattern, ok := strings.CutPrefix(o, filesPrefix); ok {
			return harness.Files(pattern)
		}
	}
	return ""
}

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
