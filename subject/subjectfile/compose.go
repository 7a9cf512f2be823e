//go:build !wasip1

package subjectfile

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/compose"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// composedFile holds the roles of a compose file in a run directory. Unlike the compose file, it does
// not depend on the environment, and has nothing of the services that were not tested.
const composedFile = rundir.ComposedFile

// composeRoles returns the services of the document's compose file as roles, or nil if it names
// none. The document's own roles are applied to the result, so every call returns new values.
func (l *loader) composeRoles(ctx context.Context) (_ format.Named[format.Role], err error) {
	c := l.doc.Compose
	if c.File == "" && len(c.Services) > 0 {
		return nil, l.doc.At(c.Line, errors.New("compose has services but no file"))
	} else if c.File == "" {
		return nil, nil
	}
	if l.composed == nil {
		if l.composed, err = l.readCompose(ctx); err != nil {
			return nil, l.doc.At(c.Line, err)
		}
	}
	system, err := l.composed.System("", nil)
	for i := range system.Roles { // errors are reported in the subject file
		r := &system.Roles[i]
		r.Line = c.Line
		for j := range r.Value.Ready {
			r.Value.Ready[j].Line = c.Line
		}
	}
	return system.Roles, cmp.Or(err, l.budget.Spend(l.composed.Decoded()))
}

func (l *loader) readCompose(ctx context.Context) (*format.Document, error) {
	saved := filepath.Join(l.folder.dirs[0], composedFile)
	text, err := os.ReadFile(saved)
	if isCopy := len(l.folder.dirs) > 1; !isCopy || err != nil {
		if text, err = l.convertCompose(ctx); err != nil {
			return nil, err
		}
	}
	l.folder.files[composedFile] = text
	return format.Parse(saved, text)
}

func (l *loader) convertCompose(ctx context.Context) ([]byte, error) {
	path, err := l.folder.locate(l.doc.Compose.File)
	if err != nil {
		return nil, err
	}
	project, err := compose.Load(ctx, path, l.doc.Compose.Services, l.doc.OmittedRoles()...)
	if err != nil {
		return nil, err
	}
	l.secrets = append(l.secrets, project.Secrets...)
	for _, r := range l.doc.Roles {
		passive := r.Value.Clients != nil && !*r.Value.Clients && r.Value.Ports == nil && r.Value.Ready == nil
		for i := range project.Services {
			if s := &project.Services[i]; s.Name == r.Name && (r.Value.Job || s.MayBeJob && passive) {
				s.Job = true
			}
		}
	}
	clientPort := 0
	if _, d := l.doc.Driver.Chosen(); d != nil {
		info, _ := d.Describe() // its errors are reported with the setting
		clientPort = info.Port
	}
	return project.Roles(l.folder.dirs[0], clientPort)
}
