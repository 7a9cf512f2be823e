package rundir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
)

// Size limits in bytes. The files of a results directory are untrusted, and must not exhaust memory.
const (
	mostJSON = 64 << 20 // of a test, of verdicts, of a night
	mostData = 1 << 30  // of replicas and traces, which grow with the keys
)

// historyGrows is how many times its size on disk a history takes in memory.
const historyGrows = 4

// ReadFile reads a file of a results directory. It rejects oversized files and special ones, such as a FIFO.
func ReadFile(path string) ([]byte, error) { return readRegular(path, mostJSON) }

func readRegular(path string, most int64) ([]byte, error) {
	if _, err := regular(path, most); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}

// regular returns the size of a file that is safe to be read.
func regular(path string, most int64) (int64, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return 0, err
	case !info.Mode().IsRegular():
		return 0, &fs.PathError{Op: "read", Path: path, Err: errors.New("it is not a regular file")}
	case info.Size() > most:
		return 0, &fs.PathError{Op: "read", Path: path, Err: fmt.Errorf("it has %d bytes, and the limit is %d", info.Size(), most)}
	}
	return info.Size(), nil
}

// mostHistory is the size of the largest history that fits into memory.
func mostHistory() int64 { return int64(min(rangecheck.Memory()/historyGrows, 1<<62)) }
