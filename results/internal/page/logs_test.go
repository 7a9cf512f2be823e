package page

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/internal/domain/logline"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestLogView(t *testing.T) {
	const markup = `</script><script>alert(1)</script><!--`
	run := sample.Run(sample.Broken)
	run.Path, run.LogInfo = t.TempDir(), &rundir.LogInfo{Timed: true, Start: new(int64)}
	var s logline.Stamper
	var busy []byte
	for ms := range int64(30_000) {
		busy = s.Append(busy, ms*sample.MS, fmt.Appendf(nil, "Tick %d of a very busy node\n", ms))
	}
	for n, log := range []string{string(busy), "1.000000000 " + markup + "\x1b[1m\u202e\xff\n"} {
		name := fmt.Sprint(n, ".log")
		require.NoError(t, os.WriteFile(filepath.Join(run.Path, name), []byte(log), 0o600))
		run.Logs = append(run.Logs, rundir.NumberedFile{N: n, File: name})
	}
	source, doc := draw(t, run)
	require.Less(t, len(source), 700<<10)
	require.Len(t, all(doc, isTag("script")), 1)
	byID := func(id string) *html.Node {
		found := all(doc, func(n *html.Node) bool { return attr(n, "id") == id })
		require.Len(t, found, 1, id)
		return found[0]
	}
	view := text(byID("log-view"))
	require.Contains(t, view, markup+"\uFFFD\uFFFD\n", "a busy node does not displace a quiet one")
	require.Contains(t, view, "bytes of node 0's log omitted")
	require.Contains(t, text(byID("log-section")), "This page holds at most 128 KiB")
	require.Equal(t, story.LogsCommand(run), text(byID("log-command")))

	links := 0
	for _, list := range all(doc, hasClass("steps")) {
		for _, step := range all(list, isTag("li")) {
			row := byID(strings.TrimPrefix(attr(all(step, isTag("a"))[0], "href"), "#"))
			require.Contains(t, text(row), text(all(step, isTag("div"))[0]))
			var at float64
			_, err := fmt.Sscan(attr(row, "data-at"), &at)
			require.NoError(t, err)
			require.Contains(t, view, fmt.Sprintf("Tick %d of", int(at*1000)-20), "the lines before a step are on the page")
			links++
		}
	}
	require.Equal(t, 7, links)

	require.NoError(t, os.Remove(filepath.Join(run.Path, "1.log")))
	_, doc = draw(t, run)
	require.Contains(t, text(byID("log-section")), "The logs cannot be shown: reading the log of node 1")
}
