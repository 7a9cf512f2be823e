//go:build wasip1

// Command sites is a store with a log, a snapshot and a cache. Its argument selects a bug with a narrow
// window: "compaction" removes the log before the new snapshot has its name, and "cache" fills the
// cache without the lock. Any other argument is correct.
package main

import (
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
)

const (
	logFile, snapshot = "/data/log", "/data/snapshot"
	compactEvery      = 60
)

var (
	mu            sync.Mutex
	values, cache = map[string]string{}, map[string]string{}
	writes        int
)

func main() {
	for _, name := range []string{snapshot, logFile} {
		text, _ := os.ReadFile(name)
		for line := range strings.Lines(string(text)) {
			if key, value, ok := strings.Cut(line, "="); ok && strings.HasSuffix(value, "\n") {
				values[key] = strings.TrimSuffix(value, "\n")
			}
		}
	}
	if len(values) > 0 { // the log may end in a torn record
		compact(false)
	}
	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, get(r.PathValue("key"))) })
	http.HandleFunc("PUT /kv/{key}", func(_ http.ResponseWriter, r *http.Request) {
		if value, err := io.ReadAll(r.Body); err == nil {
			put(r.PathValue("key"), string(value))
		}
	})
	check(http.ListenAndServe(":80", nil))
}

func get(key string) string {
	mu.Lock()
	defer mu.Unlock()
	value, ok := cache[key]
	if ok {
		return value
	}
	value = values[key]
	if os.Args[1] == "cache" {
		mu.Unlock()
	}
	// gofail: var beforeCaching struct{}
	if os.Args[1] == "cache" {
		mu.Lock()
	}
	cache[key] = value
	return value
}

func put(key, value string) {
	mu.Lock()
	defer mu.Unlock()
	// gofail: var putError string
	// panic(putError)
	write(logFile, os.O_APPEND, key+"="+value+"\n")
	values[key] = value
	delete(cache, key)
	if writes++; writes%compactEvery == 0 {
		compact(os.Args[1] == "compaction")
	}
}

func compact(removeFirst bool) {
	var text strings.Builder
	for key, value := range values {
		fmt.Fprintf(&text, "%s=%s\n", key, value)
	}
	temporary := fmt.Sprintf("%s.%d", snapshot, writes)
	write(temporary, os.O_TRUNC, text.String())
	if removeFirst {
		check(os.RemoveAll(logFile))
	}
	check(os.Rename(temporary, snapshot))
	check(os.RemoveAll(logFile))
}

func write(name string, flag int, text string) {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|flag, 0o644)
	check(err)
	_, err = f.WriteString(text)
	check(errors.Join(err, f.Sync(), f.Close()))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
