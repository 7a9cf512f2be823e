package rangecheck

import (
	"errors"
	"fmt"
	"io"
	"os"
)

// ErrTooLarge means that a file exceeds the limit of [ReadFile].
var ErrTooLarge = errors.New("too large")

// ReadFile reads a file or a pipe of at most limit bytes, which is a whole number of MiB.
func ReadFile(path string, limit int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	if len(text) > limit {
		return nil, fmt.Errorf("%s is %w, with more than %d MiB", path, ErrTooLarge, limit>>20)
	}
	return text, err
}
