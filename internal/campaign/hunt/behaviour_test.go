package hunt

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/redact"
)

func TestTemplatesDropWhatVariesBetweenLines(t *testing.T) {
	for line, want := range map[string]string{
		`{"level":"info","ts":"2026-01-01T00:00:04Z","msg":"saved snapshot","index":213}`: "level info ts msg saved snapshot index",
		"[WARN] raft: failed to contact: server-id=n2 time=301ms":                         "WARN raft failed to contact server id time",
		"Restored 17 messages for group S-R3F-mWkpXqaN at 10.0.0.1:7000":                  "Restored messages for group at",
		"12 0x3f \xff": "",
	} {
		require.Equal(t, want, string(appendTemplate(nil, []byte(line))))
	}
}

func FuzzTemplate(f *testing.F) {
	f.Add([]byte("[INFO] saved snapshot 12"))
	f.Fuzz(func(t *testing.T, line []byte) {
		template := appendTemplate(nil, line)
		require.Regexp(t, `^[a-zA-Z ]*$`, string(template))
		require.LessOrEqual(t, len(strings.Fields(string(template))), templateWords)
		require.Equal(t, string(template), string(appendTemplate(nil, template)))
	})
}

func TestLogBehavioursHaveNoSecret(t *testing.T) {
	r := logReader{secrets: redact.New([]string{"swordfish"}), seen: map[string]bool{}}
	r.line(0, 1, []byte("elected in term 1"))
	r.line(2, 2, []byte("elected in term 2"))
	r.line(1, 3, []byte("installed snapshot 40"))
	r.line(1, 4, []byte("login with swordfish"))
	require.Len(t, r.behaviours(), 3)
	require.NotContains(t, strings.Join(r.behaviours(), " "), "swordfish")
}
