//go:build chaos

package kubernetes

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func run(t *testing.T, status int, words ...string) {
	t.Helper()
	cmd := exec.Command(words[0], words[1:]...)
	out, err := cmd.CombinedOutput()
	require.Equal(t, status, cmd.ProcessState.ExitCode(), "%v: %v\n%s", words, err, out)
}

// withSeed expands the variable in a container's arguments, as Kubernetes does.
func withSeed(args []string) (expanded []string) {
	for _, arg := range args {
		expanded = append(expanded, strings.ReplaceAll(arg, "$(SEED)", "1"))
	}
	return expanded
}

// The image runs with the manifests' arguments, a container for each index. Only the seeds are fewer,
// and so the faults: a shard that is too small to test each kind that it draws is unknown.
func TestImageShardByShard(t *testing.T) {
	build, results, image := t.TempDir(), t.TempDir(), fmt.Sprintf("assay-hunt-test:%d", os.Getpid())
	run(t, 0, "env", "CGO_ENABLED=0", "GOOS=linux", "go", "-C", "../..", "build", "-o", build, "./cmd/assay")
	run(t, 0, "docker", "build", "-t", image, "-f", "Dockerfile", build)
	t.Cleanup(func() { run(t, 0, "docker", "rmi", image) })
	pod := func(status int, index string, args []string) {
		run(t, status, append([]string{"docker", "run", "--rm", "--network=none", "--user", fmt.Sprint(os.Getuid()),
			"-v", results + ":/results", "-e", "JOB_COMPLETION_INDEX=" + index, image}, withSeed(args)...)...)
	}
	job, merge := jobIn(t, "job.yaml"), jobIn(t, "merge.yaml").Template.Spec.Containers[0].Args
	fewer := []string{fmt.Sprint("--runs=", 40**job.Completions), "--block=40", "--nemesis=partition,kill"}
	for i := range *job.Completions {
		if i == 1 {
			pod(2, "", append(merge, "--out=/results/early"))
		}
		pod(0, fmt.Sprint(i), slices.Concat(job.Template.Spec.Containers[0].Args, fewer))
	}
	pod(0, "", merge)
	pod(0, "", append([]string{"hunt", "--seed=$(SEED)", "--out=/results/whole"}, fewer...))
	report := func(dir string) string {
		files, _ := filepath.Glob(filepath.Join(results, dir, "*", "hunt.json"))
		require.Len(t, files, 1)
		text, err := os.ReadFile(files[0])
		require.NoError(t, err)
		return string(text)
	}
	require.Equal(t, report("whole"), report("1/merged"))
}
