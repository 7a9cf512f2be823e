package main

import (
	"net/http"
	"strconv"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// sessionHeader has the index of the last record that a session has seen.
const sessionHeader = "Session"

func giveToken(w http.ResponseWriter, index int) {
	if config.Has(behavior.SessionTokens) {
		w.Header().Set(sessionHeader, strconv.Itoa(index))
	}
}

// readOwnCopy answers a read without the primary. A request without a token accepts any state.
func (n *node) readOwnCopy(w http.ResponseWriter, r *http.Request) {
	result := n.inspect([]store.Step{stepOf(r, "read")})[0]
	if result.Index < store.Number(r.Header.Get(sessionHeader)) {
		http.Error(w, "this replica is behind the session", http.StatusServiceUnavailable)
		return
	}

	giveToken(w, result.Index)
	sendValues(w, r, result.Values)
}
