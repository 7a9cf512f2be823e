//go:build !wasip1

package compose

import (
	"fmt"
	"sync"

	"github.com/sirupsen/logrus"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

var (
	formatting sync.Mutex // held while the formatter is replaced
	warned     sync.Map   // the lines that were printed
)

// formatWarnings prints each of the library's warnings once, with the name of the compose file, until restore is
// called. The library always uses the global logger, and its option against logging misses nested variables.
func formatWarnings(path string) (restore func()) {
	formatting.Lock()
	original := logrus.StandardLogger().Formatter
	logrus.SetFormatter(warningFormatter{path, original})

	return func() {
		logrus.SetFormatter(original)
		formatting.Unlock()
	}
}

type warningFormatter struct {
	path     string
	original logrus.Formatter
}

// Format implements [logrus.Formatter].
func (f warningFormatter) Format(e *logrus.Entry) ([]byte, error) {
	if e.Level != logrus.WarnLevel || len(e.Data) > 0 { // Another part of the program has logged it.
		return f.original.Format(e)
	}

	line := textfmt.Terminal(fmt.Sprintf("assay: %s: %s\n", f.path, e.Message))
	if _, repeated := warned.LoadOrStore(line, true); repeated {
		return nil, nil
	}
	return []byte(line), nil
}
