package machine

import (
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// outcomes runs a script on disks with the durable directories /a and /b and the file /a/old. It returns
// the different sets of names that a loss leaves, and requires that Exposed predicts a loss.
func outcomes(t *testing.T, loss harness.PowerLoss, script string) []string {
	found := map[string]bool{}
	for seed := range uint64(100) {
		m, clock, open := newDisk(t, seed)
		require.NoError(t, m.WriteFile("/a/old", nil))
		require.NoError(t, m.MkdirAll("/b"))
		at := func(name string, f *inode) place { return place{open(path.Dir(name)), path.Base(name), f} }
		for step := range strings.SplitSeq(script, ";") {
			switch w := strings.Fields(step); w[0] {
			case "create":
				open(w[1])
			case "mkdir":
				dir := m.disk.inode(directory, 0)
				m.disk.change(clock.now, dir, at(w[1], dir))
			case "sync":
				syncFile(m, clock, open(w[1]))
			case "rm":
				m.disk.change(clock.now, open(w[1]), at(w[1], nil))
			case "mv":
				m.disk.change(clock.now, open(w[1]), at(w[1], nil), at(w[2], open(w[1])))
			}
		}
		exposed := m.Exposed(loss)
		m.PowerOff(loss)
		require.Equal(t, exposed, m.Felt().LostNames > 0)
		var names []string
		m.disk.root.walk(func(f *inode) {
			if p := f.Path(); strings.HasPrefix(p, "/a/") || strings.HasPrefix(p, "/b/") {
				names = append(names, p)
			}
		})
		found[strings.Join(names, " ")] = true
	}
	return slices.Sorted(maps.Keys(found))
}

func TestReorderedNames(t *testing.T) {
	for script, want := range map[string][]string{
		"create /a/x; create /a/y":                               {"/a/old", "/a/old /a/x", "/a/old /a/y"},
		"create /a/x; sync /a/x":                                 {"/a/old"},
		"create /a/x; create /b/y; sync /b":                      {"/a/old /b/y"},
		"create /a/x; sync /a; create /a/y":                      {"/a/old /a/x"},
		"create /a/x; mv /a/x /a/old":                            {"/a/old", "/a/old /a/x"},
		"create /a/x; mv /a/x /b/x; sync /b":                     {"/a/old /b/x"},
		"rm /a/old; create /a/old":                               {"", "/a/old"},
		"mkdir /b/d; create /b/d/x; sync /b/d":                   {"/a/old"},
		"mkdir /b/d; mv /a/old /b/d/old":                         {"/a/old", "/a/old /b/d"},
		"mkdir /b/d; mv /a/old /b/d/old; sync /a":                {"/b/d /b/d/old"},
		"mkdir /b/d; sync /b; create /b/d/x; rm /b/d/x; rm /b/d": {"/a/old /b/d", "/a/old /b/d /b/d/x"},
	} {
		require.Equal(t, want, outcomes(t, harness.LoseReordered, script), script)
	}
}

func TestOnlyReorderingLosesANameBehindLaterSyncs(t *testing.T) {
	const script = "create /a/tmp; mv /a/tmp /a/x.db; create /a/index; sync /a/index; create /b/log; sync /b"
	require.Equal(t, []string{"/a/index /a/old /a/x.db /b/log"}, outcomes(t, harness.LoseNames, script))
	require.Equal(t, []string{"/a/index /a/old /a/tmp /b/log"}, outcomes(t, harness.ReorderedIn("*.db"), script))
	require.Equal(t, []string{"/a/index /a/old /a/x.db /b/log"}, outcomes(t, harness.ReorderedIn("*.sst"), script))
}
