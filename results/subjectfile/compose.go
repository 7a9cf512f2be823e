//go:build !wasip1

package subjectfile

import (
	"context"
	"errors"

	"github.com/assay-chaos/assay/results/subjectfile/internal/format"
)

// composeRoles returns the services of the document's compose file as roles, or nil if it names
// none. The document's own roles are applied to the result, so every call returns new values.
func (l *loader) composeRoles(context.Context) (format.Named[format.Role], error) {
	if l.doc.Compose == "" {
		return nil, nil
	}
	return nil, l.doc.At(l.doc.LineOf(l.doc.Compose), errors.New("compose files are not supported"))
}
