//go:build chaos

package conformance

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/api/types/volume"
	dockerclient "github.com/docker/docker/client"
	"github.com/google/nftables"
	"github.com/stretchr/testify/require"

	//lint:ignore SA1019 The implementation is internal to harness.
	"github.com/assay-chaos/assay/harness/docker/agent"
)

// A footprint finds what a run has on this machine, without the help of its world.
type footprint struct {
	engine *dockerclient.Client
	label  filters.Args
	marks  []string // in the names of what is the run's: its id, and those that the engine gave
	family []string // the processes that descended from the harness
}

func newFootprint(t *testing.T, run string, harness int) *footprint {
	engine, err := dockerclient.NewClientWithOpts(dockerclient.FromEnv, dockerclient.WithAPIVersionNegotiation())
	require.NoError(t, err)
	t.Cleanup(func() { engine.Close() })
	if os.Geteuid() != 0 {
		t.Log("the tables of nftables are not looked at: that takes root")
	}
	f := &footprint{
		engine: engine, label: filters.NewArgs(filters.Arg("label", agent.LabelRun+"="+run)),
		marks: []string{run}, family: descendants(strconv.Itoa(harness)),
	}
	for _, pid := range f.family {
		f.marks = append(f.marks, localDir.FindAllString(content("/proc/"+pid+"/mountinfo"), -1)...)
	}
	return f
}

// localDir is the directory of a run without an engine.
var localDir = regexp.MustCompile(`assay-local-[A-Z0-9]{26}`)

// traces lists all that is there, each with its sort as the first word.
func (f *footprint) traces(t require.TestingT) []string {
	found := f.onEngine(t)
	note := func(sort, text string) {
		if f.marked(text) {
			found = append(found, sort+" "+text)
		}
	}
	for line := range strings.Lines(content("/proc/self/mountinfo")) {
		note("mount", line)
		if device := strings.Fields(line)[2]; strings.HasPrefix(device, loopMajor) && f.marked(line) {
			f.marks = append(f.marks, attachment("/sys/dev/block/"+device))
		}
	}
	for _, path := range glob("/sys/dev/block/*/loop") { // those that are attached
		note("loop", attachment(filepath.Dir(path)))
	}
	for _, path := range glob("/sys/class/net/*") {
		note("interface", path)
	}
	for _, path := range glob(filepath.Join(os.TempDir(), "*")) {
		note("file", path)
	}
	require.NoError(t, filepath.WalkDir("/sys/fs/cgroup", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() { // groups come and go meanwhile
			note("cgroup", path)
		}
		return nil
	}))
	tables, err := new(nftables.Conn).ListTables()
	if !errors.Is(err, fs.ErrPermission) {
		require.NoError(t, err)
	}
	for _, table := range tables {
		note("rules", table.Name)
	}
	return append(found, f.processes()...)
}

// loopMajor begins the numbers of loop devices.
const loopMajor = "7:"

// attachment names one use of a block device: the next user gets another name.
func attachment(dir string) string { return dir + " " + content(dir+"/diskseq") }

func (f *footprint) marked(text string) bool {
	return slices.ContainsFunc(f.marks, func(mark string) bool { return strings.Contains(text, mark) })
}

// onEngine lists what has the run's label, and adds the ids of that to the marks.
func (f *footprint) onEngine(t require.TestingT) (found []string) {
	const short = 12 // of an id, as in the name of a bridge
	ctx := context.Background()
	containers, err := f.engine.ContainerList(ctx, container.ListOptions{All: true, Filters: f.label})
	require.NoError(t, err)
	for _, c := range containers {
		found, f.marks = append(found, fmt.Sprint("container ", c.Names)), append(f.marks, c.ID[:short])
	}
	networks, err := f.engine.NetworkList(ctx, network.ListOptions{Filters: f.label})
	require.NoError(t, err)
	for _, n := range networks {
		found, f.marks = append(found, "network "+n.Name), append(f.marks, n.ID[:short])
	}
	volumes, err := f.engine.VolumeList(ctx, volume.ListOptions{Filters: f.label})
	require.NoError(t, err)
	for _, v := range volumes.Volumes {
		found = append(found, "volume "+v.Name)
	}
	f.marks = slices.Compact(slices.Sorted(slices.Values(f.marks)))
	return found
}

// processes lists those of the run that have not ended.
func (f *footprint) processes() (found []string) {
	for _, dir := range glob("/proc/[0-9]*") {
		ours := slices.Contains(f.family, filepath.Base(dir)) || f.marked(content(dir+"/cgroup")+content(dir+"/cmdline"))
		if state, _ := status(dir); ours && state != "" && state != "Z" {
			found = append(found, fmt.Sprintf("process %s %s %q", dir, state, content(dir+"/cmdline")))
		}
	}
	return found
}

func descendants(pid string) []string {
	children := map[string][]string{}
	for _, dir := range glob("/proc/[0-9]*") {
		_, parent := status(dir)
		children[parent] = append(children[parent], filepath.Base(dir))
	}
	all := children[pid]
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
	}
	return all
}

// status reads a process's directory in /proc. Both results are empty if it is gone.
func status(dir string) (state, parent string) {
	stat := content(dir + "/stat")
	_, _ = fmt.Sscan(stat[strings.LastIndexByte(stat, ')')+1:], &state, &parent)
	return state, parent
}

// content returns what a file holds: nothing if it is gone.
func content(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

func glob(pattern string) []string {
	paths, _ := filepath.Glob(pattern) // fails for a malformed pattern only
	return paths
}
