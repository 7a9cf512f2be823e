package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/assay-chaos/assay/harness"
)

// sameEntry is Raft's State Machine Safety: no two nodes apply different entries at the same index.
var sameEntry = harness.Invariant{Name: "same-entry", Read: readEntries}

// readEntries returns the entries that a node has applied lately, by index.
func readEntries(ctx context.Context, w harness.World, node int) (harness.Facts, error) {
	request, err := http.NewRequestWithContext(ctx, "GET", "http://"+harness.Addr(w, node)+"/entries", nil)
	if err != nil {
		return nil, err
	}
	request.Close = true // the node may be restarted before the next reading
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET /entries: %s", response.Status)
	}
	text, err := io.ReadAll(response.Body)
	facts := harness.Facts{}
	for line := range strings.Lines(string(text)) {
		index, entry, _ := strings.Cut(strings.TrimSpace(line), " ")
		facts["entry "+index] = entry
	}
	return facts, err
}
