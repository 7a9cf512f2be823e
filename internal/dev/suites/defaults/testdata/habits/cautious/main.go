// Command cautious is a correct store on one node. It refuses to start with an empty lock file, and refuses writes
// after a disk error until it is restarted. The flag -bug adds a mistake.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"io/fs"
	"log"
	"maps"
	"net/http"
	"os"
	"strings"
	"sync"
)

var bug = flag.String("bug", "none", "forgets: a restart loses the data; sticks: a restart does not end read-only mode; "+
	"text: bytes that are not UTF-8 are replaced")

const (
	lockFile   = "/data/server-1.lock"
	dataFile   = "/data/values"
	markerFile = "/data/read-only"
)

var (
	mu       sync.Mutex
	values   = map[string][]byte{}
	readOnly bool
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// writeSynced makes a file's content durable.
func writeSynced(name string, content []byte) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	defer f.Close()

	if _, err := f.Write(content); err != nil {
		return err
	}
	return f.Sync()
}

func save(next map[string][]byte) error {
	content, _ := json.Marshal(next)
	if err := writeSynced(dataFile+".new", content); err != nil {
		return err
	}
	if err := os.Rename(dataFile+".new", dataFile); err != nil {
		return err
	}

	dir, err := os.Open("/data")
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}

func start() {
	if owner, err := os.ReadFile(lockFile); err == nil && len(owner) == 0 {
		log.Fatal("the lock file is empty: remove it if no other server is starting")
	}
	os.Remove(lockFile)
	check(writeSynced(lockFile, []byte("1")))

	_, err := os.Stat(markerFile)
	readOnly = err == nil

	content, err := os.ReadFile(dataFile)
	if errors.Is(err, fs.ErrNotExist) || *bug == "forgets" {
		return
	}
	check(err)
	check(json.Unmarshal(content, &values))
	check(save(values)) // The previous process may have failed to sync the directory.
}

func write(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if *bug == "text" {
		value = []byte(strings.ToValidUTF8(string(value), "?"))
	}

	mu.Lock()
	defer mu.Unlock()

	if readOnly && *bug == "sticks" {
		writeSynced(markerFile, nil)
	}
	if err != nil || readOnly {
		http.Error(w, "read-only", http.StatusInternalServerError)
		return
	}

	next := maps.Clone(values)
	next[r.PathValue("key")] = value
	if err := save(next); err != nil {
		readOnly = true
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	values = next
}

func read(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	defer mu.Unlock()

	value, ok := values[r.PathValue("key")]
	if !ok {
		w.WriteHeader(http.StatusNotFound)
	}
	w.Write(value)
}

func main() {
	flag.Parse()
	start()

	http.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("GET /kv/{key}", read)
	http.HandleFunc("PUT /kv/{key}", write)
	check(http.ListenAndServe(":8080", nil))
}
