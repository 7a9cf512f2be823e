package build

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// port makes a program's packages compile for wasip1. It applies the fixes of the modules that the
// program imports. If a package still has errors, it tries the package's files for other systems until
// one set has none. The type checker finds most errors, and the compiler the rest.
type port struct {
	env        *goEnv
	cache      cache
	program    Program
	remembered choices

	list       packages                 // as of the current overlay
	modules    map[string]*portedModule // by module path
	selections map[string]*selection    // by real directory
	standard   packages
	byPath     map[string]*goPackage // of list

	checker   checker
	obstacles map[string]string // why packages cannot be built, by import path
}

// portedModule is a module of the program. Its Dir is the real one.
type portedModule struct {
	module
	fix *Fix // may be nil
}

// selection is the choice among the variants of one package.
type selection struct {
	module   *portedModule
	dir      string // the real one
	own      variant
	variants []variant // in the order of trial; nil until they are needed
	current  variant
	failed   []attempt

	specific *bool // see systemSpecific; nil until it is needed
	lenient  bool  // the variant may use the surface for Linux
	checked  bool  // the variant has passed the type check
	settled  bool  // it has done so in an earlier build

	failpoints failpointFiles
}

// attempt is what the go command has printed about a variant that does not compile. The output is
// empty for a variant that was put off because it needs the surface for Linux.
type attempt struct {
	system, output string
}

// choices are the systems whose files were built, by the directory of the package. They are
// remembered, so that the next build does not repeat the attempts.
type choices map[string]choice

type choice struct {
	System system
	Stamp  string // of the package's files; the choice is void if they change
}

func newPort(env *goEnv, c cache, p Program, remembered choices) *port {
	return &port{env: env, cache: c, program: p, remembered: remembered, modules: map[string]*portedModule{}, selections: map[string]*selection{}}
}

// root returns the go.work or go.mod that determines the modules.
func (p *port) root() string { return cmp.Or(p.env.GOWORK, p.env.GOMOD) }

// build calls compile with the names of overlay files until it succeeds, or nothing is left to try.
func (p *port) build(ctx context.Context, compile func(overlay string) (output string, err error)) error {
	if root := p.root(); root == "" || root == os.DevNull {
		return fmt.Errorf("%s is not in a Go module: use a directory inside a module, or a version, as in %s@latest", p.program.Dir, p.program.Package)
	}
	for {
		over, file, err := p.overlay()
		if err != nil {
			return err
		}
		var listErr error
		if p.list, p.standard, listErr = p.env.packages(ctx, file, p.program); ctx.Err() != nil {
			return ctx.Err()
		}
		changed, err := p.prepare()
		if err != nil {
			return err
		}
		if changed || p.checker.check(ctx, p, over) {
			continue
		}
		if err := cmp.Or(ctx.Err(), p.blocked(over)); err != nil {
			return err
		}
		p.checker = checker{}        // The compiler needs the memory.
		output, err := compile(file) // It also explains a failure to list.
		if err == nil || ctx.Err() != nil {
			return cmp.Or(err, listErr)
		}
		for _, s := range p.selections {
			s.settled = false
		}
		if changed, err := p.retry(over.realNames(output, p.env.dir), err); !changed {
			return errors.Join(p.unusedFixes(), err)
		}
	}
}

// prepare does what needs no compiler, and reports whether the overlay has changed.
func (p *port) prepare() (changed bool, err error) {
	p.obstacles, p.byPath = map[string]string{}, map[string]*goPackage{}
	for _, pkg := range p.list {
		p.byPath[pkg.ImportPath] = pkg
	}
	if changed, err = p.discover(); changed || err != nil {
		return changed, err
	}
	for _, pkg := range p.list {
		if err := p.unsupported(pkg); err != nil {
			if p.avoid(pkg, err.Error()) != nil {
				return true, nil
			}
			p.obstacles[pkg.path()] = err.Error()
		}
	}
	for _, pkg := range p.list {
		switch _, blocked := p.obstacles[pkg.path()]; {
		case blocked || !pkg.excluded():
		case p.advance(pkg, pkg.Error.Err):
			changed = true
		case changed || p.avoid(pkg, p.list.describe(pkg)+": "+pkg.Error.Err) != nil:
			return true, nil
		default:
			p.obstacles[pkg.path()] = p.obstacle(pkg)
		}
	}
	return changed, nil
}

