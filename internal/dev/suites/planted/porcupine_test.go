package planted

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results/rundir"
)

var seenByPorcupine = []bug{
	{"zones never conflict, so stale reads hold", crossCheck{},
		in(linear+"/zone.go", "if b.Finish < a.Start {", "if false {", "c.Finish < f.Start {", "f == nil {")},
}

// crossCheck catches a checker that accepts stale reads: the commands must fail, and save the history.
type crossCheck struct{}

func (crossCheck) String() string { return "Porcupine's cross-check" }

var savedHistory = regexp.MustCompile(`(?s)assay says held and Porcupine says broken.*?which is in ([^\s;]*[^\s;.])`)

func (crossCheck) catch(t *testing.T, overlay string) (found finding) {
	dir := t.TempDir()
	program := build(t, dir, overlay, "./cmd/assay", "build")
	assay := func(status int, args string) string {
		r := run(t, dir, "", "env", append([]string{"TMPDIR=" + dir, program}, strings.Fields(args)...)...)
		require.Equal(t, status, r.status, "%s\n%s%s", args, r.stdout, r.stderr)
		found.cpu += r.cpu
		return strings.Join(strings.Fields(r.stdout+r.stderr), " ")
	}
	saved := func(args string) string {
		out := assay(3, args)
		require.Regexp(t, savedHistory, out)
		return savedHistory.FindStringSubmatch(out)[1]
	}
	const stale = " --world sim --setting majority-lww --r 1 --w 1 --nemesis partition --seed 1 --claims linearizable"
	for _, command := range []string{"run", "hunt --runs 3"} {
		history := saved(command+stale) + "/" + rundir.HistoryFile
		assay(0, "check --model cas-register --checker assay "+history) // the bug goes unnoticed
		assay(1, "check --model cas-register --checker porcupine "+saved("check --model cas-register "+history))
	}
	return found
}
