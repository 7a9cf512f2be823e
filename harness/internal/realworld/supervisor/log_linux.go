package supervisor

import (
	"os"
	"time"

	"github.com/assay-chaos/assay/internal/domain/logline"
)

// logWriter adds the output of one process to a container's log, and stamps each line.
type logWriter struct {
	file    *os.File
	stamper logline.Stamper
	buf     []byte
}

func (w *logWriter) Write(output []byte) (int, error) {
	w.buf = w.stamper.Append(w.buf[:0], time.Now().UnixNano(), output)
	if _, err := w.file.Write(w.buf); err != nil {
		return 0, err
	}
	return len(output), nil
}

// endLine ends an unfinished line, so that the next process begins with a stamp.
func (w *logWriter) endLine() {
	_, _ = w.file.Write(w.stamper.EndLine(nil)) // the log is complete without it
}
