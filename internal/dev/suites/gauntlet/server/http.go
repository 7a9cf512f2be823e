package main

import (
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// contextHeader has the siblings that a read has returned, which a change then replaces.
const contextHeader = "X-Context"

// serveHTTP serves registers under /kv, and the other types under /siblings, /set and /counter.
func (n *node) serveHTTP(l net.Listener) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /health", n.health)
	mux.HandleFunc("GET /local/{type}/{key}", n.readLocally)
	mux.HandleFunc("GET /{type}/{key}", n.read)
	mux.HandleFunc("PUT /{type}/{key}", n.write)
	mux.HandleFunc("DELETE /{type}/{key}", n.delete)
	mux.HandleFunc("POST /{type}/{key}/{op}/{number}", n.update)

	server := http.Server{Handler: mux}
	server.SetKeepAlivesEnabled(!config.Has(behavior.ClosesAfterReply))
	if config.Has(behavior.ClosesIdle) {
		server.IdleTimeout = idleTimeout
	}

	// Serve closes its listener when it fails, as it may while a fault limits the number of descriptors.
	for {
		server.Serve(keptOpen{l})
		time.Sleep(retryPause)
	}
}

type keptOpen struct{ net.Listener }

func (keptOpen) Close() error { return nil }

func (n *node) health(w http.ResponseWriter, _ *http.Request) {
	if n.isWarmingUp(behavior.Loading) {
		http.Error(w, errLoading.Error(), http.StatusServiceUnavailable)
	}
}

func hasSiblings(r *http.Request) bool { return r.PathValue("type") == "siblings" }

func stepOf(r *http.Request, op string) store.Step {
	step := store.Step{Type: "register", Op: op, Key: r.PathValue("key")}
	if dataType := r.PathValue("type"); dataType != "kv" {
		step.Type = dataType
	}
	if hasSiblings(r) {
		step.Expected = strings.Fields(r.Header.Get(contextHeader))
	}
	if step.Type == "set" && op == "read" {
		step.Op = "read-all"
	}
	return step
}

func (n *node) readLocally(w http.ResponseWriter, r *http.Request) {
	answer := n.inspect([]store.Step{stepOf(r, "read")})
	sendValues(w, r, answer[0].Values)
}

func (n *node) read(w http.ResponseWriter, r *http.Request) {
	if config.Has(behavior.ReadsOwnCopy) || config.Has(behavior.SessionTokens) {
		n.readOwnCopy(w, r)
		return
	}
	if result, ok := n.performFor(w, r, stepOf(r, "read")); ok {
		sendValues(w, r, result.Values)
	}
}

// write is a compare-and-set if the query has the parameter old, which is empty for an absent key.
func (n *node) write(w http.ResponseWriter, r *http.Request) {
	step := stepOf(r, "write")
	if query := r.URL.Query(); query.Has("old") {
		step.Op = "cas"
		step.Expected = expected(query.Get("old"))
	}

	body, err := io.ReadAll(r.Body)
	if err == nil {
		step.Args, err = accepted(string(body))
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	if result, ok := n.performFor(w, r, step); ok && result.Refused {
		w.WriteHeader(http.StatusPreconditionFailed)
	}
}

// update adds to a set or a counter, or removes an element.
func (n *node) update(w http.ResponseWriter, r *http.Request) {
	step := stepOf(r, r.PathValue("op"))
	step.Args = store.State{r.PathValue("number")}
	n.performFor(w, r, step)
}

func (n *node) delete(w http.ResponseWriter, r *http.Request) {
	if config.Has(behavior.UnknownIsWrite) && !hasSiblings(r) {
		n.write(w, r)
		return
	}
	if lacksDeletes() {
		unknownRequest(w)
		return
	}

	// A server that reads its own copy may not know the key yet, and then deletes nothing.
	if config.Has(behavior.DeleteNeedsKey) && config.Has(behavior.ReadsOwnCopy) && n.lacksKey(r) {
		w.WriteHeader(http.StatusNotFound)
		return
	}

	result, ok := n.performFor(w, r, stepOf(r, "delete"))
	if ok && config.Has(behavior.DeleteNeedsKey) && !result.Found {
		w.WriteHeader(http.StatusNotFound)
	}
}

func (n *node) lacksKey(r *http.Request) bool {
	answer := n.inspect([]store.Step{stepOf(r, "read")})
	return len(answer[0].Values) == 0
}

func unknownRequest(w http.ResponseWriter) {
	switch {
	case config.Has(behavior.UnknownIsRefused):
		w.WriteHeader(http.StatusMethodNotAllowed)
	case config.Has(behavior.UnknownIsError):
		http.Error(w, "cannot apply this", http.StatusInternalServerError)
	case config.Has(behavior.UnknownCloses):
		panic(http.ErrAbortHandler)
	}
}

// performFor performs a step. If that fails, it also answers the request.
func (n *node) performFor(w http.ResponseWriter, r *http.Request, step store.Step) (_ store.Result, ok bool) {
	answer, err := n.request(r.Context(), []store.Step{step}, false)
	location := "//" + n.primaryAddr(store.ClientPort) + r.URL.RequestURI()

	switch {
	case err == nil:
		giveToken(w, answer[0].Index)
		return answer[0], true
	case errors.Is(err, errFollower) && config.Has(behavior.Redirects):
		http.Redirect(w, r, "http:"+location, http.StatusTemporaryRedirect)
	case errors.Is(err, errFollower) && config.Has(behavior.RedirectsWithoutScheme):
		http.Redirect(w, r, location, http.StatusTemporaryRedirect)
	case errors.Is(err, errGenerated):
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
	return store.Result{}, false
}

func sendValues(w http.ResponseWriter, r *http.Request, values store.State) {
	if len(values) == 0 && config.Has(behavior.AbsentIsError) {
		http.Error(w, "nothing is stored there", http.StatusInternalServerError)
		return
	}
	if status := absentStatus(); len(values) == 0 && status != http.StatusOK {
		w.WriteHeader(status)
		return
	}

	body := original(strings.Join(values, ""))
	if r.PathValue("type") == "set" {
		body = listOf(values)
	}
	if hasSiblings(r) {
		w.Header().Set(contextHeader, strings.Join(values, " "))
		body = `{"values": [` + strings.Join(values, ", ") + `]}`
	}
	if config.Has(behavior.TrailingNewline) && body != "" {
		body += "\n"
	}

	if config.Has(behavior.ChunkedReplies) {
		http.NewResponseController(w).Flush()
	}
	io.WriteString(w, body)
}

func listOf(elements store.State) string {
	array := "[" + strings.Join(elements, ", ") + "]"
	switch {
	case config.Has(behavior.ListsInField):
		return `{"members": ` + array + `}`
	case config.Has(behavior.ListsAsLines):
		return strings.Join(elements, "\n")
	}
	return array
}

func absentStatus() int {
	switch {
	case config.Has(behavior.AbsentIsEmpty):
		return http.StatusOK
	case config.Has(behavior.AbsentIsNoContent):
		return http.StatusNoContent
	}
	return http.StatusNotFound
}
