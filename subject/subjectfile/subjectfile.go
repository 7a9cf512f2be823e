//go:build !wasip1

package subjectfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/refusal"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/base/yamlline"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/assemble"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// Load reads and validates a subject file. Relative paths in it start at its directory. An error
// names the file and, where possible, the line. A file or an environment variable that only some
// settings need may be missing: the error is reported when one of them is used.
func Load(path string) (*subject.Subject, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, DefaultName)
	}
	raw, err := rangecheck.ReadFile(path, maxSize)
	if errors.Is(err, rangecheck.ErrTooLarge) {
		err = fmt.Errorf("%w: include large files with {from: FILE}", err)
	}
	if err != nil {
		return nil, fmt.Errorf("reading the subject file: %w", err)
	}
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	doc, err := format.Parse(path, text)
	if err != nil {
		return nil, err
	}
	place, err := newFolder(path, text)
	if err != nil {
		return nil, err
	}
	l := &loader{doc: doc, text: text, folder: place}
	s, err := l.subject(context.Background())
	if err != nil {
		return nil, err
	}
	s.Path, s.File = path, filepath.Base(path)
	s.Files, s.Secrets = redact(maps.Clone(place.copies()), l.secrets, l.names)
	return s, nil
}

// maxSize bounds a subject file, which may be a pipe, and each of its .proto files.
const maxSize = 4 << 20

// loader makes the subject of one document.
type loader struct {
	doc    *format.Document
	text   []byte
	folder *folder
	// composed has the roles of the compose file, once it is read.
	composed *format.Document
	// secrets are the passwords found so far, and names the words that name something else.
	secrets, names []string
	budget         assemble.Budget
	// mu serializes the runs that assemble a setting again.
	mu sync.Mutex
}

func (l *loader) subject(ctx context.Context) (*subject.Subject, error) {
	settings := l.doc.Settings
	if len(settings) == 0 {
		settings = format.Named[format.System]{{Name: label.Unnamed}}
	}
	s := &subject.Subject{Name: l.doc.Name, Doc: l.doc.Doc, Deletes: true, ExplicitDeletes: true}
	var used []string
	var assembled []assemble.Result
	var lacking []error
	texts := map[string]bool{} // most are the same in all nodes and settings
	for _, set := range settings {
		r, err := l.setting(ctx, s, set, false)
		if err != nil {
			var invalid error
			if r, invalid = l.setting(ctx, s, set, true); invalid != nil {
				return nil, err
			}
			if lacking = append(lacking, err); len(lacking) == len(settings) {
				return nil, lacking[0]
			}
			r.Setting.Unavailable = err
		}
		l.secrets = append(l.secrets, r.Driver.Secrets...)
		l.names = append(l.names, r.Driver.Names...)
		for _, text := range r.Texts {
			texts[text] = true
		}
		used, assembled = append(used, r.Used...), append(assembled, r)
		s.Settings, s.Deletes = append(s.Settings, r.Setting), s.Deletes && r.Driver.Deletes
		s.ExplicitDeletes = s.ExplicitDeletes && !r.Driver.AssumesDeletes
		s.OptionalDeletes = s.OptionalDeletes || r.Driver.OptionalDeletes
		s.Workloads = xslices.AppendNew(s.Workloads, r.Driver.Workloads...)
	}
	if err := refusal.OfNewRuns(l.doc.CheckVars(used)); refusal.Applies(err, l.folder.isCopy()) {
		return nil, err
	}
	if err := l.declareOptions(s, assembled); err != nil {
		return nil, err
	}
	l.secrets = append(l.secrets, findSecrets(slices.Collect(maps.Keys(texts)))...)
	s.Doc = cmp.Or(s.Doc, "the system of the subject file")
	if err := s.Validate(); refusal.Applies(err, l.folder.isCopy()) {
		return nil, l.doc.At(0, err)
	}
	return s, nil
}

// setting assembles one setting; see [assemble.Host] for lenient. The first gives the subject its default name.
func (l *loader) setting(
	ctx context.Context, s *subject.Subject, set format.Entry[format.System], lenient bool,
) (r assemble.Result, err error) {
	system, err := l.system(ctx, set.Name)
	if err != nil {
		return r, err
	}
	driverName, _ := system.Driver.Chosen()
	s.Name = cmp.Or(s.Name, driverName)
	l.names = append(l.names, namesIn(s.Name, &system)...)
	host := l.host()
	host.Lenient = lenient
	if err = l.budget.Spend(l.doc.Decoded()); err == nil {
		r, err = assemble.Setting(s.Name, set.Name, system, host)
	}
	if err != nil {
		return r, l.placed(set, err)
	}
	return r, nil
}

func (l *loader) host() assemble.Host {
	return assemble.Host{Getenv: os.LookupEnv, Locate: l.folder.locate, Read: l.folder.read, Build: l.folder.build,
		Budget: &l.budget, Stored: l.folder.isCopy()}
}

// system returns a setting's complete configuration.
func (l *loader) system(ctx context.Context, setting string) (format.System, error) {
	roles, err := l.composeRoles(ctx)
	if err != nil {
		return format.System{}, err
	}
	system, err := l.doc.System(setting, roles)
	if _, declared := system.Vars[releaseVar]; l.doc.Releases != "" && !declared {
		vars := map[string]format.Var{releaseVar: {}}
		maps.Copy(vars, system.Vars)
		system.Vars = vars
	}
	if client := system.Driver.Exec; client != nil && err == nil {
		client.Dir = l.folder.includeCommand(client.Command)
	}
	if client := system.Driver.GRPC; client != nil && client.Protos != nil && err == nil {
		*client, err = client.Compile(l.folder.readNamed)
		if err != nil {
			return system, l.doc.At(system.Driver.Line, fmt.Errorf("protos: %w", err))
		}
	}
	return system, err
}

// placed adds the file, the line and the setting to an error.
func (l *loader) placed(set format.Entry[format.System], err error) error {
	line := 0
	if e := (*assemble.Error)(nil); errors.As(err, &e) {
		if line = e.Line; line == 0 {
			line = l.doc.LineOf(e.Text)
		}
		if e.Key != "" {
			line = cmp.Or(yamlline.Deepest(l.text, "settings."+set.Name+"."+e.Key, e.Key), line)
		}
	}
	if len(l.doc.Settings) > 1 {
		err = fmt.Errorf("setting %s: %w", set.Name, err)
	}
	return l.doc.At(cmp.Or(line, set.Line), err)
}
