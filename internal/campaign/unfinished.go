package campaign

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/assay-chaos/assay/internal/base/filelock"
)

// A Marker is the name of an empty file that a campaign keeps in its directory until it has written its
// final report. The campaign holds a lock on it, so a marker without a lock means that it was aborted.
type Marker string

const (
	NightlyMarker Marker = "nightly.unfinished"
	HuntMarker    Marker = "hunt.unfinished"
	MatrixMarker  Marker = "matrix.unfinished"
)

// Set marks a directory that the campaign has created, and returns the function that removes the marker.
func (m Marker) Set(dir string) (remove func(), err error) { return m.set(dir, filelock.Lock) }

// Claim is like Set for a directory that another campaign may be using. It then returns filelock.ErrHeld.
func (m Marker) Claim(dir string) (remove func(), err error) { return m.set(dir, filelock.Try) }

func (m Marker) set(dir string, acquire func(string) (io.Closer, error)) (remove func(), err error) {
	path := filepath.Join(dir, string(m))
	lock, err := acquire(path)
	if err != nil {
		return nil, fmt.Errorf("marking the campaign as running: %w", err)
	}
	return func() {
		lock.Close()
		os.Remove(path)
	}, nil
}

// Running reports whether the campaign that marked a directory is alive.
func (m Marker) Running(dir string) bool { return filelock.Held(filepath.Join(dir, string(m))) }
