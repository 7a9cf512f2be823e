package rundir

import (
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness/history"
)

// VerifyHistory reads the saved history back, and fails unless it is complete and has the given
// hash, in hexadecimal. The error names the file.
func (d *Dir) VerifyHistory(hash string) error {
	saved, err := history.ReadFile(d.HistoryPath())
	switch {
	case err != nil:
	case saved.Cut != nil:
		err = saved.Cut
	case isOf(hash, saved) != nil:
		err = errors.New("its content differs")
	default:
		return nil
	}
	return fmt.Errorf("%s does not contain the history that was checked: %w; "+
		"check the disk, or choose another place with --out", d.HistoryPath(), err)
}
