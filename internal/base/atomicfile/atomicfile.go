// Package atomicfile writes files that appear complete or not at all, also if several processes
// write the same one.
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

// Write replaces a file by what render writes. After an error the file is as it was. Write does
// not wait for the disk, so a loss of power may leave the file empty.
func Write(path string, render func(io.Writer) error) error { return write(path, render, false) }

// WriteSynced is [Write] for a file that is complete after a loss of power too.
func WriteSynced(path string, render func(io.Writer) error) error { return write(path, render, true) }

// Bytes renders content as it is.
func Bytes(content []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}
}

func write(path string, render func(io.Writer) error, sync bool) error {
	// Not os.CreateTemp, whose files only their owner may read.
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
