// Package atomicfile writes files that appear complete or not at all, even if several processes write the same one.
package atomicfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
)

// Write replaces a file with the output of render. After an error the file is unchanged. Write does not sync, so a
// power loss may leave the file empty.
func Write(path string, render func(io.Writer) error) error { return write(path, render, false) }

// WriteSynced is like [Write], but syncs the data, so that a power loss cannot leave a partial file.
func WriteSynced(path string, render func(io.Writer) error) error { return write(path, render, true) }

// Bytes returns a render function that writes content.
func Bytes(content []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}
}

func write(path string, render func(io.Writer) error, sync bool) error {
	// os.CreateTemp would make the file readable only by its owner.
	tmp := filepath.Join(filepath.Dir(path), fmt.Sprintf(".%016x.tmp", rand.Uint64()))
	f, err := os.OpenFile(tmp, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	buf := bufio.NewWriterSize(f, 64<<10)
	if err = render(buf); err == nil {
		err = buf.Flush()
	}
	if err == nil && sync {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(tmp, path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(tmp))
	}
	return nil
}
