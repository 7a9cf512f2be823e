package build

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
)

// overlay is what the go command takes with -overlay: files, and what is read in
// their place. An empty replacement means that there is no such file.
type overlay struct {
	Replace map[string]string

	dir    string // of files that exist nowhere else
	n      int
	mended []string // the Module of each fix that was used
}

func newOverlay(dir string) *overlay { return &overlay{dir: dir, Replace: map[string]string{}} }

// put makes the go command see a file of that content.
func (o *overlay) put(name string, content []byte) error {
	o.n++
	file := filepath.Join(o.dir, fmt.Sprintf("%d%s", o.n, filepath.Ext(name)))
	o.Replace[name] = file
	return os.WriteFile(file, content, 0o644)
}

// merge adds what a user's overlay shows; "" is none.
func (o *overlay) merge(file string) error {
	if file == "" {
		return nil
	}
	b, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var own overlay
	if err := json.Unmarshal(b, &own); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	maps.Copy(o.Replace, own.Replace)
	return nil
}

// write returns the name of the file for the go command.
func (o *overlay) write() (string, error) {
	b, err := json.Marshal(o)
	if err != nil {
		return "", err
	}
	file := filepath.Join(o.dir, "overlay.json")
	return file, os.WriteFile(file, b, 0o644)
}
