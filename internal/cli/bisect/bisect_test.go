package bisect

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

func TestRun(t *testing.T) {
	need.Program(t, "git")
	repo := t.TempDir()
	setup := exec.Command("sh", "-ec", `git init -q; mkdir module
		for i in 0 1 2 3 4 5 6 7; do
			printf $i >module/n; git add .; git -c user.name=a -c user.email=a@example.org commit -qm "step $i"
		done
		printf edited >module/n`)
	setup.Dir, setup.Env = repo, []string{"PATH=" + os.Getenv("PATH")}
	out, err := setup.CombinedOutput()
	require.NoError(t, err, "%s", out)
	// answers has a letter for each commit.
	search := func(good, answers string) (steps []string, err error) {
		found, err := Run(t.Context(), filepath.Join(repo, "module"), good, "HEAD", func(_, dir string) Answer {
			text, _ := os.ReadFile(filepath.Join(dir, "n"))
			n, err := strconv.Atoi(string(text))
			require.NoError(t, err)
			return map[byte]Answer{'g': Good, 'b': Bad, '?': Skipped}[answers[n]]
		})
		for _, title := range found {
			steps = append(steps, title[len(title)-1:])
		}
		return steps, err
	}
	for answers, want := range map[string][]string{"gbbbbbbb": {"1"}, "ggg??ggb": {"7"}, "gggg?bbb": {"4", "5"}} {
		got, err := search("HEAD~7", answers)
		require.NoError(t, err)
		require.ElementsMatch(t, want, got, answers)
	}
	_, err = search("HEAD~7", "gggggggg")
	require.ErrorContains(t, err, "should be bad, but is good")
	_, err = search("HEAD~7", "bbbbbbbb")
	require.ErrorContains(t, err, "should be good, but is bad")
	_, err = search("nowhere", "")
	require.ErrorContains(t, err, "nowhere")
	text, _ := os.ReadFile(filepath.Join(repo, "module", "n"))
	require.Equal(t, "edited", string(text))
}
