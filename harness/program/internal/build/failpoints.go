package build

import (
	"cmp"
	"context"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
)

// failpointSupport is the file that a package with failpoints gets.
const failpointSupport = "assay_failpoint.go"

// failpointFiles are the files of a package that have gofail comments, for any system.
type failpointFiles struct {
	pkg   string
	names []string
}

// findFailpointFiles searches the directory of the package with a name. The go command reports unreadable files.
func findFailpointFiles(dir, pkg string) failpointFiles {
	found := failpointFiles{pkg: pkg}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if name := e.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			text, _ := os.ReadFile(filepath.Join(dir, name))
			if enableFailpoints(text) == nil {
				continue
			}
			if file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.PackageClauseOnly); err == nil && file.Name.Name == pkg {
				found.names = append(found.names, name)
			}
		}
	}
	return found
}

// failpoints enables the failpoints of the package in dir, which the overlay shows at a directory.
func (o *overlay) failpoints(files failpointFiles, dir, at string) error {
	if files.names == nil {
		return nil
	}
	for _, name := range files.names {
		shown := filepath.Join(at, name)
		if renamed := strings.TrimSuffix(shown, ".go") + forced; o.Replace[renamed] != "" {
			shown = renamed
		} else if with, replaced := o.Replace[shown]; replaced && with == "" {
			continue
		}
		text, err := os.ReadFile(cmp.Or(o.Replace[shown], shown))
		if err != nil {
			return err
		}
		if enabled := enableFailpoints(text); enabled != nil {
			if err := o.derive(shown, filepath.Join(dir, name), enabled); err != nil {
				return err
			}
		}
	}
	support := strings.Replace(source("gofail/failpoint.go"), "PACKAGE", files.pkg, 1)
	return o.put(filepath.Join(at, failpointSupport), []byte(support))
}

// FindFailpoints reports whether the packages of a program can be listed, and whether one of them has
// a failpoint. It compiles nothing.
func FindFailpoints(ctx context.Context, p Program) (listed, found bool) {
	s := FindSources(ctx, p)
	for _, file := range s.files {
		if text, _ := os.ReadFile(file); enableFailpoints(text) != nil {
			return true, true
		}
	}
	return len(s.files) > 0, false
}
