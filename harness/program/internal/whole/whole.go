// Package whole writes the files of a cache that processes share.
package whole

import (
	"errors"
	"os"
	"path/filepath"
)

// Write makes a file that is never seen half written.
func Write(name string, content []byte) error {
	f, err := os.CreateTemp(filepath.Dir(name), "new-")
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}
