//go:build !wasip1

// Package compose converts the services of a compose file to roles of a cluster.
//
// Every key of a service is converted, ignored because it does not affect a test, or refused by
// name. The tables in keys.go decide which.
package compose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/passwords"
)

// Project is what a compose file describes.
type Project struct {
	// Services are in the order of the file. Those of included files follow by name.
	Services []Service
	// Files lists the absolute path of every local file that was read, the compose file first. Of a
	// build context it lists only the Dockerfile.
	Files []string
	// Secrets holds the contents of the services' secrets, and the values of variables whose names
	// suggest a password or a token.
	Secrets []string
}

// Service is a service as a role.
type Service struct {
	cluster.Role
	// Health is the command of the health check, or nil.
	Health []string
	// Job means that the service runs to completion. MayBeJob means that it only looks so: it is never
	// restarted, and has no port, no health check and no dependent.
	Job, MayBeJob bool
}

// Load reads a compose file. If only is not empty, it selects these services, whatever their
// profiles, and those that they depend on. The services in omit are left out, and nothing waits for
// them. The error lists everything that cannot be converted.
func Load(ctx context.Context, path string, only []string, omit ...string) (Project, error) {
	defer formatWarnings(path)()

	r := &reader{}
	if err := r.load(ctx, path, only, omit); err != nil {
		return Project{}, fmt.Errorf("%s: %w", path, err)
	}
	for _, name := range r.order {
		r.Services = append(r.Services, r.convert(r.project.Services[name]))
	}
	r.checkShared()
	if len(r.refused) > 0 {
		return Project{}, fmt.Errorf("%s cannot be used as it is; change it, "+
			"list the services under test in \"compose: {file: FILE, services: [NAME]}\", "+
			"or omit one with \"roles: {NAME: null}\":\n  %s", path, strings.Join(r.refused, "\n  "))
	}
	slices.Sort(r.Secrets)
	r.Secrets = slices.Compact(r.Secrets)
	return r.Project, nil
}

// A reader builds a Project.
type reader struct {
	Project
	project *types.Project
	order   []string // the names of the selected services
	refused []string
	users   map[string][]string // the services that keep data in each volume or directory
}

// obsoleteVersion is removed before the library sees it, which would print a warning.
var obsoleteVersion = regexp.MustCompile(`(?m)^\x{feff}?version:[ \t]*["']?[0-9.]+["']?[ \t]*(#[^\r\n]*)?(\r|$)`)

func (r *reader) load(ctx context.Context, path string, only, omit []string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	r.read(path)
	options, err := cli.NewProjectOptions([]string{path}, cli.WithOsEnv, cli.WithEnvFiles(), cli.WithDotEnv)
	if err != nil {
		return err
	}
	for _, file := range options.EnvFiles {
		r.readEnv(file)
	}
	details := types.ConfigDetails{
		WorkingDir: filepath.Dir(path), Environment: options.Environment,
		ConfigFiles: []types.ConfigFile{{Filename: path, Content: obsoleteVersion.ReplaceAll(text, nil)}},
	}
	p, err := loader.LoadWithContext(ctx, details, func(o *loader.Options) {
		name := options.Environment["COMPOSE_PROJECT_NAME"]
		o.SetProjectName(cmp.Or(name, loader.NormalizeProjectName(filepath.Base(details.WorkingDir)), "assay"),
			name != "")
		o.Profiles = strings.FieldsFunc(options.Environment["COMPOSE_PROFILES"], func(r rune) bool {
			return r == ',' || r == ' '
		})
		o.SkipResolveEnvironment, o.SkipResolveLabels = true, true // other services' files need not exist
		o.ResourceLoaders = append(o.ResourceLoaders, observer{r: r})
		o.Interpolate.Substitute = r.substitute
	})
	if err != nil {
		return err
	}
	if r.project, err = selectServices(p, only, omit); err != nil {
		return err
	}
	r.order = inFileOrder(text, r.project.ServiceNames())
	return nil
}

func selectServices(p *types.Project, only, omit []string) (_ *types.Project, err error) {
	all := slices.Sorted(maps.Keys(p.AllServices()))
	for _, name := range only {
		if !slices.Contains(all, name) {
			return nil, textfmt.Unknown("service", name, all)
		}
	}
	if len(only) > 0 {
		if p, err = p.WithProfiles([]string{"*"}); err != nil {
			return nil, err
		}
	}
	for name, s := range p.Services {
		maps.DeleteFunc(s.DependsOn, func(other string, _ types.ServiceDependency) bool {
			return slices.Contains(omit, other)
		})
		if slices.Contains(omit, name) {
			delete(p.Services, name)
		}
	}
	if p, err = p.WithSelectedServices(only); err != nil {
		return nil, err
	}
	for name, s := range p.Services {
		if s.GetScale() == 0 && !slices.Contains(only, name) {
			p = p.WithServicesDisabled(name)
		}
	}
	if len(p.Services) == 0 {
		return nil, errors.New("it has no active service: select services by name, or set COMPOSE_PROFILES")
	}
	return p.WithoutUnresolvedOptionalDependencies().WithServicesEnvironmentResolved(false)
}

// inFileOrder sorts services as the file lists them, which decides the nodes' numbers.
func inFileOrder(text []byte, names []string) []string {
	var file struct{ Services yaml.Node }
	_ = yaml.Unmarshal(text, &file) // the library has accepted it; at worst the order is by name
	place := func(name string) uint {
		i := slices.IndexFunc(file.Services.Content, func(n *yaml.Node) bool { return n.Value == name })
		return uint(i) // -1 sorts last
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a, b)) })
	return names
}

func (r *reader) refuse(service, key, format string, args ...any) {
	r.refused = append(r.refused, fmt.Sprintf("service %s: %s: %s", service, key, fmt.Sprintf(format, args...)))
}

// read records a file, if it exists.
func (r *reader) read(path string) {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && !slices.Contains(r.Files, path) {
		r.Files = append(r.Files, path)
	}
}

// readEnv records a file of variables with all its secrets, whether or not a service uses them.
func (r *reader) readEnv(path string) {
	r.read(path)
	variables, _ := dotenv.GetEnvFromFile(types.NewMapping(os.Environ()), []string{path}) // the library reports what matters
	for name, value := range variables {
		r.noteVariable(name, value)
	}
}

// substitute interpolates as the library does, and records secrets.
func (r *reader) substitute(text string, lookup template.Mapping) (string, error) {
	return template.Substitute(text, func(name string) (string, bool) {
		value, ok := lookup(name)
		r.noteVariable(name, value)
		return value, ok
	})
}

func (r *reader) noteVariable(name, value string) {
	r.Secrets = append(r.Secrets, passwords.InVariable(name, value)...)
}

// An observer records the files of include and extends, and leaves loading them to the library.
type observer struct {
	loader.ResourceLoader
	r *reader
}

// Accept does not know which file has the reference, so it tries each that may.
func (o observer) Accept(path string) bool {
	for _, from := range slices.Clone(o.r.Files) {
		file := path
		if !filepath.IsAbs(file) {
			file = filepath.Join(filepath.Dir(from), path)
		}
		if _, err := os.Stat(file); err == nil {
			o.r.read(file)
			o.r.readEnv(filepath.Join(filepath.Dir(file), ".env"))
		}
	}
	return false
}
