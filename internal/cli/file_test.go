package cli

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

func TestLoadingIsInterruptible(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	_, err := loadUntil(ctx, func(string) (*subject.Subject, error) {
		interrupt()
		<-t.Context().Done()
		return nil, nil
	})("pipe")
	require.EqualError(t, err, results.Interrupted)
}

func TestHelpPrintsNoControlCharacters(t *testing.T) {
	const text = "marker \x1b[31m\r\n::error::x ##[error]y"
	p := two(t)
	s := p.Subjects[1]
	s.Doc, s.Releases, s.Settings[0].Says, s.Options = text, text, text, []subject.Option{{Name: "o", Doc: text}}
	for _, args := range []string{"--help", "help settings"} {
		var out strings.Builder
		root := p.Root()
		root.SetOut(&out)
		root.SetArgs(strings.Fields(args))
		require.NoError(t, root.Execute())
		require.Contains(t, out.String(), "marker")
		require.NotRegexp(t, `(?m)[\x1b\r]|^\s*::|##\[`, out.String())
	}
}
