package serve

import (
	"context"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

// browser starts a headless Chromium, and tells what its console says.
func browser(t *testing.T) (ctx context.Context, console func() []string) {
	testsize.Long(t)
	path := need.Program(t, "chromium", "chromium-browser", "google-chrome", "google-chrome-stable")
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.NoSandbox, chromedp.WindowSize(1300, 900))
	ctx, cancel := chromedp.NewExecAllocator(t.Context(), options...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	ctx, cancel = context.WithTimeout(ctx, 2*time.Minute)
	t.Cleanup(cancel)
	var mu sync.Mutex
	var said []string
	err := chromedp.Listen(ctx, func(e any) {
		mu.Lock()
		defer mu.Unlock()
		switch e := e.(type) {
		case *runtime.EventConsoleAPICalled:
			said = append(said, fmt.Sprint(e.Type, e.Args))
		case *runtime.EventExceptionThrown:
			said = append(said, fmt.Sprint(e.ExceptionDetails.Text, e.ExceptionDetails.Exception))
		case *log.EventEntryAdded:
			if !strings.Contains(e.Entry.URL, "favicon") {
				said = append(said, e.Entry.Text+" "+e.Entry.URL)
			}
		}
	})
	require.NoError(t, err)
	return ctx, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return said
	}
}

// into returns a step that stores the result of an action.
func into[T any](result *T, action chromedp.Action[T]) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, target *chromedp.Target) (err error) {
		*result, err = action(ctx, target)
		return err
	})
}

// evaluate returns a step that stores the value of a JavaScript expression.
func evaluate[T any](expression string, result *T) chromedp.Action[chromedp.Void] {
	return into(result, chromedp.Evaluate[T](expression))
}

// The index fits a laptop and a phone, and no line of it ends within a word.
func TestIndexBreaksNoWord(t *testing.T) {
	dir := t.TempDir()
	d, err := results.Create(filepath.Join(dir, "nightly", "2026-11-24", "runs"), "sim-majority-lww-writeback-partition+kill-all+pause+clock-20261124001")
	require.NoError(t, err)
	require.NoError(t, d.WriteTest(results.Test{World: "sim", Plan: results.Plan{Setting: "majority-lww-writeback", Nemesis: "partition:one-way,kill:all"}}))
	web := start(t, dir)
	ctx, _ := browser(t)
	const brokenWords = `{
		const broken = [], texts = document.createTreeWalker(document.querySelector("tbody"), NodeFilter.SHOW_TEXT);
		while (texts.nextNode()) for (const word of texts.currentNode.data.matchAll(/[\w-]+/g)) {
			const range = new Range();
			range.setStart(texts.currentNode, word.index);
			range.setEnd(texts.currentNode, word.index + word[0].length);
			if (range.getClientRects().length > 1) broken.push(word[0]);
		}
		broken
	}`
	for _, width := range []int64{1280, 390} {
		var text string
		var broken []string
		var hidden int
		require.NoError(t, chromedp.Do(ctx, chromedp.EmulateViewport(width, 800), chromedp.Navigate(web.URL),
			into(&text, chromedp.Text(chromedp.CSS("tbody"))), evaluate(brokenWords, &broken),
			evaluate(`(s => s.scrollWidth - s.clientWidth)(document.querySelector(".scroll"))`, &hidden)))
		require.Contains(t, text, "20261124001")
		require.Empty(t, broken, "at %d pixels", width)
		require.Zero(t, hidden, "out of sight at %d pixels", width)
	}
}

