package subjectfile

import (
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/subject/subjectfile/internal/assemble"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// Any text is either rejected with the file's name, or decodes for each of its settings.
func FuzzSubjectFile(f *testing.F) {
	f.Add(twoRoles)
	f.Add(withOptions)
	f.Add(withQuorums)
	f.Add(beforeCommand + "|\n   a \\\n   {{if or x (not x)}}{{range 2}}'b'{{end}}{{end}} # c\nvars: {x: 0}")
	f.Add("driver: http\nroles: {a: {go: x, ports: 1, ready: {http: GET /}}}\nactions: {b: [{stop: true}, {start: normal}]}\nstates: {c: {query: d, expect: e}}")
	f.Add("a: &a {<<: *a}\nroles: *a")
	host := assemble.Host{
		Getenv: func(string) (string, bool) { return "", false },
		Locate: func(string) (string, error) { return "", fs.ErrNotExist },
	}
	f.Fuzz(func(t *testing.T, text string) {
		doc, err := format.Parse("file", []byte(text))
		if err != nil {
			require.Regexp(t, "^file:", err.Error())
			return
		}
		for _, set := range append(doc.Settings, format.Entry[format.System]{}) {
			system, err := doc.System(set.Name, nil)
			require.NoError(t, err)
			if system.Driver.Postgres != nil || system.Driver.MySQL != nil {
				continue // their options may name certificate files to read
			}
			if r, err := assemble.Setting("subject", "setting", system, host); err == nil {
				require.Positive(t, r.Setting.Nodes)
				redact(map[string][]byte{"file": []byte(text)}, findSecrets(r.Texts), nil)
			}
		}
	})
}
