package build

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Sources finds the source files of a program on this computer. Programs are built with -trimpath, so
// they name a file by its package's import path. It is safe for concurrent use.
type Sources struct {
	dirs     map[string]sourceDir // by import path of a package or a module
	replaced map[string]string    // by the user's overlay
	files    []string             // the Go files of all packages but the standard library
	found    sync.Map             // of a recorded name to its path

	asserting []string // the files of the packages that import the Antithesis SDK
}

type sourceDir struct {
	path   string
	origin stacks.Origin
}

// FindSources asks the go command for the directories of a program's packages. If that fails, the result
// finds no file.
func FindSources(ctx context.Context, p Program) *Sources {
	s := &Sources{dirs: map[string]sourceDir{}, replaced: map[string]string{}}
	cache, err := openCache()
	if err != nil {
		return s
	}
	env := &goEnv{dir: p.Dir, alone: strings.Contains(p.Package, "@")}
	if env.alone {
		env.dir, p.Package, err = cache.requiring(ctx, p.Package)
	} else {
		env.dir, err = filepath.Abs(p.Dir)
	}
	if err != nil || env.load(ctx, cache) != nil {
		return s
	}
	work, err := os.MkdirTemp(cache.dir, "work-")
	if err != nil {
		return s
	}
	defer os.RemoveAll(work)
	if env.pinVersions(ctx, &p, work) != nil {
		return s
	}
	env.enableAssertions(&p)
	user := newOverlay("")
	args := append([]string{"list", "-e", "-deps", "-json=ImportPath,Dir,GoFiles,Imports,Standard,DepOnly,Module", "-tags=" + strings.Join(p.Tags, ",")}, p.Flags...)
	if file := cmp.Or(p.Overlay, env.overlay()); file != "" && user.merge(file) == nil {
		absolute := func(name string) string {
			if filepath.IsAbs(name) {
				return name
			}
			return filepath.Join(env.dir, name)
		}
		for name, with := range user.Replace {
			s.replaced[absolute(name)] = absolute(with)
		}
	}
	if p.Test {
		args = append(args, "-test")
	}
	if out, err := env.output(ctx, append(args, p.Package)...); err == nil {
		s.add(out)
	}
	return s
}

// add reads the output of go list.
func (s *Sources) add(list []byte) {
	type listed struct {
		ImportPath, Dir   string
		GoFiles, Imports  []string
		Standard, DepOnly bool
		Module            module
	}
	var all []listed
	own := ""
	for d := json.NewDecoder(bytes.NewReader(list)); ; {
		var p listed
		if d.Decode(&p) != nil {
			break
		}
		if all = append(all, p); !p.DepOnly {
			own = p.Module.Path
		}
	}
	for _, p := range all {
		origin := stacks.Dependency
		if p.Standard {
			origin = stacks.Standard
		} else if p.Module.Path == own {
			origin = stacks.Own
		}
		if p.Module.Dir != "" { // for the packages that only a fix imports
			s.dirs[p.Module.Path] = sourceDir{p.Module.Dir, origin}
		}
		for _, name := range p.GoFiles {
			if !p.Standard {
				s.files = append(s.files, filepath.Join(p.Dir, name))
			}
		}
		if slices.Contains(p.Imports, assertPackage) {
			for _, name := range p.GoFiles {
				s.asserting = append(s.asserting, path.Join(p.ImportPath, name))
			}
		}
		if p.Dir != "" {
			s.dirs[p.ImportPath] = sourceDir{p.Dir, origin}
		}
	}
}

var moduleVersion = regexp.MustCompile(`@[^/]*`)

// Locate returns the path and the origin of a file that the program names. If the file does not exist,
// as those that assay adds to a build do not, the path is that name.
func (s *Sources) Locate(name string) (file string, origin stacks.Origin) {
	known, ok := s.found.Load(name)
	if !ok {
		known, _ = s.found.LoadOrStore(name, s.locate(name))
	}
	return known.(sourceDir).path, known.(sourceDir).origin
}

func (s *Sources) locate(name string) sourceDir {
	plain := moduleVersion.ReplaceAllString(name, "")
	for dir := path.Dir(plain); dir != "." && dir != "/"; dir = path.Dir(dir) {
		if d, ok := s.dirs[dir]; ok {
			file := plainName(filepath.Join(d.path, filepath.FromSlash(plain[len(dir):])))
			d.path = cmp.Or(s.replaced[file], file)
			if _, err := os.Stat(d.path); err != nil {
				d.path = name
			}
			return d
		}
	}
	if first, _, _ := strings.Cut(name, "/"); !strings.Contains(first, ".") {
		return sourceDir{name, stacks.Standard}
	}
	return sourceDir{name, stacks.Dependency}
}