// A browser shows the pages as they are meant, without a word on its console.
func TestBrowser(t *testing.T) {
	web := start(t, folder(t))
	ctx, console := browser(t)
	run := func(actions ...chromedp.Action[chromedp.Void]) {
		t.Helper()
		require.NoError(t, chromedp.Do(ctx, actions...))
	}
	var title, text string
	var n int
	run(chromedp.Navigate(web.URL+"/?expected=show"),
		into(&title, chromedp.Text("h1")),
		evaluate(`document.querySelectorAll("tbody tr").length`, &n))
	require.Equal(t, "Failures", title)
	require.Equal(t, 2, n)
	run(chromedp.Click(".compare button"), chromedp.WaitVisible(chromedp.CSS("svg.picture")),
		evaluate(`document.querySelectorAll("svg.picture").length`, &n))
	require.Equal(t, 2, n, "the two that were marked, above each other")
	run(chromedp.Navigate(web.URL+"/"), chromedp.Click("form.filter summary"),
		chromedp.SetValue(`select[name=verdict]`, "broken"), chromedp.Click("form.filter button"), chromedp.WaitReady("option[selected]"), // in the page that answers
		evaluate(`document.querySelectorAll("tbody tr").length`, &n))
	require.Equal(t, 1, n, "the filter")
	run(chromedp.Click("tbody a"), chromedp.WaitVisible("#explore-view svg"), into(&title, chromedp.Text("h1")))
	require.Contains(t, title, "majority-lww")

	var height float64
	for _, id := range []string{"claims", "violation-1", "overview", "explore", "divergence", "faults", "phases", "replicas", "test", "files"} {
		run(evaluate(fmt.Sprintf(`document.getElementById(%q)?.getBoundingClientRect().height ?? 0`, id), &height))
		require.Positive(t, height, id)
	}
	run(evaluate(`document.querySelectorAll("svg.spacetime .t-arrow").length`, &n))
	require.Greater(t, n, 5, "arrows of the space-time diagram")
	run(evaluate(`[...document.querySelectorAll("svg.picture")].filter(s => !s.getAttribute("aria-label") && !s.querySelector("desc")).length`, &n))
	require.Zero(t, n, "pictures without words")

	// Closer until single operations are there, by link and by keys, then back.
	caption := func() string {
		run(into(&text, chromedp.Text("#explore-view figcaption")))
		return text
	}
	require.Contains(t, caption(), "darker cells have more operations")
	changed := func(action chromedp.Action[chromedp.Void]) {
		t.Helper()
		before := caption()
		run(action, chromedp.Poll[chromedp.Void](fmt.Sprintf(`document.querySelector("#explore-view figcaption").textContent !== %q`, before)))
	}
	changed(chromedp.Click(`a[data-go=in]`))
	run(chromedp.Focus("#explore-view"))
	for strings.Contains(caption(), "darker") {
		changed(chromedp.KeyEvent("+"))
	}
	run(evaluate(`document.querySelectorAll("#explore-view rect.bar").length`, &n))
	require.Greater(t, n, 20, "bars of single operations")
	changed(chromedp.KeyEvent(kb.ArrowRight))
	var at string
	run(into(&at, chromedp.Location()))
	u, err := url.Parse(at)
	require.NoError(t, err)
	require.NotEmpty(t, u.Query().Get("from"), "the place is in the address")
	window := caption()
	run(chromedp.Navigate(at), chromedp.WaitVisible("#explore-view svg"))
	require.Equal(t, window, caption(), "and leads there again")
	run(chromedp.Focus("#explore-view"))
	changed(chromedp.KeyEvent("0"))

	// Dark and light differ, and neither is unreadable.
	colors := func(scheme string) (ink, paper string) {
		_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
		require.NoError(t, err)
		run(evaluate(`getComputedStyle(document.body).color`, &ink), evaluate(`getComputedStyle(document.body).backgroundColor`, &paper))
		require.NotEqual(t, ink, paper)
		return ink, paper
	}
	ink, paper := colors("light")
	darkInk, darkPaper := colors("dark")
	require.NotEqual(t, ink, darkInk)
	require.NotEqual(t, paper, darkPaper)

	// Nothing is wider than a laptop's window, but what scrolls by itself.
	run(evaluate(`document.documentElement.scrollWidth - document.documentElement.clientWidth`, &n))
	require.LessOrEqual(t, n, 0)

	run(chromedp.Navigate(web.URL+"/file/reference/matrix.html"), into(&title, chromedp.Text("main h2")))
	require.Equal(t, "a matrix", title)
	run(chromedp.Focus("td .cell"), chromedp.KeyEvent(kb.Enter), into(&text, chromedp.Poll[string](`document.querySelector(":popover-open")?.innerText`)))
	require.Contains(t, text, "held in 1 run", "what is known of a cell")
	run(chromedp.KeyEvent(kb.Escape), chromedp.Poll[chromedp.Void](`!document.querySelector(":popover-open")`))
	require.Empty(t, console())
}