// discover makes the first choice for the modules and packages that are new in the list.
func (p *port) discover() (changed bool, err error) {
	for _, pkg := range p.list {
		m := p.modules[pkg.Module.Path]
		if m == nil {
			if m, err = p.newModule(pkg); err != nil {
				return false, err
			}
			p.modules[pkg.Module.Path], changed = m, changed || m.fix != nil
		}
		dir := p.realDir(pkg)
		if p.selections[dir] != nil {
			continue
		}
		s := &selection{module: m, dir: dir, current: variant{system: native}, failpoints: findFailpointFiles(dir, pkg.Name)}
		p.selections[dir] = s
		s.lenient = m.fix != nil && m.fix.lenient
		if c, ok := p.remembered[dir]; ok && c.Stamp == s.stamp() {
			if s.settled = true; c.System != native {
				p.load(s)
				s.current = variantOf(dir, c.System, p.program.Tags)
			}
		} else if m.fix != nil && m.fix.preferUnix && len(pkg.IgnoredGoFiles) > 0 {
			p.load(s)
			s.current = s.variants[0]
		}
		changed = changed || s.differs()
	}
	return changed, nil
}

func (p *port) newModule(pkg *goPackage) (_ *portedModule, err error) {
	actual := *pkg.Module
	if vendored := actual.Dir == ""; actual.Replace != nil && !vendored {
		actual = *actual.Replace
	}
	m := &portedModule{module: module{Path: actual.Path, Version: actual.Version, Dir: pkg.moduleDir()}}
	if m.Version != "" { // a directory is somebody's own
		m.fix, err = fixOf(m.module, p.program.Fixes)
	}
	if m.fix != nil && m.fix.onlyWith != "" && p.byPath[m.fix.onlyWith] == nil {
		m.fix = nil
	}
	return m, err
}

// realDir returns the directory that has a package's files, also if its module is relocated.
func (p *port) realDir(pkg *goPackage) string {
	if pkg.Standard {
		return pkg.Dir
	}
	rel, err := filepath.Rel(pkg.moduleDir(), pkg.Dir)
	if err != nil {
		return pkg.Dir
	}
	return filepath.Join(p.modules[pkg.Module.Path].Dir, rel)
}

// selection returns that of a package in the list, with its variants.
func (p *port) selection(pkg *goPackage) *selection {
	s := p.selections[p.realDir(pkg)]
	p.load(s)
	return s
}

// load reads the variants of a package, once.
func (p *port) load(s *selection) {
	if s.variants != nil {
		return
	}
	s.own = variantOf(s.dir, native, p.program.Tags)
	s.current, s.variants = s.own, []variant{s.own}
	switch fix := s.module.fix; {
	case s.replaced():
	case fix != nil && fix.preferUnix:
		s.variants = append(unixVariants(s.dir, s.own, p.program.Tags), s.own)
	default:
		s.variants = append(s.variants, unixVariants(s.dir, s.own, p.program.Tags)...)
	}
}

// replaced reports whether a fix supplies the package's code for wasip1.
func (s *selection) replaced() bool {
	rel, _ := filepath.Rel(s.module.Dir, s.dir) // both are absolute
	return s.module.fix.adds(filepath.ToSlash(rel))
}

// differs reports whether the package needs the overlay.
func (s *selection) differs() bool { return s.current.system != native || s.failpoints.names != nil }

func (s *selection) stamp() string {
	state, _, _ := stamp(filepath.Join(s.dir, sources)) // the go command reports an unreadable directory
	return state
}

// choices returns what is to be remembered of a successful build.
func (p *port) choices() choices {
	chosen := choices{}
	for dir, s := range p.selections {
		if s.checked || s.settled || s.current.system != native || len(s.variants) > 0 && s.variants[0].system != native {
			chosen[dir] = choice{s.current.system, s.stamp()}
		}
	}
	return chosen
}

// report names the packages whose files for another system were chosen for the first time.
func (p *port) report(progress func(string)) {
	for _, pkg := range p.list {
		s := p.selections[p.realDir(pkg)]
		if s.current.system != native && p.remembered[s.dir].System != s.current.system && pkg.ImportPath == pkg.path() {
			progress(fmt.Sprintf("built %s with its files for %s", pkg.path(), s.current.system))
		}
	}
}

// unusedFixes reports the user's fixes that no module has got, for a build that has failed. By itself
// that is no error: a fix may be for another version.
func (p *port) unusedFixes() (err error) {
	for _, fix := range p.program.Fixes {
		used := func(m *portedModule) bool { return m.fix != nil && m.fix.Module == fix.Module }
		if !fix.optional && !slices.ContainsFunc(slices.Collect(maps.Values(p.modules)), used) {
			err = errors.Join(err, fmt.Errorf("the Fix for %q was not used: %s", fix.Module, p.whyUnused(fix)))
		}
	}
	return err
}

func (p *port) whyUnused(fix Fix) string {
	path, _, _ := strings.Cut(fix.Module, "@")
	if m := p.modules[path]; m != nil && m.Version == "" {
		return "fixes do not apply to the program's own module or to one that a directory replaces. Edit the files in " +
			m.Dir + " instead: mark those to skip with //go:build !wasip1, and those to add with //go:build wasip1"
	}
	return "its Module must be a prefix of the path@version of an imported dependency"
}
