// Command asserting counts its starts in a file, and serves empty values. It fails an assertion at its
// second start only. With the argument "abort" it fails one at once and exits.
package main

import (
	"log"
	"net/http"
	"os"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	if os.Args[1] == "abort" {
		assert.Unreachable("aborted", nil)
		os.Exit(1)
	}
	earlier, _ := os.ReadFile("/data/starts")
	starts := len(earlier) + 1
	assert.Always(starts != 2, "not the second start", map[string]any{"starts": starts, "password": "hunter-two"})
	assert.Sometimes(starts > 1, "restarted", nil)
	if starts > 1000 {
		assert.Sometimes(true, "worn out", nil)
		assert.Always(true, "still counting", nil)
	}
	if f, err := os.OpenFile("/data/starts", os.O_WRONLY|os.O_CREATE|os.O_APPEND|os.O_SYNC, 0o644); err == nil {
		f.WriteString("x")
	}
	log.Fatal(http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})))
}
