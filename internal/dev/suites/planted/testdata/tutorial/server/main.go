// Command server is a key-value store with a write-ahead log.
package main

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

type record struct{ Key, Value string }

func main() {
	wal, err := os.OpenFile("/data/wal", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	check(err)
	var mu sync.Mutex
	data := map[string]string{}
	var end int64
	for in, r := json.NewDecoder(wal), (record{}); in.Decode(&r) == nil; end = in.InputOffset() {
		data[r.Key] = r.Value
	}
	check(wal.Truncate(end)) // Remove an incomplete last record.

	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		value, ok := data[r.PathValue("key")]
		if !ok {
			w.WriteHeader(http.StatusNotFound)
		}
		io.WriteString(w, value)
	})
	http.HandleFunc("PUT /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		check(json.NewEncoder(wal).Encode(record{r.PathValue("key"), string(value)}))
		data[r.PathValue("key")] = string(value)
	})
	check(http.ListenAndServe(":8080", nil))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
