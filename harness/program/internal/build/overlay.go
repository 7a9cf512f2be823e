package build

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// overlay is what the go command takes with -overlay: files, and what is read in
// their place. An empty replacement means that there is no such file.
type overlay struct {
	Replace map[string]string

	dir     string // of files that exist nowhere else
	n       int
	origins map[string]string // the real names of those files, and of relocated directories
	syscall *surface
}

func newOverlay(dir string) *overlay {
	return &overlay{dir: dir, Replace: map[string]string{}, origins: map[string]string{}}
}

// put makes the go command see a file of that content.
func (o *overlay) put(name string, content []byte) error { return o.derive(name, name, content) }

// derive is like put, for content that stands for the file origin, line by line.
func (o *overlay) derive(name, origin string, content []byte) error {
	o.n++
	file := filepath.Join(o.dir, fmt.Sprintf("%d%s", o.n, filepath.Ext(name)))
	o.Replace[name], o.origins[file], o.origins[name] = file, origin, origin
	return os.WriteFile(file, content, 0o644)
}

// realNames replaces the names of temporary and relocated files in the output of the go command, which
// has run in dir and abbreviates names relative to it.
func (o *overlay) realNames(output, dir string) string {
	var pairs []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(o.origins))) { // a file before its directory
		origin := o.origins[name]
		pairs = append(pairs, name, origin)
		if rel, err := filepath.Rel(dir, name); err == nil && name != origin {
			for _, before := range []string{"\n", "\t", " "} {
				pairs = append(pairs, before+rel, before+origin, before+"."+string(filepath.Separator)+rel, before+origin)
			}
		}
	}
	return strings.NewReplacer(pairs...).Replace("\n" + output)[1:]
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

// readFile reads a file that an overlay names, which may be relative to the go command's directory.
func readFile(dir, name string) ([]byte, error) {
	if !filepath.IsAbs(name) {
		name = filepath.Join(dir, name)
	}
	return os.ReadFile(name)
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
