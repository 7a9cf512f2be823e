// Package serve makes a key-value server of a storage engine.
package serve

import (
	"io"
	"log"
	"net/http"
	"os"
	"slices"
)

// Has reports whether the program was given an argument.
func Has(arg string) bool { return slices.Contains(os.Args[1:], arg) }

// Must ends the program if err is not nil.
func Must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

// HTTP serves GET and PUT. For a key without a value, get returns the error absent.
func HTTP(get func(key []byte) ([]byte, error), put func(key, value []byte) error, absent error) {
	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		if value, err := get([]byte(r.PathValue("key"))); err == absent {
			http.NotFound(w, r)
		} else {
			w.Write(Must(value, err))
		}
	})
	http.HandleFunc("PUT /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err == nil {
			err = put([]byte(r.PathValue("key")), value)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	log.Fatal(http.ListenAndServe(":80", nil))
}
