//go:build wasip1

package main

import (
	"context"
	"io"
	"net/http"

	"github.com/assay-chaos/assay/harness"
)

// readStored returns the value of the key "fact", under a key that is not UTF-8.
func readStored(_ context.Context, w harness.World, node int) (harness.Facts, error) {
	response, err := http.Get("http://" + harness.Addr(w, node) + "/kv/fact")
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	value, err := io.ReadAll(response.Body)
	return harness.Facts{"\xff": string(value)}, err
}
