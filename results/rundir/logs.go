package rundir

import (
	"io"
	"os"
	"path/filepath"
	"strconv"

	"github.com/assay-chaos/assay/internal/domain/formats"
)

// LogInfo describes the nodes' logs.
type LogInfo struct {
	Schema int `json:"schema"`
	// Timed reports that lines begin with the time on the world's clock, in seconds.
	Timed bool `json:"timed"`
	// Start is the world's time at the history's time 0, in nanoseconds. It is nil if the clients
	// never started.
	Start *int64 `json:"start_ns,omitempty"`
	// Truncated lists the nodes whose logs exceeded the size limit, and lack their end.
	Truncated []int `json:"truncated,omitempty"`
}

// WriteLogInfo stores the description of the logs.
func (d *Dir) WriteLogInfo(info LogInfo) error {
	info.Schema = formats.Logs.Current
	return d.writeJSON(LogInfoFile, info)
}

// WriteLogFrom stores the log of a node, which write produces.
func (d *Dir) WriteLogFrom(node int, write func(io.Writer) error) error {
	if err := os.MkdirAll(filepath.Join(d.path, logsDir), 0o755); err != nil {
		return explain("making the directory for logs", err)
	}
	return d.write(filepath.Join(logsDir, "node-"+strconv.Itoa(node)+".log"), write)
}
