// Package kv is the HTTP API that the servers of this module share.
//
//	GET    /kv/KEY          200 with the value, or 404
//	PUT    /kv/KEY          stores the body
//	POST   /kv/KEY?old=V    stores the body if the value is V, or absent for an empty V; otherwise 412
//	DELETE /kv/KEY
//
// The status 503 means that the request had no effect. After a 500 it may have had one.
package kv

import (
	"errors"
	"io"
	"log"
	"net/http"
)

// Port is where every server listens.
const Port = "8080"

const maxBody = 1 << 20

var (
	// ErrMismatch is the result of a compare-and-set that found another value.
	ErrMismatch = errors.New("the key has another value")
	// ErrRefused marks an error after which a change has no effect.
	ErrRefused = errors.New("refused")
)

// Change sets a key, or deletes it if Value is empty.
type Change struct {
	Key, Value string
	// Old, unless it is nil, is the value that the key must have.
	Old *string
}

// Check returns [ErrMismatch] if the change does not apply to the current value.
func (c Change) Check(current string) error {
	if c.Old != nil && *c.Old != current {
		return ErrMismatch
	}
	return nil
}

// Store is a storage engine.
type Store interface {
	// Get returns "" for an absent key.
	Get(key string) (string, error)
	// Commit returns nil once the change is durable.
	Commit(Change) error
}

// Handler serves a store.
func Handler(s Store) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /kv/{key}", Reader(s.Get))
	change := func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		c := Change{Key: r.PathValue("key"), Value: string(body)}
		switch r.Method {
		case http.MethodPost:
			c.Old = new(r.URL.Query().Get("old"))
		case http.MethodDelete:
			c.Value = ""
		}
		if err := s.Commit(c); err != nil {
			fail(w, err)
		}
	}
	for _, method := range []string{http.MethodPut, http.MethodPost, http.MethodDelete} {
		mux.HandleFunc(method+" /kv/{key}", change)
	}
	return mux
}

// Reader serves the key in a request's path.
func Reader(get func(key string) (string, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch value, err := get(r.PathValue("key")); {
		case err != nil:
			fail(w, err)
		case value == "":
			w.WriteHeader(http.StatusNotFound)
		default:
			_, _ = io.WriteString(w, value) // the client may have gone
		}
	}
}

func fail(w http.ResponseWriter, err error) {
	status := http.StatusInternalServerError
	switch {
	case errors.Is(err, ErrMismatch):
		status = http.StatusPreconditionFailed
	case errors.Is(err, ErrRefused):
		status = http.StatusServiceUnavailable
	default:
		log.Print("request failed: ", err)
	}
	http.Error(w, err.Error(), status)
}
