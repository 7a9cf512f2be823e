package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/assay-chaos/assay/internal/base/cputime"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
)

// huntLog is the file of hunt --log.
type huntLog struct {
	file *os.File
	err  error // of the first write that failed
}

// createHuntLog returns nil if the path is empty.
func createHuntLog(path string) (*huntLog, error) {
	if path == "" {
		return nil, nil
	}
	file, err := os.Create(path)
	if err != nil {
		return nil, fmt.Errorf("--log: %w", err)
	}
	return &huntLog{file: file}, nil
}

// add writes a run, with the CPU time that the command has used so far.
func (l *huntLog) add(e hunt.Entry) {
	l.err = cmp.Or(l.err, json.NewEncoder(l.file).Encode(struct {
		CPU time.Duration `json:"cpu_ns"`
		hunt.Entry
	}{cputime.Used(), e}))
}

func (l *huntLog) close() error {
	if l == nil {
		return nil
	}
	if err := cmp.Or(l.err, l.file.Close()); err != nil {
		return fmt.Errorf("--log is incomplete: %w", err)
	}
	return nil
}
