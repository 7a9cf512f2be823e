// Command race is a store in memory whose compare-and-set never blocks between the comparison and the
// write. Its argument says how it is protected: "locked" is correct, "relocked" releases the lock in
// between, and "unlocked" takes none.
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

type register struct {
	sync.Mutex
	value *string
}

var registers sync.Map

func (r *register) get() string {
	r.Lock()
	defer r.Unlock()
	return *r.value
}

func (r *register) put(value []byte) {
	r.Lock()
	defer r.Unlock()
	r.value = new(string(value))
}

// swap returns the value that it found.
func (r *register) swap(old string, value []byte) (seen string) {
	switch os.Args[1] {
	case "relocked":
		if seen = r.get(); seen == old {
			r.put(value)
		}
		return seen
	case "locked":
		r.Lock()
		defer r.Unlock()
	}
	if seen = *r.value; seen == old {
		r.value = new(string(value))
	}
	return seen
}

func main() {
	http.HandleFunc("/kv/{key}", func(w http.ResponseWriter, req *http.Request) {
		value, err := io.ReadAll(req.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		entry, _ := registers.LoadOrStore(req.PathValue("key"), &register{value: new("")})
		switch r := entry.(*register); req.Method {
		case http.MethodGet:
			fmt.Fprint(w, r.get())
		case http.MethodPut:
			r.put(value)
		case http.MethodPost:
			fmt.Fprint(w, r.swap(req.URL.Query().Get("old"), value))
		}
	})
	log.Fatal(http.ListenAndServe(":80", nil))
}
