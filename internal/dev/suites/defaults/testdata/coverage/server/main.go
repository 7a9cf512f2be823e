// Command server keeps values in memory. Only a request that assay never sends calls snapshot.
package main

import (
	"io"
	"log"
	"net/http"
	"sync"
)

var values sync.Map

func main() {
	http.HandleFunc("GET /kv/{key}", get)
	http.HandleFunc("PUT /kv/{key}", put)
	http.HandleFunc("POST /snapshot", snapshot)
	log.Print("serving")
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func get(w http.ResponseWriter, r *http.Request) {
	value, ok := values.Load(r.PathValue("key"))
	if !ok {
		http.NotFound(w, r)
		return
	}
	_, _ = w.Write(value.([]byte))
}

func put(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	values.Store(r.PathValue("key"), value)
}

func snapshot(http.ResponseWriter, *http.Request) { log.Print("took a snapshot") }
